using System.Text.Json.Serialization;
using ZabbixDR.Engine.Recovery.EtcdRestore.Steps;
using ZabbixDR.Engine.Runs.Journals;
using ZabbixDR.Engine.Runs.Leftovers;
using ZabbixDR.Engine.Runs.Plans;

namespace ZabbixDR.Engine.Recovery.EtcdRestore;

/// <summary>The request to restore etcd from a snapshot.</summary>
/// <param name="Snapshot">The absolute path of the snapshot, on this machine.</param>
/// <param name="Force">Whether to accept a snapshot without a checksum.</param>
public sealed record EtcdRestoreRequest(string Snapshot, bool Force) : UndoableRequest
{
    /// <summary>The server that the operator has chosen as the primary; null if the plan chooses it.</summary>
    public string? Leader { get; init; }

    /// <summary>The risks that the operator accepts.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public EtcdRestoreRisks Accepted { get; init; }

    /// <summary>Whether Patroni gets the dynamic configuration of the snapshot.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool RestoresConfiguration { get; init; }

    internal override Task<DrPlan> PlanAsync(
        DeploymentSession deployment, string run, CancellationToken cancellation) =>
        EtcdRestorePlan.MakeAsync(deployment, this, run, cancellation);

    internal override Task<DrPlan> PlanUndoAsync(
        DeploymentSession deployment,
        RunHistory undone,
        RunLeftovers found,
        string run,
        CancellationToken cancellation) =>
        EtcdRestoreUndoPlan.MakeAsync(deployment, undone, found, run, cancellation);

    internal override PlanOutline Outline(DrPlan plan) => EtcdOutline.Of(
        plan,
        "Restore the snapshot on each member",
        "changes in etcd since the snapshot, "
            + $"{(plan.First<KeepPatroniConfiguration>() is null ? "such as" : "except")} Patroni's settings");

    internal override bool CanDropNodes(RunHistory history) => InterruptedRestore.CanDropNodes(history);

    internal override Task<ResumeLoss?> ReadLossAsync(
        DeploymentSession deployment, RunHistory history, RunLeftovers found, CancellationToken cancellation) =>
        Task.FromResult(InterruptedRestore.FindLoss(history, found));

    internal override CmdletCall? RepeatIfEtcdIsMixed(RunHistory history, Func<string, bool> answers) =>
        InterruptedRestore.RepeatIfMixed(history, answers, Snapshot, Force, Leader, isFresh: false)
            ?.With("Accept", Accepted == EtcdRestoreRisks.None ? null : Accepted)
            .With("RestorePatroniConfiguration", RestoresConfiguration);
}
