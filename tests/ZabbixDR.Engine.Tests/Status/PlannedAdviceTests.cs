using ZabbixDR.Engine.Observation;
using ZabbixDR.Engine.Observation.Diagnosis;
using ZabbixDR.Engine.Recovery.Failover;
using ZabbixDR.Engine.Recovery.PointInTime;
using ZabbixDR.Engine.Recovery.Steps.Postgres;
using ZabbixDR.Engine.Recovery.Targets;
using ZabbixDR.Engine.Runs.Plans;
using ZabbixDR.Engine.Status;
using ZabbixDR.Engine.Tests.Observation;
using static ZabbixDR.Engine.Tests.Observation.SampleServer;

namespace ZabbixDR.Engine.Tests.Status;

public sealed class PlannedAdviceTests
{
    private const string Recover = "Restore-PgPointInTime -Latest";

    private static readonly DeploymentState s_damaged =
        Stopped("failed", "PANIC:  could not locate a valid checkpoint record at 0/C000080");

    [Fact]
    public async Task The_loss_is_that_of_the_plan()
    {
        var scenario = await AdviseAsync(s_damaged, _ => null);

        Assert.Equal((Recover, "the plan's loss"), (scenario.Next, scenario.Loses));
        Assert.Contains("Afterwards: Rebuild the standby.", scenario.Note, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Each_parameter_that_the_planner_needs_is_added_with_its_reason()
    {
        var scenario = await AdviseAsync(s_damaged, request => request switch
        {
            { Timeline: null } => Refusal("RecoveryPathAmbiguous").CausedBy(new OtherPath.Timeline(1, "it went on")),
            { StopAtWalGap: false } => Refusal("RecoveryTargetUnreachable").CausedBy(new OtherPath.UpToGap()),
            { AcceptStandbyRebuild: false } => Refusal("StandbyAttached"),
            { InPlace: false } => Refusal("DataRoomMissing"),
            _ => null,
        });

        Assert.Equal($"{Recover} -TargetTimeline 1 -InPlace -StopAtWalGap -AcceptStandbyRebuild", scenario.Next);
        Assert.Equal("the plan's loss; and what was committed only on another timeline than 1", scenario.Loses);
        Assert.Matches("it went on.*accept the loss.*promotion.*DataRoomMissing.*cannot be undone", scenario.Decision);
    }

    [Theory]
    [InlineData("DataRoomMissing")]
    [InlineData("ProgramMissing")]
    public async Task A_recovery_that_stays_refused_is_not_the_next_command(string id)
    {
        var scenario = await AdviseAsync(s_damaged, _ => Refusal(id));

        Assert.Equal("Get-DrScenario", scenario.Next);
        Assert.EndsWith($"would be refused now. Planning failed: {id}. Fix it.", scenario.Decision);
    }

    [Fact]
    public async Task The_command_that_removes_the_obstacle_comes_first()
    {
        var file = new StopFile("/tmp/pgbackrest/all.stop", "postgres", ["pgbackrest", "start"]);
        var stopped = s_damaged.WithNode(Host, node => node with { StopFiles = [file] });
        var repository = s_damaged.Topology.PgBackRest!.Repositories.First() with { Mount = "/mnt/backup" };
        var unmounted = new DeploymentState(s_damaged.Readings with { Unmounted = [(Host, repository)] });

        DrScenario[] scenarios =
        [
            await AdviseAsync(stopped, _ => Refusal("PgBackRestStopped")),
            await AdviseAsync(unmounted, _ => Refusal("RepositoryMissing")),
            await AdviseAsync(s_damaged, _ => PointInTimeErrors.ClusterPaused()),
        ];

        Assert.Matches(
            "pgbackrest start\n.*(?i:mount).*\nResume-PatroniCluster$",
            string.Join('\n', scenarios.Select(one => one.Next)));
        Assert.All(scenarios, one => Assert.Contains(Recover, one.Note, StringComparison.Ordinal));
    }

    [Fact]
    public async Task A_plan_that_is_late_is_no_refusal()
    {
        var scenario = await AdviseAsync(s_damaged, _ => Refusal("AnswerLate", DrErrorKind.Timeout));

        Assert.Equal(Recover, scenario.Next);
        Assert.StartsWith("It is not known whether this command can run", scenario.Note, StringComparison.Ordinal);
    }

    // A plan with -StopAtWalGap reads all WAL, so it is the likeliest to be late.
    [Fact]
    public async Task The_loss_of_each_added_parameter_is_named_although_the_plan_is_late()
    {
        var scenario = await AdviseAsync(s_damaged, request => request switch
        {
            { Timeline: null } => Refusal("RecoveryPathAmbiguous").CausedBy(new OtherPath.Timeline(1, "it went on")),
            { StopAtWalGap: false } => Refusal("RecoveryTargetUnreachable").CausedBy(new OtherPath.UpToGap()),
            _ => Refusal("AnswerLate", DrErrorKind.Timeout),
        });

        Assert.Equal($"{Recover} -TargetTimeline 1 -StopAtWalGap", scenario.Next);
        Assert.Matches("^what was committed after the gap .*; and .* another timeline than 1$", scenario.Loses);
    }

    [Fact]
    public async Task The_loss_that_a_failed_run_has_found_hides_no_other()
    {
        var scenario = await AdviseAsync(
            s_damaged,
            request => request.Timeline is null ? Refusal("Ambiguous").CausedBy(new OtherPath.Timeline(1, "")) : null,
            further: "a table");

        Assert.Matches("^the plan's loss; and a table; and .* another timeline than 1$", scenario.Loses);
    }

    [Fact]
    public void The_request_has_the_arguments_of_the_advised_command()
    {
        var failover = new CmdletCall("Invoke-DrFailover").With("To", "B").With("Fenced", "A".Split()).With("Force");

        var request = Assert.IsType<FailoverRequest>(PlannedAdvice.RequestOf(failover));
        var recovery = PlannedAdvice.RequestOf(NextCommand.RecoverLatest("pg-b", ["A"])) as PointInTimeRequest;

        Assert.Equal(("B", "A", true), (request.To, request.Fenced.Single(), request.Force));
        Assert.Equal($"{Recover} -Node pg-b -Fenced A", $"{recovery?.Command()}");
    }

    [Fact]
    public void A_rebuild_is_planned_only_once_its_hosts_answer()
    {
        AdvisedCommand[] commands =
            [new CmdletCall("Restore-DrSite").With("Node", Host.Split()), new CmdletCall("Restore-DrCluster")];

        Assert.All(commands, command => Assert.NotNull(PlannedAdvice.RebuildOf(command, s_damaged)));
        Assert.All(commands, command => Assert.Null(PlannedAdvice.RebuildOf(command, Off)));
    }

    private static DrException Refusal(string id, DrErrorKind kind = DrErrorKind.Precondition) =>
        DrException.Of(kind, null, "Planning", id, "Fix it.", id: id);

    private static async Task<DrScenario> AdviseAsync(
        DeploymentState state, Func<PointInTimeRequest, DrException?> refuse, string? further = null)
    {
        var plan = new DrPlan
        {
            Id = "1",
            Runbook = "",
            Title = "",
            Deployment = "",
            CreatedAt = state.At,
            CreatedBy = "",
            ModuleVersion = "",
            Loses = "the plan's loss",
            ToDo = ["Rebuild the standby."],
            Steps = [],
        };
        var draft = ScenarioRules.Draft(state);
        var planned = await new PlannedAdvice(state, PlanAsync)
            .ApplyAsync(draft, PlannedAdvice.RequestOf(draft.Next)!, further);
        return planned.Render(state.At);

        Task<Fact<DrPlan>> PlanAsync(RecoveryRequest request) => Task.FromResult<Fact<DrPlan>>(
            refuse((PointInTimeRequest)request) is { } refusal ? new(null, refusal) : new(plan));
    }
}
