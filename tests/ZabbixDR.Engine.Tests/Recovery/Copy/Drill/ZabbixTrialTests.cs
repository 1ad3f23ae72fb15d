using ZabbixDR.Engine.Nodes.Units;
using ZabbixDR.Engine.Recovery.Copy;
using ZabbixDR.Engine.Recovery.Copy.Drill;
using ZabbixDR.Engine.Zabbix;

namespace ZabbixDR.Engine.Tests.Recovery.Copy.Drill;

/// <summary>
/// The recorded files are the part of Zabbix 7.0.22 in the output of drills on a 6.0 database, with every tenth line
/// of the upgrade's progress.
/// </summary>
public sealed class ZabbixTrialTests
{
    private static readonly PostgresSettings s_postgres = new() { Version = 17 };

    [Fact]
    public void A_rehearsal_has_both_schemas_the_duration_the_WAL_and_the_growth()
    {
        var report = Report(Recorded("upgraded"));

        Assert.Equal(CheckStatus.Pass, report.Check().Status);
        Assert.Equal(
            "Zabbix 7.0.22 upgraded the schema from 6000000 to 7000000 in 3.5 s, with 37.2 MiB of WAL and 5.5 MiB of "
            + "growth. It runs and stores values",
            report.Check().Finding);
    }

    [Fact]
    public void A_failed_upgrade_has_the_patch_and_the_error_but_not_the_statement()
    {
        var report = Report(Recorded("patch-failed"));

        Assert.Equal(CheckStatus.Fail, report.Check().Status);
        Assert.Equal((6010096, 6010097), (report.Result.SchemaAfter, report.Result.FailedPatch));
        Assert.Contains("DETAIL:  view public.inventory depends", report.Result.SqlError, StringComparison.Ordinal);
        Assert.DoesNotContain("alter table", report.ZabbixRehearsalFailed().Message, StringComparison.Ordinal);
    }

    [Fact]
    public void An_upgrade_that_fails_on_a_duplicate_key_has_that_error()
    {
        var report = Report(Recorded("duplicate-key"));

        Assert.Contains("\"module_pkey\" DETAIL:  Key (moduleid)", report.Result.SqlError, StringComparison.Ordinal);
        Assert.EndsWith($"patch 06030063: {report.Result.SqlError}", report.Check().Finding, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("f", true, CheckStatus.Fail)]
    [InlineData("t", true, CheckStatus.Warn)]
    [InlineData("f", false, CheckStatus.Warn)]
    [InlineData("", false, CheckStatus.Warn)]
    public void A_server_passes_only_if_it_stores_values_without_an_error(
        string stored, bool hasErrors, CheckStatus expected)
    {
        var lines = Recorded("stores-nothing").Where(line => hasErrors || !line.Contains("[Z3005]"))
            .Select(line => line.Replace("@said stored f", $"@said stored {stored}"));

        Assert.Equal(expected, Report(lines).Check().Status);
    }

    [Theory]
    [InlineData("6.0.14", null, true)]
    [InlineData("6.0.40", "/opt/new/zabbix_server", false)]
    [InlineData("7.0.22", null, false)]
    public void Only_the_installed_server_on_a_schema_of_its_version_counts_for_the_backup(
        string version, string? program, bool counts) =>
        Assert.Equal(counts, Report(Recorded("stores-nothing"), version, program).CountsForBackup);

    [Fact]
    public void A_database_that_the_installed_server_refuses_counts_for_the_backup()
    {
        const string Refusal = "cannot use database \"zabbix\": its \"users\" table is empty";
        string[] ending = [$"@said zabbix  29876:20270105:163413.644 {Refusal}", "@code zabbix 1"];

        var report = Report([.. Recorded("upgraded").Take(2), .. ending], "6.0.14");

        Assert.Equal($"Zabbix 6.0.14 did not keep running: {Refusal}", report.Check().Finding);
        Assert.True(report.CountsForBackup);
    }

    [Fact]
    public void A_start_that_was_cut_short_fails_and_does_not_count_for_the_backup()
    {
        var report = Report(Recorded("upgraded").Take(2), "6.0.14");

        Assert.Equal((CheckStatus.Fail, "cut short"), (report.Check().Status, report.Check().Finding));
        Assert.False(report.CountsForBackup);
    }

    [Theory]
    [InlineData("missing", "it has no program zabbix_server")]
    [InlineData("memory\n1048576", "it has 1 MiB of memory available, and a second Zabbix server needs 512")]
    [InlineData("found\n/z\nsystemd has not given it a network and a root of its own", "it cannot isolate")]
    [InlineData("found\n/z\nUnknown assignment: DynamicUser=yes", "it cannot isolate")]
    [InlineData("found\n/z\nisolated\nerror while loading shared libraries: libssh.so.4", "libssh.so.4")]
    [InlineData("found\n/z\nisolated\nzabbix_proxy (Zabbix) 7.0.22", "does not run there as a Zabbix server")]
    public void A_node_that_cannot_run_the_server_in_isolation_is_refused(string output, string reason)
    {
        var (trial, problem) = ZabbixProbe.Evaluate(new("zabbix_server", null, s_postgres), output.Split('\n'));

        Assert.Null(trial);
        Assert.Contains(reason, problem!.Reason, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Nothing_that_leads_to_production_is_taken_from_its_configuration()
    {
        const string Text = "DBHost=db.example.org\nDBPassword=secret\nHANodeName=first\nLoadModule=own.so\n"
            + "CacheSize=2G\nTrendCacheSize=1048576\nValueCacheSize=16G\nDBSchema=z\nAllowUnsupportedDBVersions=1";
        var file = await ZabbixServerFile.ReadAsync("/z.conf", _ => Task.FromResult<string?>(Text), _ => null!);
        var unit = new UnitDefinition("zabbix", null, [], new Dictionary<string, string>(), []);
        var trial = new ZabbixTrial("/z", new(unit, "/z.conf", file!), s_postgres);

        var call = ZabbixStart.Script(
            trial, DrillReportTests.Script().Unit, new("1", "/bin", "/data", null, s_postgres) { Options = [] });

        Assert.DoesNotMatch("example|secret|first|own.so|16G", call);
        Assert.Contains("CacheSize=2G\nTrendCacheSize=1048576\nDBSchema=z\nAllow", call, StringComparison.Ordinal);
        Assert.Equal((4L << 30) + (513 << 20), trial.Memory);
    }

    private static string[] Recorded(string name) => File.ReadAllLines(
        Path.Combine(AppContext.BaseDirectory, "Recovery", "Copy", "Drill", "Recorded", $"zabbix-{name}.txt"));

    private static ZabbixTrialReport Report(IEnumerable<string> lines, string version = "7.0.22", string? given = null)
    {
        var output = new CopyOutput(null, null);
        lines.ToList().ForEach(output.Take);
        var script = DrillReportTests.Script() with
        {
            Request = new() { ZabbixProgram = given },
            Zabbix = new("/usr/sbin/zabbix_server", null, s_postgres) { Version = version },
        };
        return new(script, output, (CheckStatus.Fail, "cut short"));
    }
}
