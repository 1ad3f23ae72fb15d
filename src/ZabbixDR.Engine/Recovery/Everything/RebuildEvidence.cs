using ZabbixDR.Engine.Configuration.References;
using ZabbixDR.Engine.Configuration.Store;
using ZabbixDR.Engine.Etcd.Config;
using ZabbixDR.Engine.Observation;
using ZabbixDR.Engine.Recovery.Steps.Configuration;
using ZabbixDR.Engine.Recovery.Steps.Hosts;
using ZabbixDR.Engine.Recovery.Targets;

namespace ZabbixDR.Engine.Recovery.Everything;

/// <summary>
/// Shows, while the old hosts are still there, that a rebuild accepts the archives, and that these have each link,
/// folder and file that the services use and nothing else brings back.
/// </summary>
/// <param name="Archives">The paths of the archives.</param>
/// <param name="Gaps">For each node, what has changed since its archive.</param>
internal sealed record RebuildEvidence(IReadOnlyList<string> Archives, IReadOnlyList<ArchiveGaps> Gaps)
{
    /// <summary>For each node, the files that Zabbix needs and its archive lacks; empty if nobody has asked.</summary>
    public IReadOnlyList<NeededGaps> Needed { get; init; } = [];

    /// <summary>Tries the archives of all nodes, and looks in them for the files that Zabbix needs.</summary>
    /// <exception cref="DrException">Those of <see cref="TryAsync"/>.</exception>
    public static async Task<RebuildEvidence> TryWithNeedsAsync(
        DeploymentSession deployment, CancellationToken cancellation)
    {
        var trying = TryAsync(deployment, deployment.Nodes.All, cancellation);
        var reading = DatabaseCommands.ReadAsync(deployment.Configuration, cancellation);
        await Task.WhenAll(trying, reading).ConfigureAwait(false);
        var (evidence, commands) = (await trying.ConfigureAwait(false), await reading.ConfigureAwait(false));
        var needed = await Task.WhenAll(evidence.Gaps.Select(gaps => gaps.FindNeeded!(commands.Lines, cancellation)))
            .ConfigureAwait(false);
        return evidence with { Needed = [.. needed, new NeededGaps("", [], []) { Failure = commands.Failure }] };
    }

    /// <summary>Tries the archives of all nodes, and finds the backup that Restore-DrCluster would restore.</summary>
    /// <exception cref="DrException">Those of <see cref="TryAsync"/> and of the search for a backup.</exception>
    public static async Task<RecoveryPath> TryAllAsync(DeploymentSession deployment, CancellationToken cancellation)
    {
        await TryAsync(deployment, deployment.Nodes.All, cancellation).ConfigureAwait(false);
        var search = new RecoverySearch(RecoveryTarget.Latest);
        return (await FindRecoveryPath.RunAsync(deployment, search, isArchiving: true, cancellation)
            .ConfigureAwait(false)).Path;
    }

    /// <summary>Chooses and reads the archives as Restore-DrSite and Restore-DrCluster do. Changes nothing.</summary>
    /// <param name="lost">The nodes that are assumed to be lost. With all of them, etcd is founded again.</param>
    /// <exception cref="DrException">
    /// Those of <see cref="ArchivesToRestore"/>, <see cref="EtcdMemberConfig"/> and <see cref="ClusterRestorePlan"/>.
    /// </exception>
    public static async Task<RebuildEvidence> TryAsync(
        DeploymentSession deployment, IReadOnlyList<INode> lost, CancellationToken cancellation)
    {
        var chosen = await deployment.Configuration.FindNewestAsync(lost, cancellation).ConfigureAwait(false);
        var archives = await ArchivesToRestore.CheckAsync(deployment, ArchiveOfNodes.ByNode(chosen), cancellation)
            .ConfigureAwait(false);
        await Task.WhenAll(lost.Intersect(deployment.Nodes.With(NodeRole.Etcd)).Select(ReadMemberAsync))
            .ConfigureAwait(false);
        if (lost.Count == deployment.Nodes.All.Count && deployment.Topology.Etcd is { } etcd)
        {
            EtcdUsersToCreate.RequireRoot(etcd);
        }

        await RequireAgreementsAsync(deployment, archives, cancellation).ConfigureAwait(false);
        var gaps = await Task.WhenAll(lost.Select(FindGapsAsync)).ConfigureAwait(false);
        return Array.Exists(gaps, one => one.Missing.Count > 0)
            ? throw ConfigurationArchiveLacksPaths(gaps)
            : new RebuildEvidence([.. chosen.Select(archive => archive.Path)], gaps);

        Task<ArchiveGaps> FindGapsAsync(INode node) => SharedReads.ReadAsync(
            (typeof(ArchiveGaps), node.Name),
            stop => ArchiveGaps.FindAsync(node, deployment.Topology, archives.Nodes[node.Name].Files, stop),
            cancellation);

        async Task ReadMemberAsync(INode node)
        {
            var paths = await deployment.SettingsOf(node, cancellation).PathsAsync().ConfigureAwait(false);
            var files = new RestoredFiles(deployment.Configuration, archives.Nodes[node.Name], node);
            await HostToRebuild.FindMemberAsync(files, new NewHost(node, paths, []), run: "", cancellation)
                .ConfigureAwait(false);
        }
    }

    /// <error>The services use links, folders or files that the configuration archive does not contain.</error>
    private static DrException ConfigurationArchiveLacksPaths(ArchiveGaps[] gaps) => DrException.Of(
        DrErrorKind.Precondition,
        gaps.First(one => one.Missing.Count > 0).Node,
        "Comparing the archive with the paths that the services use",
        string.Join(
            "; ",
            gaps.Where(one => one.Missing.Count > 0)
                .Select(one => $"a rebuilt {one.Node} would lack {NameList.Of(one.Missing, 8)}")
                .Concat(gaps.SelectMany(one => one.FirstChanges))),
        "Run Backup-DrConfiguration.");

    // Each host still runs, so its own files show what has changed since the archive.
    private static async Task RequireAgreementsAsync(
        DeploymentSession deployment, ArchivesToRestore archives, CancellationToken cancellation)
    {
        var state = new DeploymentState(new Readings(deployment.Topology, Clock.Now) { Parts = StateParts.None });
        var hosts = archives.Nodes.Keys.Select(deployment.Nodes.Get).ToList();
        state = await ArchivedSettings.AddAsync(deployment, state, archives.Nodes.Values, hosts, cancellation)
            .ConfigureAwait(false);
        state.Drift.Require(RebuildAgreements.Joining);
        if (hosts.Count == deployment.Nodes.All.Count)
        {
            state.Drift.Require(RebuildAgreements.AllFiles);
        }
    }
}
