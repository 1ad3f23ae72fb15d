using ZabbixDR.Engine.PgBackRest;
using ZabbixDR.Engine.PgBackRest.Config;

namespace ZabbixDR.Engine.Backups;

/// <summary>The connections that a backup makes from its node to the servers on other hosts.</summary>
internal static class BackupConnections
{
    /// <summary>The servers of a node's configuration. The node is null for one that the topology lacks.</summary>
    public static Task<(ServerEntry Entry, INode? Node)[]> FindServersAsync(
        DeploymentSession deployment, INode node, ConfigurationText text, CancellationToken cancellation)
    {
        var servers = deployment.Nodes.With(NodeRole.Postgres);
        return Task.WhenAll(ServerEntry.In(text, deployment.PgBackRest.Stanza).Select(FindAsync));

        async Task<(ServerEntry, INode?)> FindAsync(ServerEntry entry) => entry.Host is { } host
            ? (entry, await HostNames.FindAsync(node, host, servers, cancellation).ConfigureAwait(false))
            : (entry, servers.FirstOrDefault(server => server.Name == node.Name));
    }

    /// <summary>
    /// The servers that a backup should leave out, because pgBackRest would wait minutes for each. A trial is less
    /// patient than a backup, so none is left out unless the primary is among the rest.
    /// </summary>
    public static async Task<IReadOnlyList<ServerConnection>> FindDeadAsync(
        DeploymentSession deployment,
        INode node,
        bool isPrimary,
        IProgress<OperationMessage>? messages,
        CancellationToken cancellation)
    {
        // pgBackRest reports a configuration that cannot be read itself.
        var (tried, _) = await DrException.TryAsync(TryAllAsync).ConfigureAwait(false);
        var dead = Array.FindAll(tried ?? [], one => one.IsBroken);
        if (isPrimary || Array.Exists(tried ?? [], one => one.IsPrimary))
        {
            return dead;
        }

        foreach (var (server, failure, _) in dead)
        {
            var text = $"pgBackRest on {node.Name} cannot reach {server.Host}, and may retry for minutes: {failure}.";
            messages?.Report(new(IsWarning: true, $"{text} {PgBackRestErrors.ConnectionRemedy(failure!)}"));
        }

        return [];

        async Task<ServerConnection[]> TryAllAsync()
        {
            var text = (await deployment.SettingsOf(node, cancellation).PgBackRestAsync().ConfigureAwait(false)).Text;
            var reader = deployment.PgBackRest.ConfigurationOn(node);
            var remote = ServerEntry.In(text, deployment.PgBackRest.Stanza).Where(entry => entry.Host is not null);
            return await Task.WhenAll(remote.Select(entry => reader.TryServerAsync(text, entry, cancellation)))
                .ConfigureAwait(false);
        }
    }
}
