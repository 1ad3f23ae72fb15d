using ZabbixDR.Engine.Nodes.Streams;
using ZabbixDR.Engine.Observation.Storage;
using ZabbixDR.Engine.PgBackRest;
using ZabbixDR.Engine.PgBackRest.Repository;
using ZabbixDR.Engine.PgBackRest.Wal;

namespace ZabbixDR.Engine.Observation;

/// <summary>
/// Reads why a part does not work: whether its host is new, whether it is cut off, whether it waits for the archive or
/// lacks its mount, and whether the archive has a foreign timeline. It asks only hosts that have answered.
/// </summary>
internal static class ReadCauses
{
    public static async Task<DeploymentState> RunAsync(
        DeploymentSession deployment, DeploymentState state, TimeSpan timeLimit, CancellationToken cancellation)
    {
        using var deadline = new Deadline(timeLimit, cancellation);
        using var longer = new Deadline(deployment.Limits().Longer, cancellation);
        var routes = Routes(state).Where(route => state.Node(route.From).State == NodeState.Reachable);
        var nodes = Task.WhenAll(state.Nodes.Select(node => WithDisksAsync(deployment, state, node, deadline)));
        var cutOff = Task.WhenAll(routes.Select(route => FindCutOffAsync(deployment, route, longer)));
        var archives = SuspectsTimeline(state)
            ? deadline.AskAsync(null, "Listing the WAL archive", stop => ListAsync(deployment, state, stop))
            : Task.FromResult<Fact<IReadOnlyList<RepositoryContent>>>(default);
        var waiting = Task.WhenAll(state.Servers.Select(one => FindWaitingAsync(deployment, state, one, deadline)));
        var unmounted = Task.WhenAll(state.Nodes.Select(one => FindUnmountedAsync(deployment, state, one, deadline)));
        var storage = ReadStorageAsync(deployment, state, deadline);
        var servers = Task.WhenAll(state.Servers.Select(one => WithProcessesAsync(deployment, state, one, longer)));
        await Task.WhenAll(nodes, cutOff, archives, waiting, unmounted, storage, servers).ConfigureAwait(false);
        return new DeploymentState(state.Readings with
        {
            Nodes = await nodes.ConfigureAwait(false),
            Servers = await servers.ConfigureAwait(false),
            CutOff = [.. (await cutOff.ConfigureAwait(false)).OfType<string>()],
            Archives = await archives.ConfigureAwait(false),
            Storage = await storage.ConfigureAwait(false),
            WaitForArchive = [.. (await waiting.ConfigureAwait(false)).OfType<string>()],
            Unmounted = [.. (await unmounted.ConfigureAwait(false)).SelectMany(node => node)],
        });
    }

    // A single server has no Patroni to tell that it runs at another socket than the topology's.
    private static async Task<ServerReading> WithProcessesAsync(
        DeploymentSession deployment, DeploymentState state, ServerReading server, Deadline deadline)
    {
        if (state.Topology.Layout().HasPatroni || state.Topology.Postgres?.MonitorUser is not null
            || server.Postgres is not { Unknown: null, IsStopped: true }
            || state.Node(server.Name).Service(NodeRole.Postgres) is not { ActiveState: "active" })
        {
            return server;
        }

        var node = deployment.Nodes.Get(server.Name);
        var (read, _) = await deadline.AskAsync(node.Name, "Listing processes", async stop =>
        {
            var paths = await deployment.SettingsOf(node, stop).PathsAsync().ConfigureAwait(false);
            return await ServerState.ReadAsync(deployment.Postgres, node, paths.PostgresDataDirectory!, stop)
                .ConfigureAwait(false);
        }).ConfigureAwait(false);
        return read?.Unknown is { } hidden ? server with { Facts = new(null, hidden) } : server;
    }

    private static Task<Fact<HostStorage>> ReadStorageAsync(
        DeploymentSession deployment, DeploymentState state, Deadline deadline) =>
        state.Servers is [{ Instance.Value: not null, Name: var name }] && state.Node(name).State == NodeState.Reachable
            ? deadline.AskAsync(
                name, "Listing disks", stop => HostStorage.ReadAsync(state, deployment.Nodes.Get(name), [], stop))
            : Task.FromResult<Fact<HostStorage>>(default);

    private static async Task<NodeReading> WithDisksAsync(
        DeploymentSession deployment, DeploymentState state, NodeReading node, Deadline deadline)
    {
        return node with { Services = await Task.WhenAll(node.Services.Select(ReadAsync)).ConfigureAwait(false) };

        async Task<ServiceReading> ReadAsync(ServiceReading service)
        {
            if (!IsSilent(state, node.Name, service.Role) || state.Topology.Postgres?.MonitorUser is not null)
            {
                return service;
            }

            var host = deployment.Nodes.Get(node.Name);
            var read = await deadline
                .AskAsync(node.Name, "Looking for data", stop => service.WithDiskAsync(state.Topology, host, stop))
                .ConfigureAwait(false);
            return read.Value ?? service;
        }
    }

