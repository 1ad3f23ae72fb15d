using ZabbixDR.Engine.Observation;
using ZabbixDR.Engine.Observation.Diagnosis;
using ZabbixDR.Engine.Runs.Waits;
using ZabbixDR.Engine.Status;
using ZabbixDR.Engine.Tests.Observation;
using static ZabbixDR.Engine.Tests.Observation.SampleDeployment;

namespace ZabbixDR.Engine.Tests.Status;

public sealed class RefusedWorkTests
{
    private const string Failed = "[Z3005] query failed: [0] PGRES_FATAL_ERROR:";
    private const string Denied = Failed + "ERROR:  permission denied for table events";

    private static readonly SampleDeployment s_healthy = new();
    private static readonly SampleDeployment s_down = new() { Stopped = ["zbx-siteA", "zbx-siteB"] };

    [Theory]
    [InlineData("wraparound", "HINT:  Execute a database-wide VACUUM in that database.", "blocks VACUUM")]
    [InlineData("privilege", "permission denied for table ha_node", "GRANT")]
    [InlineData("connections", "too many connections for role \"zabbix\"", "CONNECTION LIMIT")]
    [InlineData("nologin", "is not permitted to log in", "LOGIN")]
    [InlineData("partition", "no partition of relation \"history\" found for row", "Create the partition")]
    [InlineData("table", "relation \"items\" does not exist", "Find-PgRecoveryTarget")]
    [InlineData("duplicate", "unique constraint \"u_pkey\"", "ids table")]
    [InlineData("overflow", "integer out of range", "widen")]
    [InlineData("constraint", "check constraint \"u_i_check\"", "Drop the constraint")]
    [InlineData("locks", "HINT:  You might need to increase \"max_locks_per_transaction\".", "pg_locks")]
    [InlineData("library", "timescaledb\": No such file or directory", "extension's package")]
    [InlineData("damage", "No such file or directory", "REINDEX")]
    [InlineData("timeout", "due to statement timeout", "Turn that timeout off")]
    public void The_database_is_named_with_its_error_and_hint_and_without_values(string name, string end, string remedy)
    {
        var scenario = Judge(s_down, Recorded(name));

        Assert.Matches("^Nothing is monitored. PostgreSQL on pg-siteA refuses Zabbix's queries", scenario.Title);
        Assert.Matches(remedy, scenario.Decision);
        Assert.Contains(end, scenario.Cause, StringComparison.Ordinal);
        Assert.DoesNotMatch(@"DETAIL|LINE|\[(select|insert|update)", scenario.Cause);
    }

    [Fact]
    public void A_newer_schema_leads_to_the_page_on_upgrades() =>
        Assert.Matches("newer than Zabbix's packages.*zabbix-upgrade.md", Judge(s_down, Recorded("schema")).Decision);

    [Theory]
    [InlineData(Failed + "FEHLER:  keine Berechtigung für Tabelle events", true)]
    [InlineData(Failed + "FATAL:  terminating connection due to administrator command", false)]
    [InlineData(Failed + "ERROR:  cannot execute UPDATE in a read-only transaction", false)]
    [InlineData(Failed + "ERROR:  deadlock detected", false)]
    [InlineData(Failed + "ERROR:  duplicate key value violates unique constraint \"history_pkey\"", false)]
    [InlineData("item \"db:size\" became not supported: ERROR:  permission denied for table t", false)]
    public void An_unknown_error_counts_and_one_that_Zabbix_handles_does_not(string line, bool counts) =>
        Assert.Equal(!counts, Judge(s_healthy, Log(line, 0, 20, 40)).IsHealthy);

    [Fact]
    public void While_Zabbix_works_only_an_error_that_lasts_counts()
    {
        Assert.True(Judge(s_healthy, Log(Denied, 0, 1, 2)).IsHealthy);
        Assert.False(Judge(s_healthy, Log(Denied, 0, 20, 40)).IsHealthy);
        Assert.True(Judge(s_healthy, Log(Denied, 0, 20, 40) + Log("executing housekeeper", 110)).IsHealthy);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void A_refusal_outlasts_only_an_automatic_restart(bool isRestarting) => Assert.Equal(
        isRestarting,
        ZabbixServerLog.ErrorIn(Log(Denied, 0) + Log("Starting Zabbix Server.", 5), isRestarting)?.Refusal is not null);

    [Theory]
    [InlineData(2_145_385_765, 1)]
    [InlineData(1, 2_145_385_765)]
    public void A_wraparound_is_found_without_a_log(long ids, long multixacts)
    {
        var scenario = Judge(s_down, new WriteBlocks([new("zabbix", ids, multixacts)], null, null));

        Assert.Matches("pg-siteA.* -c VACUUM -d zabbix$", scenario.Next);
        Assert.Matches("^A failover does not help", scenario.Note);
    }

    [Fact]
    public void A_read_only_setting_is_reset_where_it_was_made() => Assert.Matches(
        "ALTER ROLE zabbix RESET default_transaction_read_only",
        Judge(s_healthy, new WriteBlocks([], null, new("for ROLE zabbix", "ROLE zabbix"))).Next);

    [Fact]
    public void The_holder_of_a_lock_is_ended_only_if_Zabbix_does_not_work()
    {
        var blocks = new WriteBlocks([], new(6619, "role postgres, psql, active", TimeSpan.FromSeconds(28)), null);

        var silent = s_down.WhereNode(A, node => node with { WriteBlocks = blocks })
            .WithService("zbx-siteA", service => service with { ActiveState = "active" });

        Assert.Matches(@"pg_terminate_backend\(6619\)", ScenarioRules.Of(silent).Next);
        Assert.Matches("systemctl start", Judge(s_down, blocks).Next);
        Assert.True(Judge(s_healthy, blocks).IsHealthy);
    }

    // From zabbix_server.log of Zabbix 7.0.22 on PostgreSQL 17. A trigger on ha_node has caused some of the errors.
    private static string Recorded(string name) =>
        File.ReadAllText(Path.Combine(AppContext.BaseDirectory, "Runs/Waits/Recorded/zabbix-refusals.log"))
            .Split($"# {name}\n")[1].Split("\n# ")[0];

    private static string Log(string line, params int[] seconds) =>
        string.Concat(seconds.Select(at => $" 7:20260314:02{at / 60:00}{at % 60:00}.000 {line}\n"));

    private static DrScenario Judge(DeploymentState state, string log) => ScenarioRules.Of(
        state.WithService("zbx-siteA", service => service with { Error = new(ZabbixServerLog.ErrorIn(log)) }));

    private static DrScenario Judge(SampleDeployment sample, WriteBlocks blocks) =>
        ScenarioRules.Of(sample.WhereNode(A, node => node with { WriteBlocks = blocks }));
}
