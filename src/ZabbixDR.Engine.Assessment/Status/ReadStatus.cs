using ZabbixDR.Engine.Checks;
using ZabbixDR.Engine.Recovery.Copy.Drill;

namespace ZabbixDR.Engine.Status;

/// <summary>Reads the state of the whole deployment for the user, with its frontends, drill and jobs.</summary>
public static class ReadStatus
{
    /// <inheritdoc cref="ReadDeployment.RunAsync"/>
    public static Task<DrStatus> RunAsync(
        DeploymentSession deployment, TimeSpan timeLimit, CancellationToken cancellation) =>
        OfAsync(deployment, ReadDeployment.RunAsync(deployment, timeLimit, cancellation), timeLimit, cancellation);

    /// <summary>Completes a state that is read already, or is being read.</summary>
    internal static async Task<DrStatus> OfAsync(
        DeploymentSession deployment, Task<DeploymentState> reading, TimeSpan timeLimit, CancellationToken cancellation)
    {
        var clock = ElapsedTimer.StartNew();
        var drill = ReadDrillAsync(deployment, reading, cancellation);
        var frontends = Task.WhenAll(deployment.Topology.Sites.Select(site => site.Frontend).OfType<Uri>()
            .Select(uri => TestFrontends.TestAsync(deployment.Topology, uri, null, timeLimit, cancellation)));
        var jobs = ReadFailedJobs.RunAsync(deployment, reading, cancellation);
        await Task.WhenAll(reading, drill, frontends, jobs).ConfigureAwait(false);
        var status = DescribeStatus.Of(await reading.ConfigureAwait(false));
        var (failed, unread) = await jobs.ConfigureAwait(false);
        var (passedAt, failedAt, isUnknown) = await drill.ConfigureAwait(false);
        return status with
        {
            FailedJobs = failed,
            Unread = status.Unread.Concat(unread).ToArray(),
            Elapsed = clock.Elapsed,
            RestoreProvenAt = passedAt,
            RestoreFailedAt = failedAt,
            IsRestoreUnknown = isUnknown,
            Frontends = await frontends.ConfigureAwait(false),
        };
    }

    private static async Task<(DateTimeOffset? PassedAt, DateTimeOffset? FailedAt, bool IsUnknown)> ReadDrillAsync(
        DeploymentSession deployment, Task<DeploymentState> reading, CancellationToken cancellation)
    {
        var state = await reading.ConfigureAwait(false);
        using var deadline = new Deadline(deployment.Limits().Usual, cancellation);
        var records = await DrillRecords.ReadAsync(deployment, IsReachable, deadline).ConfigureAwait(false);
        var database = DrillRecords.DatabaseOf(state);
        var newest = records.Newest(database, state.At).Drill;
        var failedAt = newest?.FailedChecks is null ? null : (DateTimeOffset?)newest.StartedAt;

        // The record of a drill is only on the node that ran it. A lost node must not look like a drill that never ran.
        var isComplete = records.Failures.Count == 0 && DrillRecords.NodesOf(deployment).All(IsReachable);
        return (records.PassedAt(database), failedAt, newest is null && !isComplete);

        bool IsReachable(INode node) => state.Node(node.Name).State == NodeState.Reachable;
    }
}
