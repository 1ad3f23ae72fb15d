using ZabbixDR.Engine.Backups;
using ZabbixDR.Engine.Cluster;
using ZabbixDR.Engine.Observation;
using ZabbixDR.Engine.Recovery.ForeignTimeline;
using ZabbixDR.Engine.Runs.Journals;
using static ZabbixDR.Engine.Tests.Observation.SampleDeployment;
using static ZabbixDR.Engine.Tests.Recovery.SamplePlanning;

namespace ZabbixDR.Engine.Tests.Recovery.ForeignTimeline;

public sealed class ForeignTimelinePlanTests
{
    private static readonly ClusterTimeline s_known = new() { Primary = new(Node(B), 2, new(Position), Database) };

    internal static RepositoriesRead WithoutForeign => Read(s_known);

    [Fact]
    public void A_second_etcd_cluster_is_refused() => Assert.Equal("EtcdSplit", Refuse(TwoEtcdClusters, s_known));

    [Fact]
    public void Without_a_primary_the_timeline_must_be_named() =>
        Assert.Equal("TimelineUnknown", Refuse(Healthy, new() { Why = "no server accepts writes" }));

    [Fact]
    public void An_archive_without_a_newer_timeline_has_nothing_to_remove() =>
        Assert.Equal("ForeignTimelineMissing", Refuse(Healthy, s_known));

    [Fact]
    public void The_result_does_not_say_that_nothing_is_lost()
    {
        var file = Path.Combine(AppContext.BaseDirectory, "Released", "1.0.0", "finished", "ForeignTimeline.jsonl");

        var run = RunHistory.Merge([(RunHistory.Here, JournalLine.ReadAll(File.ReadAllText(file)))])!.Describe();

        Assert.Equal((TimeSpan.Zero, null), (run.Outage, run.Lost));
        Assert.Contains(run.ToDo, task => task.Contains("is not in the database", StringComparison.Ordinal));
    }

    private static string Refuse(DeploymentState state, ClusterTimeline cluster) =>
        Refusal(() => ForeignTimelinePlan.Draft(
            Session, state.Only(StateParts.Etcd), (Read(cluster), []), new([]), Run));

    private static RepositoriesRead Read(ClusterTimeline cluster) => new(null, [], [], null) { Cluster = cluster };
}
