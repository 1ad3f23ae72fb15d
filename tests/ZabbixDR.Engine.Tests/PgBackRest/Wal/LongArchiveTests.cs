using System.Text;
using System.Text.Json;
using ZabbixDR.Engine.Backups;
using ZabbixDR.Engine.PgBackRest;
using ZabbixDR.Engine.PgBackRest.Repository;
using ZabbixDR.Engine.PgBackRest.Wal;
using ZabbixDR.Engine.Recovery.Targets;
using ZabbixDR.Engine.Tests.Recovery.Targets;

namespace ZabbixDR.Engine.Tests.PgBackRest.Wal;

/// <summary>A year of WAL, with a segment each minute. One of the first week is missing.</summary>
public sealed class LongArchiveTests : IDisposable
{
    private const int Segments = 520_000;
    private const int Missing = 5_000;

    private readonly StandInPrograms _programs = new();
    private readonly IReadOnlyList<PgBackRestBackup> _sets = new ArchivedCluster()
        .Set("first", 1, 1, 1).Set("summer", 1, 260_000, 260_000).Set("next", 1, 261_000, 261_000)
        .Set("newest", 1, 519_000, 519_000).Content().Backups;

    public LongArchiveTests() => _programs.Add(
        "pgbackrest",
        $$"""
        for path; do :; done
        echo "${path##*/}" >>{{_programs.Folder}}/listed
        exec awk -v path="$path" 'BEGIN {
            printf "{\".\":{\"type\":\"path\"}"
            for (high = 0; high * 256 < {{Segments}} && path ~ /^archive/; high++) {
                folder = sprintf("00000001%08X", high)
                if (path ~ /17-1$/) printf ",\"%s\":{\"type\":\"path\"}", folder
                else if (path !~ /17-1/ || index(path, folder))
                    for (low = 0; low < 256 && (n = high * 256 + low) < {{Segments}}; low++) if (n != {{Missing}})
                        printf ",\"%s%s%08X-%040d.zst\":{\"type\":\"file\",\"size\":1234567,\"time\":%d}",
                            path ~ /17-1/ ? "" : "17-1/" folder "/", folder, low, n,
                            {{ArchivedCluster.At(1).ToUnixTimeSeconds()}} + n * 60
            }
            print "}"
        }'
        """);

    public void Dispose() => _programs.Dispose();

    [Fact]
    public async Task A_listing_that_is_longer_than_a_captured_answer_is_read_whole()
    {
        var archive = Assert.Single((await ReadAsync(null)).Archives);

        Assert.Equal(Segments - 1, archive.Segments.Count);
        var last = $"17-1/00000001000007EF/00000001000007EF0000003F-{519_999:D40}.zst";
        Assert.Equal(new(last, 1234567, ArchivedCluster.At(Segments)), archive.Segments[new(1, 519_999)]);
        var spans = new RecoverySpans(archive, _sets).Find();
        Assert.Equal([new WalSegment(1, Missing), null], spans.Select(span => span.Hole));
    }

    [Fact]
    public async Task For_a_target_only_the_WAL_between_its_sets_and_after_the_newest_one_is_listed()
    {
        await ReadAsync(new WalScope { Time = ArchivedCluster.At(260_500) });

        int[] expected = [0, .. Enumerable.Range(260_000 / 256, 6), .. Enumerable.Range(519_000 / 256, 5)];
        Assert.Equal(
            expected.Select(high => $"00000001{high:X8}"),
            File.ReadLines($"{_programs.Folder}/listed").Where(name => name.Length == 16).Order());
    }

    [Theory]
    [InlineData("summer", 260_500, true)]
    [InlineData("newest", 519_990, true)]
    [InlineData("first", 260_500, false)]
    [InlineData("next", 300_000, false)]
    public async Task A_path_counts_only_if_all_its_WAL_was_listed(string set, int minute, bool isListed)
    {
        var windows = await WindowsAsync(new WalScope { Time = ArchivedCluster.At(260_500) });

        var path = new RecoveryPath(_sets.Single(one => one.Label == set), 1, "", NeedsMoreWal: false);
        var target = RecoveryTarget.To(ArchivedCluster.At(minute), exclusive: false);
        Assert.Equal(isListed, windows.HasListed(path, target));
    }

    [Fact]
    public async Task The_segment_after_a_set_is_listed_even_if_it_begins_a_folder()
    {
        var sets = new ArchivedCluster().Set("old", 1, 255_999, 255_999).Set("new", 1, 519_000, 519_000).Content();

        var content = await ReadAsync(new WalScope { Set = "old", IsEndOfSet = true }, sets.Backups);

        Assert.Contains(new WalSegment(1, 256_000), content.Archives[0].Segments.Keys);
    }

    [Fact]
    public async Task A_search_reads_no_segment_before_it_is_listed()
    {
        var windows = await WindowsAsync(WalScope.Newest);
        var search = new RecoverySearch(RecoveryTarget.ToTransaction(7, exclusive: true), null, null, 1)
        {
            Commit = new PgLsn(300_000L << 24),
        };

        var verdict = await new FindInWal(null!, search, windows).RunAsync(new(windows, search, null), default);

        Assert.NotNull(verdict);
        Assert.Null(verdict.Path);
    }

    [Fact]
    public async Task Work_that_fails_on_a_part_of_the_archive_is_repeated_on_all_of_it()
    {
        var whole = new RepositoriesRead(null, [], [], null);
        var part = whole with { Repositories = [await ReadAsync(WalScope.Newest)] };

        var used = await ReadRepositories.InScopeAsync(
            WalScope.Newest,
            scope => Task.FromResult(scope is null ? whole : part),
            read => read.IsPartial ? throw PgBackRestErrors.BackupUnproven("db", "refused") : Task.FromResult(read));

        Assert.Same(whole, used);
    }

    [Fact]
    public void A_listing_may_arrive_byte_by_byte_but_must_be_complete()
    {
        var json = Recording.Text("2.55.1", "repo-ls-archive.json").TrimEnd();
        var files = new List<RepositoryFile>();
        using var listing = new RepositoryListing(files.Add);

        Array.ForEach(Encoding.UTF8.GetBytes(json[..^1]), listing.WriteByte);
        Assert.Throws<JsonException>(listing.End);
        listing.Write("}"u8);
        listing.End();

        Assert.NotEmpty(files);
        Assert.Equal(RepositoryListing.Files(json), files);
    }

    private async Task<RecoveryWindows> WindowsAsync(WalScope scope) =>
        await new FindRecoveryWindows(new(null, [await ReadAsync(scope)], [], null), _ => new(null, null, null), null)
            .RunAsync((_, _, _) => Task.FromResult(new WindowEdge(ArchivedCluster.At(Segments), null, null)));

    private Task<RepositoryContent> ReadAsync(WalScope? scope, IReadOnlyList<PgBackRestBackup>? sets = null) =>
        new RepositoryReader(new PgBackRestCommands("zabbix", "postgres", null), new StandInNode(_programs))
            .ReadAsync(1, sets ?? _sets, TimeSpan.FromMinutes(1), default, scope is null ? null : (scope, ["17-1"]));
}
