using System.Globalization;
using ZabbixDR.Engine.Nodes;
using ZabbixDR.Engine.Recovery.Targets.Transactions;
using ZabbixDR.Engine.Tests.Nodes;

namespace ZabbixDR.Engine.Tests.Recovery.Targets.Transactions;

/// <summary>
/// The script, run here on what the real pg_waldump printed of two segments; Recorded/README.md has the commands.
/// </summary>
public sealed class WalDumpScriptTests : IDisposable
{
    // As pg_waldump does: the records that begin in the named segments, from a position on and up to a number.
    private const string WalDump =
        """
        #!/bin/sh
        start='' most=0 files=''
        while [ $# -gt 0 ]; do
            case $1 in
                --version) echo 'pg_waldump (PostgreSQL) 17.0'; exit ;;
                -s) start="lsn: $2," ;;
                -n) most=$2 ;;
                0*) [ "$files" = " $1" ] || files="$files $1"; shift; continue ;;
            esac
            shift; [ $# -eq 0 ] || case $1 in -*) ;; *) shift ;; esac
        done
        start=${start:-lsn: 0/${files#"${files%??}"}}
        cat $files | awk -v start="$start" -v most=$most 'index($0, start) { on = 1 } on && (!most || n++ < most)'
        """;

    private readonly string _folder = Directory.CreateTempSubdirectory("zabbixdr-waldump-").FullName;

    public WalDumpScriptTests()
    {
        var program = Path.Combine(_folder, "pg_waldump");
        File.WriteAllText(program, WalDump);
        File.SetUnixFileMode(program, UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute);
    }

    public void Dispose() => Directory.Delete(_folder, recursive: true);

    [Fact]
    public async Task Each_transaction_is_reported_once_with_its_subtransactions_and_none_that_was_rolled_back()
    {
        var lines = await RunAsync(
            new TransactionSearch(DateTimeOffset.MinValue.AddYears(2000), DateTimeOffset.MaxValue.AddYears(-1))
            {
                All = true,
                MinimumRows = 1,
            });

        var expected = File.ReadAllLines(Recorded("xids.txt")).Select(line => line.Split(' '))
            .ToDictionary(word => word[0], word => uint.Parse(word[1], CultureInfo.InvariantCulture));
        var found = lines.OfType<WalDumpLine.Found>().Select(line => line.Transaction).ToList();
        DumpedTransaction One(string name) => found.Single(one => one.Xid == expected[name]);
        Assert.Equal(100, Assert.Single(One("fill").Changed).Inserted);
        Assert.Equal(500, Assert.Single(One("delete").Changed).Deleted);
        Assert.Equal(27, Assert.Single(One("savepoint").Changed).Deleted);
        Assert.DoesNotContain(found, one => one.Xid == expected["rollback"]);
        Assert.Equal(
            (1, 1),
            (One("truncate").Lost.Count(file => !file.IsInitial), One("truncate").Made.Count(made => !made.IsFilled)));
        Assert.Empty(One("drop").Made);
        Assert.Equal([One("drop").Lost[0]], One("drop").Lost);
        Assert.Equal(1, One("drop").Changed.Single(rows => rows.File.Number == RelationFile.Relations).Deleted);
        Assert.All(One("vacuum").Made, made => Assert.True(made.IsFilled));
        Assert.Equal(
            (1L, 1L),
            (
                One("vacuum").Changed.Single(rows => rows.File.Number == RelationFile.Relations).Inserted,
                One("vacuum").Changed.Single(rows => rows.File.Number == RelationFile.Relations).Deleted));
        Assert.Equal(found.Count, found.Select(one => one.Xid).Distinct().Count());
        Assert.False(Assert.IsType<WalDumpLine.Ended>(lines[^1]).IsBehind);
        Assert.Equal([1L, 2], lines.OfType<WalDumpLine.Progressed>().Select(line => line.Segments));
    }

    [Fact]
    public async Task Without_more_only_what_destroyed_is_reported_and_what_came_later_ends_the_reading()
    {
        var all = (await RunAsync(
            new TransactionSearch(DateTimeOffset.MinValue.AddYears(2000), DateTimeOffset.MaxValue.AddYears(-1))
            {
                All = true,
            }))
            .OfType<WalDumpLine.Found>().Select(line => line.Transaction).ToList();
        var delete = all.First(one => one.Changed.Any(rows => rows.Deleted == 500));

        var lines = await RunAsync(new TransactionSearch(delete.Time, delete.Time) { MinimumRows = 500 });

        Assert.Equal([delete.Xid], lines.OfType<WalDumpLine.Found>().Select(line => line.Transaction.Xid));
        Assert.True(all.Count > 5);
    }

