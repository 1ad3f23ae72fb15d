using ZabbixDR.Engine.Runs.Waits;
using ZabbixDR.Engine.Zabbix;

namespace ZabbixDR.Engine.Tests.Zabbix;

public sealed class ZabbixStartLogTests
{
    [Theory]
    [InlineData("upgrade", "Upgraded", "database upgrade fully completed")]
    [InlineData("view", "UpgradeFailed", "database upgrade failed on patch 06010097: ERROR:")]
    [InlineData("ha", "UpgradeRefused", "in HA mode: all nodes need to be stopped")]
    [InlineData("node", "UpgradeRefused", "node \"<standalone server>\" is still running")]
    [InlineData("newer", "SchemaNewer", "Required mandatory version: 06000000")]
    [InlineData("timescale-allowed", "Ordinary", "")]
    public void The_last_start_counts(string name, string state, string text)
    {
        var start = ZabbixStartLog.Of(Recorded("view") + Recorded("postgres-6.0") + Recorded(name));

        Assert.Equal(state, $"{start.State}");
        Assert.Contains(text, start.Line, StringComparison.Ordinal);
        Assert.Equal(name == "newer" ? "6.0.14" : "7.0.22", start.Release);
        Assert.Null(start.Refused);
    }

    [Fact]
    public void A_failed_patch_has_its_error_with_all_details_and_without_the_statement()
    {
        var start = ZabbixStartLog.Of(Recorded("view"));

        Assert.Equal(6010097, start.FailedPatch);
        Assert.Equal(
            "ERROR:  cannot drop column lastaccess of table hosts because other objects depend on it "
            + "DETAIL:  view report_a depends on column lastaccess of table hosts "
            + "view report_b depends on column lastaccess of table hosts "
            + "HINT:  Use DROP ... CASCADE to drop the dependent objects too.",
            start.SqlError);
    }

    [Fact]
    public void An_upgrade_has_its_progress_even_if_the_log_begins_later()
    {
        var start = ZabbixStartLog.Of(Upgrading()[Upgrading().IndexOf("completed 20%", StringComparison.Ordinal)..]);

        Assert.Equal((ZabbixStartState.Upgrading, 40, null), (start.State, start.Percent, start.Release));
        Assert.Equal(ZabbixStartState.Ordinary, ZabbixStartLog.Of("").State);
    }

    [Theory]
    [InlineData("postgres-6.0", "PostgreSQL", "17.12", "15.x", true, true)]
    [InlineData("timescale-too-new", "TimescaleDB", "2.29.1", "2.23", true, true)]
    [InlineData("timescale-unsupported", "TimescaleDB", "2.9.0", "2.13.0", false, true)]
    [InlineData("timescale-too-old", "TimescaleDB", "2.0.0", "2.13.0", false, false)]
    [InlineData("timescale-too-old-6.0", "TimescaleDB", "1.4.0", "2.0.1", false, false)]
    public void A_refused_version_has_its_limit(
        string name, string software, string version, string limit, bool isTooNew, bool canBeAllowed)
    {
        var error = ZabbixServerLog.ErrorIn(Recorded(name))!;

        Assert.Equal(new RefusedVersion(software, version, limit, isTooNew, canBeAllowed), error.Start!.Refused);
        Assert.True(error.IsPermanent);
        Assert.Equal(canBeAllowed, ZabbixServerLog.OtherRemedyFor(error, null).Contains("Versions=1"));
    }

    [Fact]
    public void A_completed_upgrade_ends_the_errors_of_its_earlier_attempts() =>
        Assert.Null(ZabbixServerLog.ErrorIn(Recorded("view") + Recorded("upgrade"), isRestarting: true));

    [Fact]
    public void An_upgrade_that_has_lost_its_database_shows_that_error() => Assert.Equal(
        FaultKind.Connection,
        ZabbixServerLog.ErrorIn(
            $"{Upgrading()} 1520:20270105:151759.000 [Z3001] connection to database 'zabbix' failed: [0] connection "
            + "to server at \"db\", port 5432 failed: Connection refused\n")!.Kind);

    // From zabbix_server.log of Debian's Zabbix 6.0.14 and 7.0.22 on PostgreSQL 17, without the list of features. The
    // version of TimescaleDB came from a row that was inserted into pg_extension.
    internal static string Recorded(string name) =>
        File.ReadAllText(Path.Combine(AppContext.BaseDirectory, "Runs/Waits/Recorded/zabbix-starts.log"))
            .Split($"# {name}\n")[1].Split("\n# ")[0] + "\n";

    internal static string Upgrading() =>
        Recorded("upgrade").Split("completed 40%")[0] + "completed 40% of database upgrade\n";
}
