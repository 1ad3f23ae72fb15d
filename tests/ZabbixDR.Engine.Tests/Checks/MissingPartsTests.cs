using ZabbixDR.Engine.Checks;
using ZabbixDR.Engine.Status;
using ZabbixDR.Engine.Tests.Observation;

namespace ZabbixDR.Engine.Tests.Checks;

public sealed class MissingPartsTests
{
    private static readonly SampleDeployment s_sample = new();

    private static readonly DrTopology s_whole = s_sample.Topology with
    {
        Etcd = new() { SnapshotDirectory = "/snapshots" },
        Configuration = new("/archives", 30),
    };

    [Fact]
    public void Each_missing_part_is_a_finding_of_its_own_check_and_of_its_recovery()
    {
        Assert.Equal("", Findings(s_whole));
        Assert.Equal("backup.exists recovery.point-in-time", Findings(s_whole with { PgBackRest = null }));
        Assert.Equal("configuration.age recovery.rebuild", Findings(s_whole with { Configuration = null }));
        Assert.Equal("etcd.snapshot-age recovery.etcd-snapshot", Findings(s_whole with { Etcd = new() }));
        Assert.Equal("etcd.endpoints recovery.failover recovery.point-in-time", Findings(Without("etcd")));
        Assert.Equal("zabbix.servers", Findings(Without("zbx")));
        Assert.Equal("cluster.primary", Findings(Without("pg")));
        Assert.Equal("recovery.failover", Findings(Without("pg-siteB")));

        static string Findings(DrTopology topology) => string.Join(' ', ReadinessChecks.Ids
            .Where(id => MissingParts.FindingOf(id, topology) is not null).Order(StringComparer.Ordinal));

        static DrTopology Without(string name) => s_whole with
        {
            Nodes = [.. s_whole.Nodes.Where(node => !node.Name.StartsWith(name, StringComparison.Ordinal))],
        };
    }

    [Theory]
    [InlineData(-1, "There is no backup of the database")]
    [InlineData(1, "Everything runs")]
    public void Without_backups_everything_runs_only_while_that_is_accepted(int days, string title)
    {
        var accepted = new AcceptedFinding("backup.exists", CheckStatus.Fail, "x", SampleDeployment.Now.AddDays(days));
        var topology = s_whole with { PgBackRest = null, Readiness = new() { Accepted = [accepted] } };

        var scenario = ScenarioRules.Of(s_sample.Where(all => all with { Topology = topology, Backups = default }));

        Assert.Equal(title, scenario.Title);
        Assert.Contains("is no backup", scenario.Cause ?? scenario.Note, StringComparison.Ordinal);
    }
}
