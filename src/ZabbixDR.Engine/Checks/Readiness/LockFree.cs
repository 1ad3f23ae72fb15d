using ZabbixDR.Engine.Observation;
using ZabbixDR.Engine.Runs.Locks;

namespace ZabbixDR.Engine.Checks.Readiness;

/// <summary>No run holds the lock of the deployment. A held lock blocks backups and other recoveries.</summary>
internal sealed class LockFree : Check<IReadOnlyList<NodeAnswer<DrLock>>>
{
    private const string Expected = "free";

    public override string Id => "lock.free";

    public override string Title => "No unfinished run blocks backups and recoveries";

    public override string Tries => "Reads the lock on each node.";

    public override StateParts Parts => StateParts.None;

    public override IEnumerable<DrCheck> Evaluate(
        DeploymentState state, IReadOnlyList<NodeAnswer<DrLock>> facts, CheckThresholds limits)
    {
        // A run holds the lock on all nodes, and is reported only once.
        return facts.Select(one => one.Value is { } held ? Evaluate(held) : one.Unknown(Expected))
            .Where(result => result.Status != CheckStatus.Pass).DistinctBy(result => (result.Node, result.Actual))
            .DefaultIfEmpty(Verdict.Pass(null, Expected, Expected));
    }

    protected override Task<IReadOnlyList<NodeAnswer<DrLock>>> ReadAsync(
        CheckContext context, DeploymentState state, CancellationToken cancellation) =>
        context.ReadEachAsync(context.Deployment.Nodes.All, NodeLock.ReadAsync, cancellation);

    private static DrCheck Evaluate(DrLock held) => held.Run is null
        ? Verdict.Pass(held.Node, Expected, Expected)
        : Verdict.Fail(
            null,
            Expected,
            $"held by run {held.Run}",
            $"run {held.Run} of {held.Owner} has held the lock since {held.Since:u}: it blocks backups and recoveries",
            $"See Get-DrRun {held.Run}. If the run was interrupted, use Resume-DrRun {held.Run}. "
                + $"Or abandon it: {LockErrors.Abandon(held.Run)}");
}
