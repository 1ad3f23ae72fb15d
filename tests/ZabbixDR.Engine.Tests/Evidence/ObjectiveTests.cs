using ZabbixDR.Engine.Evidence.Objectives;
using ZabbixDR.Engine.Observation;
using ZabbixDR.Engine.Recovery.Copy.Drill;
using ZabbixDR.Engine.Recovery.Switchback;
using ZabbixDR.Engine.Runs.Journals;
using ZabbixDR.Engine.Tests.Observation;
using ZabbixDR.Engine.Tests.Recovery.Simulation;
using ZabbixDR.Engine.Tests.Runs;

namespace ZabbixDR.Engine.Tests.Evidence;

public sealed class ObjectiveTests
{
    private static readonly SampleDeployment s_healthy = new();

    [Fact]
    public void A_synchronous_standby_at_the_other_site_means_that_nothing_is_lost()
    {
        var facts = Facts(s_healthy);

        Assert.Equal(DrObjectiveStatus.Met, Judge(facts, FailureScenario.DatabaseFailoverSync).RpoStatus);
        Assert.Equal(TimeSpan.Zero, Judge(facts, FailureScenario.SiteLoss).ExpectedRpo);
    }

    [Fact]
    public void A_synchronous_standby_at_the_site_that_is_lost_saves_nothing()
    {
        var facts = Facts(s_healthy.Where("pg-siteB", one => one with { Node = one.Node with { Site = "A" } }));

        Assert.Equal(DrObjectiveStatus.Unknown, Judge(facts, FailureScenario.SiteLoss).RpoStatus);
    }

    [Fact]
    public void Without_a_synchronous_standby_nobody_can_promise_that_nothing_is_lost() => Assert.Equal(
        DrObjectiveStatus.Missed,
        Judge(Facts(s_healthy with { IsStandbySynchronous = false }), FailureScenario.DatabaseFailoverSync).RpoStatus);

    [Theory]
    [InlineData(20, 5, DrObjectiveStatus.Unknown)]
    [InlineData(30, 10, DrObjectiveStatus.Missed)]
    public void Timeouts_can_prove_that_an_objective_is_missed_but_not_that_it_is_met(
        int ttl, int loopWait, DrObjectiveStatus status)
    {
        var facts = Facts(s_healthy with { Config = $""" "ttl": {ttl}, "loop_wait": {loopWait} """ });

        var objective = Judge(facts, FailureScenario.DatabaseFailoverSync);

        Assert.Null(objective.ExpectedRto);
        Assert.Equal(status, objective.RtoStatus);
    }

    [Fact]
    public void What_nobody_measured_is_unknown_and_says_so()
    {
        var objective = Judge(
            Facts(s_healthy), FailureScenario.SiteLossWithoutQuorum);

        Assert.Null(objective.ExpectedRto);
        Assert.Equal(DrObjectiveStatus.Unknown, objective.RtoStatus);
        Assert.Contains("No run of Invoke-DrFailover or Repair-EtcdQuorum has succeeded yet.", objective.Evidence);
    }

    [Fact]
    public async Task A_run_that_succeeded_is_the_measure()
    {
        var world = new SimulatedDeployment(1);
        world.LoseQuorum();
        var plan = SimulatedPlans.Repair(world, "one");
        await new SimulatedRuns(world).LiveAsync(plan, int.MaxValue);
        var runs = await ObjectiveFacts.ReadRunsAsync(await RunCatalog.OpenAsync(world.Session, default), default);

        var objective = Judge(
            Facts(s_healthy) with { Runs = runs }, FailureScenario.SiteLossWithoutQuorum);

        Assert.Equal(runs[0].Describe().RecoveryTime!.Value, objective.ExpectedRto);
        Assert.Equal(DrObjectiveStatus.Met, objective.RtoStatus);
    }

    [Fact]
    public async Task A_failover_without_a_quorum_is_a_measure_too()
    {
        var world = new SimulatedDeployment(1);
        world.LoseQuorum();
        await new SimulatedRuns(world).LiveAsync(SimulatedPlans.Failover(world, "one"), int.MaxValue);
        var runs = await ObjectiveFacts.ReadRunsAsync(await RunCatalog.OpenAsync(world.Session, default), default);

        var objective = Judge(
            Facts(s_healthy) with { Runs = runs }, FailureScenario.SiteLossWithoutQuorum);

        Assert.Equal(runs[0].Describe().RecoveryTime!.Value, objective.ExpectedRto);
    }

