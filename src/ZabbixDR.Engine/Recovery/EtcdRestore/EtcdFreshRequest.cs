using System.Text.Json.Serialization;
using ZabbixDR.Engine.Runs.Journals;
using ZabbixDR.Engine.Runs.Leftovers;
using ZabbixDR.Engine.Runs.Plans;

namespace ZabbixDR.Engine.Recovery.EtcdRestore;

/// <summary>The request for a new, empty etcd cluster that replaces the old one.</summary>
/// <param name="Snapshot">The snapshot with the users; null if there is none.</param>
/// <param name="Force">Whether to accept a snapshot without a checksum, or to continue without any.</param>
public sealed record EtcdFreshRequest(string? Snapshot, bool Force) : UndoableRequest
{
    /// <summary>The server that the operator has chosen as the primary; null if the plan chooses it.</summary>
    public string? Leader { get; init; }

    /// <summary>The risks that the operator accepts.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public EtcdRestoreRisks Accepted { get; init; }

    internal override Task<DrPlan> PlanAsync(
        DeploymentSession deployment, string run, CancellationToken cancellation) =>
        EtcdFreshPlan.MakeAsync(deployment, this, run, cancellation);

    internal override Task<DrPlan> PlanUndoAsync(
        DeploymentSession deployment,
        RunHistory undone,
        RunLeftovers found,
        string run,
        CancellationToken cancellation) =>
        EtcdRestoreUndoPlan.MakeAsync(deployment, undone, found, run, cancellation);

    internal override PlanOutline Outline(DrPlan plan) =>
        EtcdOutline.Of(plan, "Create the data for a new cluster", "all keys in etcd except Patroni's configuration");

    internal override bool CanDropNodes(RunHistory history) => InterruptedRestore.CanDropNodes(history);

    internal override Task<ResumeLoss?> ReadLossAsync(
        DeploymentSession deployment, RunHistory history, RunLeftovers found, CancellationToken cancellation) =>
        Task.FromResult(InterruptedRestore.FindLoss(history, found));

    internal override CmdletCall? RepeatIfEtcdIsMixed(RunHistory history, Func<string, bool> answers) =>
        InterruptedRestore.RepeatIfMixed(history, answers, Snapshot, Force, Leader, isFresh: true)
            ?.With("Accept", Accepted == EtcdRestoreRisks.None ? null : Accepted);
}
