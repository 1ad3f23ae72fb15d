using ZabbixDR.Engine.Deployment;
using ZabbixDR.Engine.Nodes;
using ZabbixDR.Engine.Nodes.Probes;
using ZabbixDR.Engine.Postgres;
using ZabbixDR.Engine.Topology;

namespace ZabbixDR.Engine.Cluster;

/// <summary>
/// Reads the cluster's timeline from the primary. Without a primary, it reads the standbys, Patroni's history, and the
/// control files of servers that do not run.
/// </summary>
internal static class ReadClusterTimeline
{
    // For the others, once the primary has answered: a second server that accepts writes must be found.
    private static readonly TimeSpan s_grace = TimeSpan.FromSeconds(3);

    /// <summary>Asks all servers at once. The result names those that do not answer.</summary>
    public static async Task<ClusterTimeline> RunAsync(DeploymentSession deployment, CancellationToken cancellation)
    {
        if (deployment.Topology.Postgres is null)
        {
            return new ClusterTimeline { Why = "the topology has no section postgres" };
        }

        var fork = ForkAsync(deployment, cancellation);
        var outcomes = await FirstAnswer.AskAsync(
            deployment.Nodes.With(NodeRole.Postgres),
            (node, token) => AskAsync(deployment, node, token),
            answer => answer.Primary is not null,
            s_grace,
            cancellation).ConfigureAwait(false);
        var primaries = outcomes.Select(outcome => outcome.Value?.Primary).OfType<PrimaryNode>().ToList();
        var timeline = new ClusterTimeline { LastFork = await fork.ConfigureAwait(false) };
        return primaries switch
        {
            [] => timeline with
            {
                Servers = await Task.WhenAll(
                    outcomes.Where(outcome => outcome.Value?.Server is not null).Select(WithControlAsync))
                    .ConfigureAwait(false),
                Why = $"no server accepts writes; {string.Join("; ", outcomes.Select(Describe))}",
            },
            [var only] => timeline with { Primary = only },
            _ => timeline with { IsSplit = true, Why = $"more than one server accepts writes: {Join(primaries)}" },
        };

        async Task<ServerTimeline> WithControlAsync(NodeOutcome<Answer> outcome)
        {
            var server = outcome.Value!.Server!;
            var reading = () => ControlFileAsync(deployment, outcome.Node, cancellation);
            return server.Control is not null
                ? server
                : server with { Control = (await DrException.TryAsync(reading).ConfigureAwait(false)).Value?.Control };
        }
    }

    private static string Join(IEnumerable<PrimaryNode> primaries) =>
        string.Join(", ", primaries.Select(primary => $"{primary.Node.Name} on timeline {primary.Timeline}"));

    private static string Describe(NodeOutcome<Answer> outcome) => outcome.Value?.Server is { } server
        ? $"{server.Node} is on timeline {server.Timeline} at {server.Lsn}"
        : $"{outcome.Node.Name}: {outcome.Failure?.Finding ?? "it has no readable control file"}";

    private static async Task<Answer> AskAsync(
        DeploymentSession deployment, INode node, CancellationToken cancellation)
    {
        PostgresStatus status;
        try
        {
            status = await deployment.Postgres.GetStatusAsync(node, cancellation).ConfigureAwait(false);
        }
        catch (DrException failure) when (failure.Id is PostgresErrors.NotRunningId or PostgresErrors.NotAcceptingId)
        {
            return new Answer(null, await ControlFileAsync(deployment, node, cancellation).ConfigureAwait(false));
        }

        return status is { IsInRecovery: false, Lsn: { } lsn }
            ? new Answer(new PrimaryNode(node, status.Timeline, lsn, status.SystemIdentifier), null)
            : new Answer(null, await StandbyAsync(deployment, node, status, cancellation).ConfigureAwait(false));
    }

    // The control file has the timeline of the last restart point. The timeline that a standby receives may be newer.
    private static async Task<ServerTimeline> StandbyAsync(
        DeploymentSession deployment, INode node, PostgresStatus status, CancellationToken cancellation)
    {
        PgWalReceiver? receiver = null;
        try
        {
            receiver = await deployment.Postgres.GetReceiverAsync(node, cancellation).ConfigureAwait(false);
        }
        catch (DrException)
        {
            // The status is enough.
        }

        return receiver is { Timeline: { } timeline } && timeline > status.Timeline
            ? new ServerTimeline(node.Name, timeline, receiver.LatestEndLsn ?? status.Lsn ?? default)
            : new ServerTimeline(node.Name, status.Timeline, status.Lsn ?? default);
    }

    private static async Task<ServerTimeline?> ControlFileAsync(
        DeploymentSession deployment, INode node, CancellationToken cancellation)
    {
        var platform = await NodePlatform.ReadAsync(node, cancellation).ConfigureAwait(false);
        var paths = new NodePaths(deployment.Topology, platform);
        var program = $"{paths.PostgresBinDirectory}/pg_controldata";
        var command = new ObservingCommand(program, "-D", paths.PostgresDataDirectory!)
        {
            User = deployment.Topology.Postgres!.User,

            // A new host has no data.
            AcceptedExitCodes = [0, 1],
        };
        var output = await node.RunAsync(command, cancellation).ConfigureAwait(false);
        return ControlFile.Parse(output.Lines) is { End: var (timeline, lsn) } control
            ? new ServerTimeline(node.Name, timeline, lsn) { Control = control }
            : null;
    }

    private static async Task<(int Parent, PgLsn At)?> ForkAsync(
        DeploymentSession deployment, CancellationToken cancellation)
    {
        try
        {
            return await deployment.Patroni.GetLastForkAsync(cancellation).ConfigureAwait(false);
        }
        catch (DrException)
        {
            // Patroni's history only adds to what the servers report themselves.
            return null;
        }
    }

    private sealed record Answer(PrimaryNode? Primary, ServerTimeline? Server);
}
