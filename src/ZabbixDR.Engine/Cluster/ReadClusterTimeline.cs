using ZabbixDR.Engine.Observation;

namespace ZabbixDR.Engine.Cluster;

/// <summary>
/// Reads the cluster's timeline from the primary. Without a primary, it reads the standbys, Patroni's history, and the
/// control files of servers that do not run.
/// </summary>
internal static class ReadClusterTimeline
{
    /// <summary>Asks all servers at once. The result names those that do not answer.</summary>
    public static async Task<ClusterTimeline> RunAsync(DeploymentSession deployment, CancellationToken cancellation)
    {
        if (deployment.Topology.Postgres is null)
        {
            return new ClusterTimeline { Why = "the topology has no postgres section" };
        }

        var fork = ForkAsync(deployment, cancellation);
        var state = await ReadDeployment.ForChangeAsync(deployment, StateParts.ServerRoles, cancellation)
            .ConfigureAwait(false);
        var timeline = new ClusterTimeline { LastFork = await fork.ConfigureAwait(false) };
        if (state.Writers.Count > 1)
        {
            var writers = string.Join(", ", state.Writers.Select(Describe));
            return timeline with { IsSplit = true, Why = $"more than one server accepts writes: {writers}" };
        }

        if (state.Primary is { AcceptsWrites: true, Postgres.Status: { Lsn: { } lsn } status } primary)
        {
            var node = deployment.Nodes.Get(primary.Name);
            return timeline with { Primary = new PrimaryNode(node, status.Timeline, lsn, status.SystemIdentifier) };
        }

        var servers = await Task.WhenAll(state.Servers.Select(
            server => DrException.TryAsync(() => AskAsync(deployment, server, cancellation)))).ConfigureAwait(false);
        var findings = state.Servers.Zip(servers, (server, read) => Describe(server.Name, read));
        return timeline with
        {
            Servers = [.. servers.Select(read => read.Value?.Server).OfType<ServerTimeline>()],
            Why = $"no server accepts writes; {string.Join("; ", findings)}",
        };
    }

    private static string Describe(ServerReading writer) =>
        writer.AcceptsWrites is true ? $"{writer} on timeline {writer.Postgres.Status!.Timeline}" : writer.Name;

    private static string Describe(string node, Fact<Answer> read) => read.Value?.Server is { } server
        ? $"{node} is on timeline {server.Timeline} at {server.Lsn}"
        : $"{node}: {read.Unknown?.Finding ?? "it has no readable control file"}";

    private static async Task<Answer> AskAsync(
        DeploymentSession deployment, ServerReading server, CancellationToken cancellation)
    {
        var node = deployment.Nodes.Get(server.Name);
        if (server.Postgres.Status is not { } status)
        {
            return new Answer(await ControlFileAsync(deployment, node, cancellation).ConfigureAwait(false));
        }

        var standby = await StandbyAsync(deployment, node, status, cancellation).ConfigureAwait(false);
        var (stored, _) = await DrException.TryAsync(() => ControlFileAsync(deployment, node, cancellation))
            .ConfigureAwait(false);
        return new Answer(standby with { Control = stored?.Control });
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
        var control = await StandbyDivergence.ReadControlAsync(deployment, node, cancellation).ConfigureAwait(false);
        return control is { End: var (timeline, lsn) }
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

    private sealed record Answer(ServerTimeline? Server);
}