    [Theory]
    [InlineData("19.0", true)]
    [InlineData("20.0", false)]
    public async Task Pages_of_the_catalog_are_read_only_if_their_layout_is_known(string version, bool areRead)
    {
        var noting = WalDump.Replace("17.0", version, StringComparison.Ordinal)
            .Replace("start='' ", """echo "$*" >>"$0.calls"; start='' """, StringComparison.Ordinal);
        await File.WriteAllTextAsync($"{_folder}/pg_waldump", noting);

        await RunAsync(new(DateTimeOffset.UnixEpoch, DateTimeOffset.MaxValue.AddYears(-1)));

        var calls = await File.ReadAllTextAsync($"{_folder}/pg_waldump.calls");
        Assert.Equal(areRead, calls.Contains("--save-fullpage", StringComparison.Ordinal));
    }

    // A hypertable itself has no page, and neither has a compressed chunk.
    [Fact]
    public async Task A_rewrite_that_copies_no_page_is_no_truncation()
    {
        var search = new TransactionSearch(DateTimeOffset.UnixEpoch, DateTimeOffset.MaxValue.AddYears(-1));

        var lines = await RunAsync(search, without: "desc: FPI ");

        var renewals = lines.OfType<WalDumpLine.Found>().Select(line => line.Transaction)
            .Where(one => one.Made.Count > 0).Select(one => Assert.Single(one.Made).IsFilled);
        Assert.Equal([false, true], renewals);
    }

    [Fact]
    public async Task What_may_have_begun_before_is_reported()
    {
        // The first list of the running ones says that the next number is 2449.
        var lines = await RunAsync(
            new TransactionSearch(DateTimeOffset.MinValue.AddYears(2000), DateTimeOffset.MaxValue.AddYears(-1))
            {
                All = true,
            });

        Assert.All(
            lines.OfType<WalDumpLine.Found>(),
            line => Assert.Equal(line.Transaction.Xid < 2449, line.Transaction.IsPartial));
    }

    // The recording begins with a list of the running transactions. Its second segment has none.
    [Theory]
    [InlineData(0x63, 2026, false)]
    [InlineData(0x64, 2026, true)]
    [InlineData(0x64, 2027, false)]
    public async Task The_end_says_whether_a_transaction_of_the_period_may_have_begun_before(
        long firstSegment, int year, bool hasPartial)
    {
        var after = new DateTimeOffset(year, 1, 1, 0, 0, 0, TimeSpan.Zero);

        var lines = await RunAsync(new TransactionSearch(after, after.AddYears(1)), firstSegment);

        Assert.Equal(hasPartial, Assert.IsType<WalDumpLine.Ended>(lines[^1]).HasPartial);
    }

    [Fact]
    public async Task A_segment_that_cannot_be_fetched_is_an_exit_code_and_the_folder_is_gone()
    {
        var search = new TransactionSearch(DateTimeOffset.UnixEpoch, DateTimeOffset.UtcNow);

        var command = Command(search, ["false"]);
        var result = await LocalNode.Here().RunAsync(command, CancellationToken.None);

        Assert.False(Directory.Exists(command.Arguments[3]));
        Assert.Equal(WalDumpScript.NotFetched, result.ExitCode);
        Assert.Contains("000000020000000000000063 could not be fetched", result.Error, StringComparison.Ordinal);
    }

    private static string Recorded(string file) =>
        Path.Combine(AppContext.BaseDirectory, "Recovery", "Targets", "Transactions", "Recorded", file);

    private async Task<IReadOnlyList<WalDumpLine>> RunAsync(
        TransactionSearch search, long first = 0x63, string without = "^$")
    {
        // The recording is of one segment, so the records of its second file get positions in the next one.
        var fetch = $$"""sed "/{{without}}/d; s,lsn: 0/63,lsn: 0/${1#"${1%??}"}," "$0/$1.txt" >"$2" """;
        var command = Command(search, ["sh", "-c", fetch, Path.GetDirectoryName(Recorded("xids.txt"))!], first);
        var result = await LocalNode.Here().RunAsync(command, CancellationToken.None);
        Assert.True(result.ExitCode == 0, result.Error);
        Assert.Equal("", result.Error);
        Assert.False(Directory.Exists(command.Arguments[3]));
        return [.. result.Lines.Select(WalDumpLine.Read)];
    }

    private ObservingCommand Command(TransactionSearch search, IReadOnlyList<string> fetch, long first = 0x63) =>
        WalDumpScript.Command(
            new WalStretch(2, 16 * 1024 * 1024, [new(2, first, 0x64)]), search, _folder, fetch, "") with
        {
            User = null,
        };
}
