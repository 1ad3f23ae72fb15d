using ZabbixDR.Engine.Nodes;
using ZabbixDR.Engine.Runs.Locks;

namespace ZabbixDR.Engine.Checks.Readiness;

/// <summary>No run holds the lock of the deployment. A held lock blocks backups and other recoveries.</summary>
internal sealed class LockFree : ICheck
{
    private const string Expected = "free";

    public string Id => "lock.free";

    public string Title => "No unfinished run blocks backups and recoveries";

    public string? NotApplicable(DrTopology topology) => null;

    public async Task<IReadOnlyList<DrCheck>> RunAsync(CheckContext context, CancellationToken cancellation)
    {
        var results = new List<DrCheck>();
        var locks = context.Deployment.Nodes.All
            .ForEachAsync(NodeLock.ReadAsync, NodeFanOut.DefaultThrottleLimit, cancellation);
        await foreach (var outcome in locks.ConfigureAwait(false))
        {
            results.Add(outcome.Failure is { } failure ? Verdict.Unknown(failure, Expected) : Judge(outcome.Value!));
        }

        // A run holds the lock on all nodes, and is reported only once.
        return results.TrueForAll(IsFree)
            ? [Verdict.Pass(null, Expected, Expected)]
            : [.. results.Where(result => !IsFree(result)).DistinctBy(result => (result.Node, result.Actual))];
    }

    private static bool IsFree(DrCheck result) => result.Status == CheckStatus.Pass;

    private static DrCheck Judge(DrLock held) => held.Run is null
        ? Verdict.Pass(held.Node, Expected, Expected)
        : Verdict.Fail(
            null,
            Expected,
            $"held by run {held.Run}",
            $"run {held.Run} of {held.Owner} has held the lock since {held.Since:u}: it blocks backups and recoveries",
            $"See Get-DrRun {held.Run}. If the run was interrupted, use Resume-DrRun. Remove-DrLock abandons it.");
}