    private static async Task<string?> FindWaitingAsync(
        DeploymentSession deployment, DeploymentState state, ServerReading server, Deadline deadline)
    {
        if (state.Topology.PgBackRest is not { Stanza: var stanza }
            || state.Node(server.Name).State != NodeState.Reachable || server == state.Primary
            || state.IsFollowing(server))
        {
            return null;
        }

        var node = deployment.Nodes.Get(server.Name);
        var calls = await deadline
            .AskAsync(node.Name, "Listing processes", stop => ArchiveCalls.FindLateAsync(node, stanza, stop))
            .ConfigureAwait(false);
        return calls.Value?.ContainsKey(ArchiveCalls.Get) is true ? server.Name : null;
    }

    private static async Task<List<(string, RepositorySettings)>> FindUnmountedAsync(
        DeploymentSession deployment, DeploymentState state, NodeReading reading, Deadline deadline)
    {
        var (node, missing) = (deployment.Nodes.Get(reading.Name), new List<(string, RepositorySettings)>());
        var repositories = RepositoryHost.ReachedBy(deployment.Topology, reading.Node);
        foreach (var one in repositories.Where(one => one.Mount is not null && reading.State == NodeState.Reachable))
        {
            var directory = RepositoryGuard.DirectoryOf(one);
            var mounts = await deadline
                .AskAsync(node.Name, "Listing mounts", stop => RepositoryGuard.FindAboveAsync(node, directory, stop))
                .ConfigureAwait(false);
            if (mounts.Value is [var top, ..] && top.Directory != directory)
            {
                missing.Add((node.Name, one));
            }
        }

        var unread = RepositoryRules.Unread(state).Select(one => one.Number).ToList();
        foreach (var one in repositories.Where(one => unread.Contains(one.Number)
            && reading.State == NodeState.Reachable))
        {
            var read = await deadline.AskAsync(node.Name, "Reading fstab", async stop => one with
            {
                Mount = await RepositoryGuard.FindMissingMountAsync(node, one, stop).ConfigureAwait(false),
            }).ConfigureAwait(false);
            if (read.Value is { Mount: not null } unmounted)
            {
                missing.Add((node.Name, unmounted));
            }
        }

        return missing;
    }

    // A package may have started etcd on a new host, as a cluster of its own.
    private static bool IsSilent(DeploymentState state, string node, NodeRole role) => role switch
    {
        NodeRole.Postgres => state.Servers.Any(one => one.Name == node && one.Patroni.Status is null),
        NodeRole.Etcd => state.Readings.Etcd.Any(one => one.Name == node && one.Keys.Value?.SystemIdentifier is null),
        _ => false,
    };

    private static IEnumerable<(string From, string Host, int Port)> Routes(DeploymentState state)
    {
        if (state.Primary is { } primary)
        {
            foreach (var standby in state.Servers.Where(one => one != primary && !state.IsFollowing(one)))
            {
                yield return (standby.Name, primary.Node.Address, state.Topology.Postgres!.Port);
            }
        }

        var voters = state.Etcd.Members?.Where(member => state.Etcd.Healthy.Contains(member.Node)) ?? [];
        if (voters.SelectMany(member => member.PeerUrls).FirstOrDefault(url => url.IsAbsoluteUri) is { } peer)
        {
            foreach (var member in state.Etcd.LeftOut)
            {
                yield return (member.Name, peer.IdnHost, peer.Port);
            }
        }
    }

    private static async Task<string?> FindCutOffAsync(
        DeploymentSession deployment, (string From, string Host, int Port) route, Deadline deadline)
    {
        var (from, host, port) = route;

        // A route that is cut always takes the whole limit.
        var (node, limit) = (deployment.Nodes.Get(from), deployment.Limits().Handshake);
        var (why, _) = await deadline
            .AskAsync(from, $"Connecting to {host}", stop => SocketRelay.WhyClosedAsync(node, host, port, limit, stop))
            .ConfigureAwait(false);
        return why is [_, ..] ? from : null;
    }

    // The listing grows with the archive, so it is not part of every look.
    private static bool SuspectsTimeline(DeploymentState state)
    {
        if (state.Backups.Value is null)
        {
            return false;
        }

        if (state.Primary is not { Facts.Value: not null })
        {
            return state.Servers.Any(state.DoesNotStart);
        }

        return state.Servers.Any(one => one != state.Primary && state.Node(one.Name).IsOn && !state.IsFollowing(one))
            || NewerTimeline.IsLastArchived(state);
    }

    private static async Task<IReadOnlyList<RepositoryContent>> ListAsync(
        DeploymentSession deployment, DeploymentState state, CancellationToken cancellation)
    {
        var server = state.Primary ?? state.Servers.First(state.DoesNotStart);
        var (node, content) = (deployment.Nodes.Get(server.Name), state.Backups.Value!);
        var limit = PgBackRestClient.DefaultTimeLimit;
        var listing = content.Repositories
            .Select(key => deployment.PgBackRest.ListAsync(node, key, content, limit, cancellation));
        return await Task.WhenAll(listing).ConfigureAwait(false);
    }
}
