using ZabbixDR.Engine.Deployment;
using ZabbixDR.Engine.Nodes;
using ZabbixDR.Engine.Nodes.Probes;
using ZabbixDR.Engine.PgBackRest.Config;
using ZabbixDR.Engine.Topology;

namespace ZabbixDR.Engine.Backups;

/// <summary>The content that the topology demands of pgbackrest.conf on each node.</summary>
internal static class PgBackRestEntries
{
    /// <summary>The options of a node, secrets included.</summary>
    /// <exception cref="DrException">
    /// <c>SectionMissing</c>, <c>PlatformUnknown</c>, and those of reading secrets.
    /// </exception>
    public static async Task<IReadOnlyList<ConfigurationEntry>> OfAsync(
        DeploymentSession deployment, INode node, CancellationToken cancellation)
    {
        var place = await PlaceAsync(deployment, node, cancellation).ConfigureAwait(false);
        var secrets = deployment.Secrets;
        return Of(deployment, place, (secret, purpose) => secrets.Read(secret, purpose, cancellation).Reveal());
    }

    /// <summary>The options of a node, with empty values for the secrets.</summary>
    /// <exception cref="DrException"><c>SectionMissing</c>, <c>PlatformUnknown</c>.</exception>
    public static async Task<IReadOnlyList<ConfigurationEntry>> WithoutSecretsAsync(
        DeploymentSession deployment, INode node, CancellationToken cancellation) =>
        Of(deployment, await PlaceAsync(deployment, node, cancellation).ConfigureAwait(false), (_, _) => "");

    private static IReadOnlyList<ConfigurationEntry> Of(
        DeploymentSession deployment, ConfigurationPlace place, Func<SecretReference, string, string> secret)
    {
        _ = deployment.Postgres;
        return ConfigurationContent.Of(deployment.Topology.PgBackRest!, deployment.Topology.Postgres!, place, secret);
    }

    private static async Task<ConfigurationPlace> PlaceAsync(
        DeploymentSession deployment, INode node, CancellationToken cancellation)
    {
        var (topology, servers) = (deployment.Topology, new List<ConfigurationPlace.Server>());
        var hasServer = node.Definition.Roles.Contains(NodeRole.Postgres);
        if (hasServer)
        {
            var directory = await DataDirectoryAsync(topology, node, cancellation).ConfigureAwait(false);
            servers.Add(new ConfigurationPlace.Server(null, null, directory));
        }

        // A repository host backs up the current primary, so it must know all servers.
        var others = RepositoryHost.IsHost(topology, node.Definition)
            ? deployment.Nodes.With(NodeRole.Postgres).Where(other => other != node)
            : [];
        foreach (var other in others)
        {
            var directory = await DataDirectoryAsync(topology, other, cancellation).ConfigureAwait(false);
            var user = deployment.PgBackRest.UserOn(other.Definition);
            servers.Add(new ConfigurationPlace.Server(other.Definition, user, directory));
        }

        return new ConfigurationPlace(
            RepositoryHost.ReachedBy(topology, node.Definition),
            [
                .. from repository in topology.PgBackRest!.Repositories
                   let host = RepositoryHost.Of(deployment, repository)
                   where host is not null && host != node && hasServer
                   let user = deployment.PgBackRest.UserOn(host.Definition)
                   select new ConfigurationPlace.HostedRepository(repository, host.Definition, user),
            ],
            servers);
    }

    // Without postgres.dataDirectory in the topology, the directory depends on the node's distribution.
    private static async Task<string> DataDirectoryAsync(
        DrTopology topology, INode node, CancellationToken cancellation)
    {
        if (topology.Postgres!.DataDirectory is { } directory)
        {
            return directory;
        }

        var platform = await NodePlatform.ReadAsync(node, cancellation).ConfigureAwait(false);
        return new NodePaths(topology, platform).PostgresDataDirectory!;
    }
}
