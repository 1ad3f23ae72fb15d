using ZabbixDR.Engine.Observation;
using ZabbixDR.Engine.Recovery.EtcdRestore;
using ZabbixDR.Engine.Recovery.EtcdRestore.Steps;
using ZabbixDR.Engine.Recovery.Steps.Etcd;
using ZabbixDR.Engine.Recovery.Steps.Files;
using ZabbixDR.Engine.Recovery.Steps.Patroni;
using ZabbixDR.Engine.Recovery.Steps.Systemd;
using ZabbixDR.Engine.Runs.Plans;
using static ZabbixDR.Engine.Tests.Observation.SampleDeployment;
using static ZabbixDR.Engine.Tests.Recovery.SamplePlanning;

namespace ZabbixDR.Engine.Tests.Recovery.EtcdRestore;

public sealed class EtcdRestoreUndoPlanTests
{
    private const string End = "ReplacePatroni CommitTestMessage DeleteLeftovers";
    private const string SwapBack = "FreezePatroni VerifyPrimaryUnchanged StopUnit PutDataBack StartUnit WaitForEtcd "
        + $"VerifyPrimaryUnchanged DeleteLeaderKey {End}";

    private static readonly string[] s_servers = [A, B];

    [Fact]
    public void Before_anything_stops_only_the_work_files_are_deleted() =>
        Assert.Equal("DeleteLeftovers", Undo<RestoreBeside>().Outline());

    [Fact]
    public void Before_the_swap_etcd_is_started_and_the_frozen_Patroni_is_replaced() =>
        Assert.Equal($"StartUnit WaitForEtcd {End}", Undo<StopUnit>().Outline());

    [Fact]
    public void A_swap_that_has_begun_is_undone_since_its_command_may_still_arrive()
    {
        var draft = Undo<SwapMember>();

        Assert.Equal(SwapBack, draft.Outline());
        Assert.Single(draft.Steps.OfType<PutDataBack>());
    }

    [Theory]
    [InlineData(A)]
    [InlineData(B)]
    public void After_the_swap_all_old_data_returns_and_the_primary_leads_again(string primary)
    {
        var draft = Undo<WaitForEtcd>(
            member => member with { Old = OldData.Aside, IsRestored = true }, Healthy with { Leader = primary });

        Assert.Equal(SwapBack, draft.Outline());
        Assert.Equal(3, draft.Steps.OfType<PutDataBack>().Count());
        Assert.Equal(primary, draft.Steps.OfType<FreezePatroni>().Last().Node);
        Assert.Equal(primary, draft.Steps.OfType<ReplacePatroni>().First().Node);
    }

    [Fact]
    public void Without_old_data_etcd_is_not_started_empty() => Assert.Equal(
        "UnfreezePatroni DeleteLeftovers",
        Undo<StopUnit>(member => member with { Old = OldData.Gone, IsUp = false }).Outline());

    [Fact]
    public void After_the_swap_one_member_without_old_data_prevents_the_undo() => Assert.Equal(
        "NothingToGoBackTo",
        Refusal(() => Undo<WaitForEtcd>(member =>
            member with { Old = member.Node.Name == "etcd-2" ? OldData.Gone : OldData.Aside, IsRestored = true })));

    [Fact]
    public void Two_writing_servers_are_refused() =>
        Assert.Equal("SeveralServersWrite", Refusal(() => Undo<SwapMember>(state: Healthy with { IsSplit = true })));

    private static PlanDraft Undo<TCrashed>(
        Func<MemberToPutBack, MemberToPutBack>? change = null, DeploymentState? state = null)
    {
        var undone = EtcdRestorePlanTests.Restore(Healthy).CrashedAt(step => step is TCrashed);
        var members =
            from swap in undone.Plan.Steps.OfType<SwapMember>()
            let stopped = undone.HasTouched<StopUnit>(swap.Node!)
            let swapped = undone.HasTouched<SwapMember>(swap.Node!)
            select new MemberToPutBack(Node(swap.Node!), swap, "", OldData.InPlace, false, !stopped, stopped, swapped);
        var patronis = s_servers.Select(name => new PatroniUnitState(
            new(Node(name), "patroni.service"), new("active", 1, undone.HasTouched<FreezePatroni>(name)), false));
        return EtcdRestoreUndoPlan.Draft(
            Session,
            (state ?? Healthy).Only(StateParts.ServerProcesses),
            ([.. members.Select(change ?? (member => member))], [.. patronis]),
            undone,
            "undo");
    }
}
