using ZabbixDR.Engine.Runs;
using ZabbixDR.Engine.Runs.Leftovers;
using ZabbixDR.Engine.Runs.Locks;

namespace ZabbixDR.Engine.Checks.Readiness;

/// <summary>No run holds the lock of the deployment. A held lock blocks backups and other recoveries.</summary>
internal sealed class LockFree : Check<(IReadOnlyList<NodeAnswer<DrLock>> Locks, RunLeftovers Runs)>
{
    private const string Expected = "free";

    public override string Id => "lock.free";

    public override string Title => "No unfinished run blocks backups and recoveries";

    public override string Tries => "Reads the lock on each node.";

    public override StateParts Parts => StateParts.None;

    public override IEnumerable<DrCheck> Evaluate(
        DeploymentState state,
        (IReadOnlyList<NodeAnswer<DrLock>> Locks, RunLeftovers Runs) facts,
        CheckThresholds limits)
    {
        // A run holds the lock on all nodes, and is reported only once.
        return facts.Locks.Select(one => one.Value is { } held ? Evaluate(held, facts.Runs) : one.Unknown(Expected))
            .Where(result => result.Status != CheckStatus.Pass).DistinctBy(result => (result.Node, result.Actual))
            .DefaultIfEmpty(Verdict.Pass(null, Expected, Expected));
    }

    protected override async Task<(IReadOnlyList<NodeAnswer<DrLock>> Locks, RunLeftovers Runs)> ReadAsync(
        CheckContext context, DeploymentState state, CancellationToken cancellation)
    {
        var (deployment, nodes) = (context.Deployment, context.Deployment.Nodes.All);
        var locks = await context.ReadEachAsync(nodes, NodeLock.ReadAsync, cancellation).ConfigureAwait(false);
        if (locks.All(one => one.Value?.Run is null))
        {
            return (locks, RunLeftovers.None);
        }

        var silent = nodes.Select(node => node.Name).Where(name => locks.All(one => one.Value?.Node != name));
        var found = await ReadLeftovers.AllAsync(deployment, silent, cancellation).ConfigureAwait(false);
        found = await ReadLeftovers.AddQuorumAsync(deployment, found, cancellation).ConfigureAwait(false);
        return (locks, await ReadLeftovers.AddTrialAsync(deployment, found, cancellation).ConfigureAwait(false));
    }

    private static DrCheck Evaluate(DrLock held, RunLeftovers found) => held.Run is null
        ? Verdict.Pass(held.Node, Expected, Expected)
        : Verdict.Fail(
            null,
            Expected,
            $"held by run {held.Run}",
            $"run {held.Run} of {held.Owner} has held the lock since {held.Since:u}: it blocks backups and recoveries",
            found.Find(held.Run) is { } run
                ? $"Get-DrRun {held.Run} shows whether it has stopped. {new RunOptions(run, found).Advice}"
                : LockErrors.WaitFor(held.Run));
}
