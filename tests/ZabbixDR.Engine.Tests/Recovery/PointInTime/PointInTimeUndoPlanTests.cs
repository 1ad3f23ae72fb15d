using ZabbixDR.Engine.Observation;
using ZabbixDR.Engine.Recovery.PointInTime;
using ZabbixDR.Engine.Recovery.PointInTime.Steps;
using ZabbixDR.Engine.Recovery.Steps.Files;
using ZabbixDR.Engine.Recovery.Steps.Hosts;
using ZabbixDR.Engine.Recovery.Steps.Patroni;
using ZabbixDR.Engine.Recovery.Steps.Postgres;
using ZabbixDR.Engine.Runs;
using ZabbixDR.Engine.Runs.Blocks;
using ZabbixDR.Engine.Runs.Journals;
using ZabbixDR.Engine.Runs.Leftovers;
using ZabbixDR.Engine.Runs.Plans;
using ZabbixDR.Engine.Tests.Observation;
using static ZabbixDR.Engine.Tests.Observation.SampleDeployment;
using static ZabbixDR.Engine.Tests.Recovery.SamplePlanning;

namespace ZabbixDR.Engine.Tests.Recovery.PointInTime;

public sealed class PointInTimeUndoPlanTests
{
    private const string DeleteCopy = "StopLeftoverServer EndUnits";
    private const string Start = "UnfenceUnit WaitForPrimary UnfenceUnit CompareZabbixSchema UnfenceUnit "
        + "WaitForZabbix WaitForReplica CommitTestMessage";

    private static readonly PointInTimeRequest s_inPlace =
        new(RecoveryTarget.To(Now, exclusive: false), null, null, null, null) { InPlace = true };

    [Fact]
    public void Before_the_restore_there_is_nothing_to_undo() => Assert.Empty(Undo<ArchiveCurrentWal>().Steps);

    [Fact]
    public void Before_the_cutover_only_the_copy_is_deleted() =>
        Assert.Equal(DeleteCopy, Undo<RecoverToTarget>().Outline());

    [Theory]
    [InlineData(OldData.InPlace)]
    [InlineData(OldData.Aside)]
    internal void A_move_that_has_begun_is_undone_since_its_command_may_still_arrive(OldData old) =>
        Assert.Equal($"{DeleteCopy} PutDataBack {Start}", Undo<MoveDataAside>(new(old, 2, [])).Outline());

    [Theory]
    [InlineData(A)]
    [InlineData(B)]
    public void The_old_primary_starts_first(string primary) => Assert.Equal(
        primary, Undo<MoveDataAside>(leader: primary).Steps.OfType<UnfenceUnit>().First().Node);

    [Fact]
    public void Old_data_that_is_gone_is_refused() =>
        Assert.Equal("NothingToGoBackTo", Refusal(() => Undo<PutCopyInPlace>(new(OldData.Gone, 0, []))));

    [Fact]
    public void The_way_back_of_an_unfinished_run_begins_with_the_release_of_its_lock()
    {
        var plan = PointInTimePlanTests.Draft(Healthy).CrashedAt(step => step.PointOfNoReturn).Plan;
        var run = RunHistory.Begin(plan with { Request = s_inPlace with { InPlace = false } });

        var remedy = RunRefusals.NothingToGoBackTo(run, run.Plan.Steps.First(step => step.PointOfNoReturn)).Remedy;

        Assert.Contains($"or Stop-DrRun {run.Plan.Id}. To return to the data", remedy, StringComparison.Ordinal);
    }

    [Fact]
    public void A_newer_timeline_in_the_archive_is_refused() => Assert.Equal(
        "WayBackClosed", Refusal(() => Undo<PutCopyInPlace>(new(OldData.Aside, 2, [new(3, "00000003.history", 1)]))));