    [Fact]
    public void A_switchback_measures_the_change_of_the_primary()
    {
        var facts = Facts(s_healthy) with { Runs = [Switchback("00:00:02.5")] };

        var objective = Judge(facts, FailureScenario.DatabaseFailoverSync);

        Assert.Equal((TimeSpan.FromSeconds(27.5), DrObjectiveStatus.Met), (objective.ExpectedRto, objective.RtoStatus));
    }

    [Fact]
    public void The_pace_of_a_drill_can_prove_that_the_newest_backup_takes_too_long()
    {
        var drill = new TestedRestore("set", "target", DateTimeOffset.UnixEpoch, TimeSpan.FromMinutes(10))
        {
            Estimated = TimeSpan.FromMinutes(70),
        };

        var objective = Judge(
            Facts(s_healthy) with { Drill = drill }, FailureScenario.DatabaseCorruption);

        Assert.Equal((null, DrObjectiveStatus.Missed), (objective.ExpectedRto, objective.RtoStatus));
    }

    [Fact]
    public void A_restore_drill_alone_cannot_verify_a_whole_recovery()
    {
        var drill = new TestedRestore("set", "target", DateTimeOffset.UnixEpoch, TimeSpan.FromMinutes(10));
        var facts = Facts(s_healthy) with { Drill = drill };

        Assert.Equal(DrObjectiveStatus.Unknown, Judge(facts, FailureScenario.DatabaseCorruption).RtoStatus);
        Assert.Equal(
            DrObjectiveStatus.Missed,
            Judge(facts with { Drill = drill with { Elapsed = TimeSpan.FromHours(5) } }, FailureScenario.FullRebuild)
                .RtoStatus);
    }

    [Fact]
    public void With_only_a_set_past_the_retention_a_rebuild_loses_everything_since_that_set()
    {
        var content = s_healthy.Readings.Backups.Value!;
        var kept = content.Backups[0] with { StoppedAt = SampleDeployment.Now.AddDays(-90), IsPastRetention = true };
        var state = s_healthy.Where(all => all with { Backups = new(content with { Backups = [kept] }) });

        Assert.Equal(TimeSpan.FromDays(90), Judge(Facts(state), FailureScenario.FullRebuild).ExpectedRpo);
    }

    [Fact]
    public void Without_an_objective_there_is_nothing_to_meet() => Assert.All(
        ReadObjectives.Judge(
            Facts(s_healthy.Where(all => all with { Topology = all.Topology with { Objectives = [] } }))),
        objective => Assert.Equal(
            (DrObjectiveStatus.NotSet, DrObjectiveStatus.NotSet), (objective.RpoStatus, objective.RtoStatus)));

    private static DrRecoveryObjective Judge(ObjectiveFacts facts, FailureScenario scenario) =>
        Assert.Single(ReadObjectives.Judge(facts), objective => objective.Scenario == scenario);

    private static RunHistory Switchback(string outage)
    {
        var step = new SwitchPrimary
        {
            Id = "switch-primary",
            Node = "pg-a",
            What = "",
            Why = "",
            Proof = "",
            Undo = "",
            TimeLimit = default,
            Leader = "pg-a",
            Candidate = "pg-b",
            CandidateNode = "pg-b",
        };
        var history = RunHistory.Begin(PlanSamples.Whole with { Steps = [step] });
        var line = new JournalLine
        {
            Run = "r",
            Number = 1,
            At = DateTimeOffset.UnixEpoch,
            Event = JournalEvent.Ended,
            Operator = "o",
            Step = step.Id,
            Status = DrStepStatus.Done,
            Facts = new Dictionary<string, string> { [SwitchPrimary.Outage] = outage },
        };
        history.Add(line);
        history.Add(line with { Number = 2, Event = JournalEvent.Closed, Outcome = DrRunStatus.Succeeded });
        return history;
    }

    private static ObjectiveFacts Facts(DeploymentState state) => new() { State = state, Standbys = new([]) };
}
