using ZabbixDR.Engine.Configuration.Layout;
using ZabbixDR.Engine.Observation;
using ZabbixDR.Engine.Observation.Drift;
using ZabbixDR.Engine.Recovery.Steps.Configuration;

namespace ZabbixDR.Engine.Recovery.Steps.Hosts;

/// <summary>Adds to a state what the archives say of the nodes that get their files from them.</summary>
internal static class ArchivedSettings
{
    /// <summary>The settings as they are in the archives, beside those of the hosts that run.</summary>
    /// <param name="state">The state. If it has a primary, the passwords are compared with its roles.</param>
    /// <param name="archives">The archived nodes.</param>
    /// <param name="running">The hosts whose settings are in use.</param>
    public static async Task<DeploymentState> AddAsync(
        DeploymentSession deployment,
        DeploymentState state,
        IEnumerable<ArchivedNode> archives,
        IEnumerable<INode> running,
        CancellationToken cancellation)
    {
        var hosts = Task.WhenAll(
            running.Select(node => ReadNodeSettings.WithCredentialsAsync(deployment, node, cancellation)));
        var archived = Task.WhenAll(archives.Select(node => ReadAsync(deployment, node, cancellation)));
        await Task.WhenAll(hosts, archived).ConfigureAwait(false);
        var all = state.Descriptions with
        {
            Hosts = await hosts.ConfigureAwait(false),
            Archived = await archived.ConfigureAwait(false),
        };
        var differences = state.With(all).Drift.Differences;
        if (differences.FirstOrDefault(one => one.Sides == Sides.ClusterAndArchive) is { } first)
        {
            var archive = archives.First(node => node.Files.Name == first.Node).Archive;
            var others = all.Hosts.Select(host => host.Name).Except(all.Archived.Select(node => node.Name));
            var earlier = await ReadAsync(deployment, archive, others, cancellation).ConfigureAwait(false);
            all = all with { HostsInArchive = earlier };
        }

        if (!state.WasRead(StateParts.ServerRoles)
            || state.Primary is not { AcceptsWrites: true, IsEmpty: false } primary)
        {
            return state.With(all);
        }

        var hashes = await RoleHashes
            .ReadAsync(deployment.Postgres, deployment.Nodes.Get(primary.Name), cancellation)
            .ConfigureAwait(false);
        return state.With(all with { RoleHashes = hashes });
    }

    /// <summary>
    /// A host may have newer files than its archive: it has lost only its data, or the operator has corrected them. A
    /// rebuild must not bring the old values back. So it keeps the files that remove a difference and add none.
    /// </summary>
    /// <returns>The state with the hosts' future settings, and the archives with the files to keep.</returns>
    public static async Task<(DeploymentState State, ArchivesToRestore Archives)> KeepCorrectionsAsync(
        DeploymentSession deployment, DeploymentState state, ArchivesToRestore archives, CancellationToken cancellation)
    {
        var nodes = archives.Nodes.ToDictionary();
        var stale = state.Drift.Differences.Where(one => one is { IsOfArchive: true, Files.Count: > 0 })
            .DistinctBy(one => (one.Node, one.Files[0]));
        foreach (var (name, files) in stale.Select(one => (one.Node!, one.Files)))
        {
            var node = deployment.Nodes.Get(name);
            var places = files.Select(new PathTree(nodes[name].Files.Entries).Resolve);
            var found = await Task.WhenAll(places.Select(path => NodeFiles.StatAsync(node, path, cancellation)))
                .ConfigureAwait(false);
            var present = files.Where((_, index) => found[index] is not null).ToList();
            if (present.Count == 0)
            {
                continue;
            }

            var kept = nodes[name] with { Kept = [.. nodes[name].Kept.Union(present)] };
            var settings = await ReadAsync(deployment, kept, cancellation).ConfigureAwait(false);
            if (WithCorrection(state, settings) is { } corrected)
            {
                (state, nodes[name]) = (corrected, kept);
            }
        }

        return (state, archives with { Nodes = nodes });
    }

    /// <summary>The state with other settings for an archived node; null unless they are a correction.</summary>
    internal static DeploymentState? WithCorrection(DeploymentState state, NodeSettings settings)
    {
        var (all, name) = (state.Descriptions, settings.Name);
        var old = all.Archived.First(node => node.Name == name);
        var corrected =
            state.With(all with { Archived = [.. all.Archived.Select(one => one == old ? settings : one)] });

        // The file of a package has no password, and a damaged one has nothing. Neither has a difference then.
        var isWhole = settings.Unread.Count <= old.Unread.Count && settings.Certificates.Count >= old.Certificates.Count
            && !Subjects(old).Except(Subjects(settings)).Any();
        return isWhole && Of(corrected).IsProperSubsetOf(Of(state)) ? corrected : null;

        static IEnumerable<(Agreement, string)> Subjects(NodeSettings node) =>
            from setting in node.Settings
            where setting is { Subject: Agreement.Logins or Agreement.Paths or Agreement.Addresses, Value: not null }
            from file in setting.Files.Take(1)
            select (setting.Subject, file);

        // What the running cluster confirms is right, also where the topology is as old as the archive.
        HashSet<(Sides, string)> Of(DeploymentState one) =>
        [
            .. one.Drift.Differences.Where(found => found.Node == name && found.IsOfArchive)
                .Where(found => found.Sides == Sides.ClusterAndArchive || !one.Drift.Differences.Any(
                    other => other.Sides == Sides.TopologyAndCluster && other.Name == found.Name))
                .Select(found => (found.Sides, found.Name)),
        ];
    }

    private static async Task<NodeSettings[]> ReadAsync(
        DeploymentSession deployment, ArchiveToRestore archive, IEnumerable<string> names, CancellationToken stop)
    {
        var manifest = await deployment.Configuration.ReadManifestAsync(archive.Path, stop).ConfigureAwait(false);
        var nodes = manifest.Nodes.Where(node => node is { Read: true, IsGuessed: false } && names.Contains(node.Name));
        return await Task.WhenAll(nodes.Select(node => ReadAsync(deployment, new(archive, node), stop)))
            .ConfigureAwait(false);
    }

    private static async Task<NodeSettings> ReadAsync(
        DeploymentSession deployment, ArchivedNode archived, CancellationToken cancellation)
    {
        var node = deployment.Nodes.Get(archived.Files.Name);
        var files = new RestoredFiles(deployment.Configuration, archived, node);
        var settings = await ReadNodeSettings
            .RunAsync(deployment.Topology, node, files, deployment.Secrets, cancellation)
            .ConfigureAwait(false);
        return settings with { Archive = archived.Archive.Path, Kept = [.. archived.Kept.Except(archived.Own)] };
    }
}