    [Fact]
    public void In_place_the_old_primary_starts_again_until_the_restore_begins()
    {
        var draft = UndoInPlace<StopLeftoverServer>(Healthy);

        Assert.Equal(Start, draft.Outline());
        Assert.Equal(A, draft.Steps.OfType<WaitForPrimary>().Single().Node);
    }

    [Fact]
    public void In_place_the_standby_takes_over_once_the_restore_has_begun()
    {
        var draft = UndoInPlace<RestoreBackupSet>(Healthy);

        Assert.Equal($"{DeleteCopy} EmptyDataDirectory {Start}", draft.Outline());
        Assert.Equal(A, draft.Steps.OfType<EmptyDataDirectory>().Single().Node);
        Assert.Equal(B, draft.Steps.OfType<WaitForPrimary>().Single().Node);
    }

    [Fact]
    public void In_place_overwritten_data_without_a_standby_is_refused() =>
        Assert.Equal("OldDataOverwritten", Refusal(() => UndoInPlace<RestoreBackupSet>(Healthy.Without(B), off: B)));

    [Theory]
    [InlineData(200, false, "pg-third", null)]
    [InlineData(100, true, B, null)]
    [InlineData(200, true, B, "pg-third has newer data, but its tags forbid its promotion (nofailover)")]
    public void Of_two_standbys_the_newest_one_that_may_be_promoted_takes_over(
        long thirdCommit, bool isBarred, string leader, string? loses)
    {
        var draft = PointInTimePlanTests.Draft(Healthy, s_inPlace);
        var fence = draft.Steps.OfType<FenceUnit>().First(step => step.Node == B);
        var check = draft.Steps.OfType<VerifyServersStopped>().Single();
        var units = new Dictionary<string, string>(check.Units) { ["pg-third"] = fence.Unit };
        DrPlanStep[] steps =
        [
            fence with { Id = "fence-third", Node = "pg-third" },
            .. draft.Steps.Select(step => step == check ? check with { Units = units } : step),
        ];
        var undone = (draft with { Steps = steps }).CrashedAt(step => step is RestoreBackupSet);
        var third = SampleWal.Server("pg-third", thirdCommit, end: 300) with { IsBarred = isBarred };
        var found = new RunLeftovers { Servers = [SampleWal.Server(B, 100, end: 140), third] };

        var chosen = UndoLeader.Choose(undone, found, new())!;

        Assert.Equal(leader, chosen.Name);
        Assert.Equal(loses, chosen.Loses!.Split("; ").Skip(1).LastOrDefault());
    }

    [Theory]
    [InlineData(nameof(MoveDataAside), "PutDataBack")]
    [InlineData(nameof(UnlinkWal), "PutDataBack LinkWal")]
    [InlineData(nameof(LinkWal), "PutDataBack UnlinkWal LinkWal")]
    public void The_old_data_gets_the_volume_of_its_WAL_back(string crashed, string steps)
    {
        var undone = PointInTimePlanTests.Draft(Healthy, change: PointInTimePlanTests.Linked)
            .CrashedAt(step => step.GetType().Name == crashed);

        var draft = PointInTimeUndoPlan.Draft(Session, new(OldData.Aside, 0, []), undone, new(), "undo");

        Assert.Equal($"{DeleteCopy} {steps} {Start}", draft.Outline());
    }

    private static PlanDraft Undo<TCrashed>(UndoFacts? facts = null, string leader = A)
    {
        var undone = PointInTimePlanTests.Draft(Healthy with { Leader = leader }).CrashedAt(step => step is TCrashed);
        return PointInTimeUndoPlan.Draft(Session, facts ?? new(OldData.InPlace, 0, []), undone, new(), "undo");
    }

    private static PlanDraft UndoInPlace<TCrashed>(DeploymentState state, string? off = null) => InPlaceUndoPlan.Draft(
        Session,
        PointInTimePlanTests.Draft(state, s_inPlace, off: off).CrashedAt(step => step is TCrashed),
        new(),
        "undo");
}
