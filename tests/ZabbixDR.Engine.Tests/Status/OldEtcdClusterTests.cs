using ZabbixDR.Engine.Observation;
using ZabbixDR.Engine.Observation.Diagnosis;
using ZabbixDR.Engine.Recovery.Steps.Etcd;
using ZabbixDR.Engine.Recovery.Steps.Etcd.Quorum;
using ZabbixDR.Engine.Recovery.Steps.Patroni;
using ZabbixDR.Engine.Runs.Journals;
using ZabbixDR.Engine.Status;
using ZabbixDR.Engine.Tests.Recovery;
using ZabbixDR.Engine.Tests.Recovery.EtcdQuorum;
using static ZabbixDR.Engine.Tests.Recovery.SamplePlanning;

namespace ZabbixDR.Engine.Tests.Status;

/// <summary>A repair has kept etcd-2 at site B. Then site A, with the other two members, runs without it.</summary>
public sealed class OldEtcdClusterTests
{
    private static readonly RunHistory s_repair = Repair<WaitForPatroniLeader>();

    [Fact]
    public void The_site_of_the_repair_does_not_rejoin_the_members_that_it_has_left_out()
    {
        var scenario = Judge(Healthy.WithoutSite("B"), s_repair);

        Assert.StartsWith("site B does not rejoin", scenario.Alone, StringComparison.Ordinal);
        Assert.Contains("pg-siteA may lack what site B has committed", scenario.Loses, StringComparison.Ordinal);
        Assert.Contains("If it is off, keep it off", scenario.Decision, StringComparison.Ordinal);
        Assert.Equal("Restore-DrSite B", scenario.Next);
    }

    [Fact]
    public void Nor_does_the_survivor_alone() =>
        Assert.Equal("Keep etcd-2 off, and replace it.", Judge(Healthy.Without("etcd-2"), s_repair).Decision);

    [Fact]
    public void The_site_rejoins_if_the_repair_never_dropped_the_members_or_they_were_brought_back()
    {
        var stopped = Healthy with { Stopped = ["etcd-1", "etcd-3"] };
        var later = RunHistory.Begin(s_repair.Plan with
        {
            Id = "later",
            Steps = [.. EtcdRepairPlanTests.Repair(WithLog(stopped)).Steps.OfType<JoinMember>()],
        });
        var begun = s_repair.Lines[^1] with { Run = "later", Step = later.Plan.Steps[0].Id };
        later.Add(begun with { Event = JournalEvent.Taken, Step = null, At = begun.At.AddHours(1) });
        later.Add(begun with { At = begun.At.AddHours(1) });

        Assert.All<RunHistory[]>(
            [[], [Repair<CopyMember>()], [s_repair, later], [later, s_repair]],
            runs => Assert.Contains(
                "rejoin by themselves", Judge(Healthy.WithoutSite("B"), runs).Alone, StringComparison.Ordinal));
    }

    private static DrScenario Judge(DeploymentState state, params RunHistory[] runs) => ScenarioRules.Of(
        new DeploymentState(state.Readings with { OldEtcdCluster = new(OldEtcdCluster.Find(state, runs)) }));

    private static DeploymentState WithLog(DeploymentState state) =>
        state.WhereEtcd("etcd-2", member => member with { RaftIndex = 9 });

    private static RunHistory Repair<TLast>()
    {
        var history = EtcdRepairPlanTests.Repair(WithLog(Healthy.WithoutSite("A")), "A").CrashedAt(one => one is TLast);
        foreach (var line in history.Lines)
        {
            history.Add(line with { Event = JournalEvent.Begun });
        }

        return history;
    }
}
