using ZabbixDR.Engine.PgBackRest.Config;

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

        var place = new ConfigurationPlace(
            RepositoryHost.ReachedBy(topology, node.Definition),
            [
                .. from repository in topology.PgBackRest!.Repositories
                   let host = RepositoryHost.Of(deployment, repository)
                   where host is not null && host != node && hasServer
                   let user = deployment.PgBackRest.UserOn(host.Definition)
                   select new ConfigurationPlace.HostedRepository(repository, host.Definition, user),
            ],
            servers);
        var own = place.Hosted.Count == 0 && !others.Any() ? null : await DrException
            .UnlessAbsentAsync(deployment.SettingsOf(node, cancellation).PgBackRestAsync).ConfigureAwait(false);
        return own is null ? place : await AsKnownAsync(deployment, node, place, own.Text, cancellation)
            .ConfigureAwait(false);
    }

    // A certificate or a known_hosts line has one name of a host, and a server's other options have its number. So the
    // names and numbers of the file stay, where they mean the right machines.
    private static async Task<ConfigurationPlace> AsKnownAsync(
        DeploymentSession deployment,
        INode node,
        ConfigurationPlace place,
        ConfigurationText text,
        CancellationToken cancellation)
    {
        var known = await BackupConnections.FindServersAsync(deployment, node, text, cancellation)
            .ConfigureAwait(false);
        var isHost = RepositoryHost.IsHost(deployment.Topology, node.Definition);
        return place with
        {
            Hosted = await Task.WhenAll(place.Hosted.Select(OfHostAsync)).ConfigureAwait(false),
            Servers = isHost ? Numbered(place.Servers, EntryOf) : place.Servers,
        };

        ServerEntry? EntryOf(ConfigurationPlace.Server server) =>
            Array.Find(known, one => one.Node?.Name == (server.Host?.Name ?? node.Name)).Entry;

        async Task<ConfigurationPlace.HostedRepository> OfHostAsync(ConfigurationPlace.HostedRepository hosted)
        {
            var (stanza, option) = (deployment.PgBackRest.Stanza, $"repo{hosted.Repository.Number}-host");
            var name = text.InEffect(stanza, null, option);
            var meant = name is null ? null : await HostNames
                .FindAsync(node, name, [deployment.Nodes.Get(hosted.Host.Name)], cancellation).ConfigureAwait(false);
            var type = text.InEffect(stanza, null, $"{option}-type");
            return hosted with { KnownAs = meant is null ? null : name, UsesTls = type == "tls" };
        }
    }

    /// <summary>A new server takes the first free number. There must be a pg1, and a local server is it.</summary>
    internal static List<ConfigurationPlace.Server> Numbered(
        IReadOnlyList<ConfigurationPlace.Server> servers, Func<ConfigurationPlace.Server, ServerEntry?> entryOf)
    {
        var taken = servers.Select(server => entryOf(server)?.Number ?? 0);
        var free = new Queue<int>(Enumerable.Range(1, servers.Count).Except(taken));
        var numbered = servers.Select(server => server with
        {
            KnownAs = entryOf(server)?.Host,
            Number = entryOf(server)?.Number ?? free.Dequeue(),
        }).OrderBy(server => (server.Host is not null, server.Number)).ToList();
        return numbered is [{ Number: 1 }, ..] ? numbered : numbered.ConvertAll(one => one with { Number = null });
    }

    // Without postgres.dataDirectory in the topology, the directory depends on the node's distribution.
    private static async Task<string> DataDirectoryAsync(
        DrTopology topology, INode node, CancellationToken cancellation)
    {
        if (topology.Postgres!.DataDirectory is { } directory)
        {
            return directory;
        }

        var paths = await new SettingsReader(topology, node, cancellation).PathsAsync().ConfigureAwait(false);
        return paths.PostgresDataDirectory!;
    }
}
