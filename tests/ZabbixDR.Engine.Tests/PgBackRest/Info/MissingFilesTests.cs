using ZabbixDR.Engine.Nodes;
using ZabbixDR.Engine.Observation;
using ZabbixDR.Engine.Observation.Diagnosis;

namespace ZabbixDR.Engine.Tests.PgBackRest.Info;

/// <summary>A file in these cases is in Zabbix's database, 5. With + it was written after the backup began.</summary>
public sealed class MissingFilesTests : IDisposable
{
    private readonly StandInPrograms _programs = new();

    public void Dispose() => _programs.Dispose();

    [Theory]
    [InlineData("10 20 30", "10 20 30", "")]
    [InlineData("10 30", "10 20 30", "20")]
    [InlineData("10 20_fsm", "10 20", "20")]
    [InlineData("10 20.1", "10 20", "20")]
    [InlineData("10 10.2+ 10.4+", "10", "10.1 10.3")]
    [InlineData("10_vm 20_fsm 30", "30", "")]
    [InlineData("10", "10 20", "")]
    [InlineData("10 20_fsm+ 30+", "10 20 30", "")]
    [InlineData("10 4000000000", "10 20 4000000000", "")]
    [InlineData("20_fsm 4000000000", "20 4000000000", "20")]
    public void A_file_is_missing_if_its_relation_existed_before_and_after_the_backup(
        string manifest, string catalog, string missing) =>
        Assert.Equal(missing, Find(Manifest(manifest), Catalog(catalog)));

    [Theory]
    [InlineData(true, "20")]
    [InlineData(false, "")]
    public void A_file_that_the_server_lacks_now_counts_only_against_a_new_set(bool isNew, string missing) =>
        Assert.Equal(missing, Find(Manifest("10"), $"{Catalog("10")}\n@file base/5/20 missing", isNew));

    [Fact]
    public void What_the_server_says_at_the_login_is_no_row_of_the_catalog() => Assert.Equal(
        (0, "", ""), Run(Print(Manifest("10 30")), $"echo @file base/5/20 >&2; {Print(Catalog("10"))}", isNew: true));

    [Fact]
    public void A_relation_that_is_dropped_while_the_catalog_is_read_does_not_count()
    {
        var asked = Path.Combine(_programs.Folder, "asked");
        var catalog = $"{Print(Catalog("10"))}; [ -e {asked} ] || echo @file base/5/20 missing; touch {asked}";

        Assert.Equal((0, "", ""), Run(Print(Manifest("10")), catalog, isNew: true));
    }

    [Theory]
    [InlineData("@file pg_tblspc/9/PG_17_202406281/5/10", "")]
    [InlineData("@file pg_tblspc/9/PG_17_202406281/5/20", "pg_tblspc/9/PG_17_202406281/5/20")]
    [InlineData("@file base/6/20", "")]
    public void A_database_may_have_been_moved_or_created_since(string row, string missing) =>
        Assert.Equal(missing, Find(Manifest("10 30"), $"@next-oid 99\n{row}"));

    [Theory]
    [InlineData("10 20_fsm 20_vm", "", "20")]
    [InlineData("10 10.2", "", "10.1")]
    [InlineData("10 20_init 30_fsm+", "", "")]
    [InlineData("10 20_fsm", "P01 DETAIL: skip file removed by database db1:/var/lib/pgsql/data/base/5/20", "")]
    public void Without_a_catalog_the_other_files_of_a_relation_decide(string manifest, string log, string missing) =>
        Assert.Equal(missing, Find(Manifest(manifest), log));

    [Theory]
    [InlineData("head -n 5", "true", 1)]
    [InlineData("cat", "echo FATAL: too many clients >&2; false", 1)]
    [InlineData("cat", "echo 'FATAL:  database \"zabbix\" does not exist' >&2; false", 0)]
    public void What_cannot_be_read_is_a_failure_unless_the_database_is_gone(string filter, string catalog, int code) =>
        Assert.Equal(code, Run($"{Print(Manifest("10"))} | {filter}", catalog, isNew: true).Code);

    [Theory]
    [InlineData(null, 50, true)]
    [InlineData(0L, 50, true)]
    [InlineData(0L, 150, false)]
    [InlineData(0L, 0, false)]
    [InlineData(40L, 50, false)]
    public void A_server_has_lost_a_page_that_was_written_before_its_checkpoint(long? own, long other, bool isLost)
    {
        List<ReadLostFiles.Page> pages = [new("t", 0, own, Checkpoint: 100), new("t", 0, other, Checkpoint: 200)];

        Assert.Equal(isLost, ReadLostFiles.LostAmong([pages[0]], pages).Contains("t"));
    }

    /// <summary>The sections that matter, in the form of pgBackRest 2.55.</summary>
    internal static string Manifest(string files) => string.Join(
        '\n',
        [
            "[backup]", "backup-timestamp-start=1000", "[db]", """zabbix={"db-id":5,"db-last-system-id":4}""",
            "[target:file]",
            .. from file in files.Split(' ')
               let time = file.EndsWith('+') ? 1000 : 999
               select $$"""pg_data/base/5/{{file.TrimEnd('+')}}={"repo-size":0,"size":8192,"timestamp":{{time}}}""",
            "[backrest]", "backrest-checksum=\"a\"",
        ]);

    private static string Catalog(string files) =>
        string.Join('\n', files.Split(' ').Select(file => $"@file base/5/{file}").Prepend("@next-oid 99"));

    private static string Print(string text) => ShellQuoting.Quote(["printf", "%s\\n", text]);

    private string Find(string manifest, string known, bool isNew = false)
    {
        var (code, output, error) = Run(Print(manifest), Print(known), isNew);
        Assert.Equal((0, ""), (code, error));
        return output.Replace("base/5/", "", StringComparison.Ordinal).Replace(',', ' ');
    }

    private (int Code, string Output, string Error) Run(string manifest, string known, bool isNew)
    {
        var script = MissingFiles.Script(manifest, known);
        return _programs.Run(["sh", "-c", script, "sh", isNew ? "1" : "0", "zabbix"]);
    }
}
