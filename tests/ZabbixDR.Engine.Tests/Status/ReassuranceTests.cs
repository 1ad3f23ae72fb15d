using ZabbixDR.Engine.Observation;
using ZabbixDR.Engine.Postgres;
using ZabbixDR.Engine.Status;
using ZabbixDR.Engine.Tests.Observation;
using static ZabbixDR.Engine.Tests.Observation.SampleDeployment;
using static ZabbixDR.Engine.Tests.Observation.SampleDiagnosis;

namespace ZabbixDR.Engine.Tests.Status;

/// <summary>Names the evidence behind each reassuring verdict, and takes it away.</summary>
public sealed class ReassuranceTests
{
    private static readonly SampleDeployment s_healthy = new();
    private static readonly DrException s_late = SampleAnswers.Silence;

    private static readonly Dictionary<string, Func<DeploymentState>> s_without = new()
    {
        ["every host answers"] = () => s_healthy.Without("etcd-3"),
        ["systemd lists the services"] = () => s_healthy.WhereNode(B, node => node with { Unread = [s_late] }),
        ["no service is in a restart loop"] = () =>
            ((DeploymentState)s_healthy).WithService("etcd-2", unit => unit with { IsLooping = true }),
        ["each disk reports its space"] = () => s_healthy.WhereNode(B, node => node with { Disks = new(null, s_late) }),
        ["each member of etcd serves"] = () => s_healthy with { Stopped = ["etcd-3"] },
        ["the primary answers a query"] = () => s_healthy.Where(A, one => one with { Facts = new(null, s_late) }),
        ["the standby answers a query"] = () => s_healthy.Where(B, one => one with { Facts = new(null, s_late) }),
        ["the standby replays WAL"] = () => s_healthy.WhereFacts(B, facts => facts with { IsReplayPaused = true }),
        ["Patroni may fail over"] = () => s_healthy with { Config = "\"pause\": true" },
        ["each Zabbix server reports"] = () => s_healthy with { Stopped = ["zbx-siteB"] },
        ["Zabbix's newest value is read"] = () => s_healthy.Where(all => all with { Collection = new(null, s_late) }),
        ["the repository is read"] = () => s_healthy.Where(all => all with { Backups = new(null, s_late) }),
        ["the repository has a backup"] = () =>
            s_healthy.Where(all => all with { Backups = new(all.Backups.Value! with { Backups = [] }) }),
        ["WAL is archived"] = () => s_healthy.WhereFacts(A, WithoutArchiving),
        ["locks and blocks are read"] = () =>
            s_healthy.Where(all => all with { Leftovers = new() { Failures = [s_late] } }),
    };

    public static TheoryData<string> Evidence => [.. s_without.Keys];

    [Theory]
    [MemberData(nameof(Evidence))]
    public void Everything_runs_only_if(string evidence)
    {
        Assert.True(ScenarioRules.Of(s_healthy).IsHealthy);
        Assert.False(ScenarioRules.Of(s_without[evidence]()).IsHealthy);
    }

    [Theory]
    [InlineData("true", true)]
    [InlineData("false", false)]
    public void A_primary_that_stops_at_a_full_disk_loses_nothing_only_with_a_synchronous_standby(
        string mode, bool isSafe)
    {
        DeploymentState state = s_healthy with { Stopped = [A], Config = $"\"synchronous_mode\": {mode}" };

        var scenario = ScenarioRules.Of(state.WithWalDisk(A, MiB));

        Assert.EndsWith("the disk of pg-siteA is full", scenario.Title, StringComparison.Ordinal);
        Assert.Equal(isSafe, scenario.Loses == "nothing");
    }

    [Fact]
    public void Killing_a_suspended_server_keeps_only_what_the_leader_has() => Assert.Equal(
        "nothing that pg-siteA has",
        ScenarioRules.Of(((DeploymentState)s_healthy).WithService(B, unit => unit with { Suspended = "postgres" }))
            .Loses);

    private static ServerFacts WithoutArchiving(ServerFacts facts) =>
        facts with { Archiver = facts.Archiver with { ArchiveMode = PgArchiveMode.Off } };
}
