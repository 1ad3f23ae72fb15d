using ZabbixDR.Engine.Configuration.Layout;
using ZabbixDR.Engine.Etcd.Config;
using ZabbixDR.Engine.Observation;
using ZabbixDR.Engine.Recovery.Everything.Surviving;
using ZabbixDR.Engine.Recovery.Steps.Addresses;
using ZabbixDR.Engine.Recovery.Steps.Configuration;
using ZabbixDR.Engine.Recovery.Steps.Etcd;
using ZabbixDR.Engine.Recovery.Steps.Examination;
using ZabbixDR.Engine.Recovery.Steps.Hosts;
using ZabbixDR.Engine.Recovery.Steps.Patroni;
using ZabbixDR.Engine.Recovery.Steps.Postgres;
using ZabbixDR.Engine.Recovery.Targets;

namespace ZabbixDR.Engine.Recovery.Everything;

/// <summary>The hosts of a lost deployment, and the backup to restore.</summary>
/// <param name="Path">The backup set, and the timeline to its end.</param>
/// <param name="Loss">What is lost, in words.</param>
/// <param name="Target">The server on which the backup is restored.</param>
/// <param name="Replicas">The other servers.</param>
/// <param name="Members">The members of etcd.</param>
internal sealed record ClusterToRestore(
    RecoveryPath Path,
    string Loss,
    ServerToRecover Target,
    IReadOnlyList<ServerToRecover> Replicas,
    IReadOnlyList<MemberToRejoin> Members)
{
    public DateTimeOffset? Time { get; init; }

    /// <summary>The target that PostgreSQL gets.</summary>
    public RecoveryTarget Goal { get; init; } = RecoveryTarget.Latest;

    /// <summary>Whether the recovery may end at a damaged segment that the plan could not read.</summary>
    public bool StopsAtGap { get => field && Goal.Kind == RecoveryTargetKind.Latest; init; }

    /// <summary>Whether the user has agreed to an end before the last commit.</summary>
    public bool MayMissCommits { get; init; }

    public bool AcceptsDamage { get; init; }

    public bool LeavesZabbixStopped { get; init; }

    public bool MayUpgradeSchema { get; init; }

    /// <summary>What the user has chosen for the recovered data.</summary>
    public CutoverNotes Chosen { get; init; } = new(HoldAlerts: false, SuspendRetention: false);

    /// <summary>Whether the target's old data is of the same database, and has values from after the goal.</summary>
    public bool HasLaterValues => Chosen.GoesBack && OldData.Contains(Target)
        && Found.GetValueOrDefault(Target.Node.Name)?.Control?.SystemIdentifier == Path.Set.SystemIdentifier;

    public IReadOnlyList<DrObservation> Notices { get; init; } = [];

    /// <summary>All services to rebuild.</summary>
    public IReadOnlyList<(INode Node, string Unit)> Units { get; init; } = [];

    /// <summary>The Zabbix servers.</summary>
    public IReadOnlyList<(INode Node, string Unit)> Zabbix { get; init; } = [];

    /// <summary>The users of the new etcd cluster; null if it has no authentication.</summary>
    public EtcdUsersToCreate? Users { get; init; }

    /// <summary>The servers whose data directory has content, which must be moved aside.</summary>
    public IReadOnlyList<ServerToRecover> OldData { get; init; } = [];

    /// <summary>What the servers have in their data directories and on their WAL volumes, by node.</summary>
    public IReadOnlyDictionary<string, SurvivingData> Found { get; init; } = new Dictionary<string, SurvivingData>();

    public SurvivingWal? OwnWal { get; init; }

    /// <summary>The last checkpoint of the target's own data, if that is used; null to restore a backup.</summary>
    public PgLsn? StartsAt { get; init; }

    /// <summary>The time of the archive whose files the first run has put into the data directory; else null.</summary>
    public DateTimeOffset? DataFilesAt { get; init; }

    /// <summary>The other services of the old hosts, such as the pooler.</summary>
    public IReadOnlyList<(INode Node, IReadOnlyList<string> Units)> Services { get; init; } = [];

    public IReadOnlyList<CronPause> Crons { get; init; } = [];

    /// <summary>For each node, the repositories that have more sets than its restored retention allows.</summary>
    public ILookup<string, int> Outgrown { get; init; } = Array.Empty<int>().ToLookup(_ => "");

    /// <summary>
    /// The firewalls and the kernel settings. The first run has applied the latter with the systems' other settings.
    /// This one repeats that, so that its waits can name a failure.
    /// </summary>
    public IReadOnlyList<(INode Node, IReadOnlyList<SystemSetting> Settings)> SystemSettings { get; init; } = [];

    public IReadOnlyList<(INode Node, IReadOnlyList<LayoutEntry> Layout)> Layouts { get; init; } = [];

    /// <summary>The addresses that have changed since the archive of the target.</summary>
    public HostMove Move { get; init; } = HostMove.None;

    /// <summary>The newest snapshot of etcd; null if this machine has none.</summary>
    public LastSnapshot? Snapshot { get; init; }

    /// <summary>Patroni's dynamic configuration; null if none is newer than that in the backup set.</summary>
    public ConfigurationToKeep? Settings => Snapshot?.CreatedAt >= Path.Set.StartedAt ? Snapshot.Settings : null;

    /// <summary>Reads what the rebuild needs to know beyond the state, in which nothing works.</summary>
    /// <exception cref="DrException">Those of <see cref="ClusterRestorePlan"/>.</exception>
    public static async Task<ClusterToRestore> ReadAsync(
        DeploymentSession deployment,
        DeploymentState state,
        (IReadOnlyList<NewHost> Hosts, ArchivesToRestore? Archives) targets,
        ClusterRestoreRequest request,
        string run,
        CancellationToken cancellation)
    {
        var (hosts, archives) = targets;
        var servers = await Task.WhenAll(deployment.Nodes.With(NodeRole.Postgres).Select(node =>
            ServerToRecover.ReadPathsAsync(deployment, node, state.Server(node.Name).Postgres, run, cancellation)))
            .ConfigureAwait(false);
        var target = servers.First(server => request.Node is null || server.Node.Name == request.Node);
        var layout = RebuildLayout.Of(deployment.Topology);
        var search = request.Search(target.Node.Name) with { IgnoresUnknownDatabase = layout.HasInstanceFiles };
        var found = (await Task.WhenAll(servers.Select(InspectAsync)).ConfigureAwait(false))
            .ToDictionary(one => one.Node, one => one.Data);

        // Whoever names a time or a set asks for a backup.
        var own = layout.IsOnlyServer && request is { Time: null, Immediate: false, Set: null }
            ? found[target.Node.Name]
            : null;
        var (path, loss, isUsed) = await RebuildPath.FindAsync(deployment, search, own, cancellation)
            .ConfigureAwait(false);
        if (isUsed && !request.AcceptDamage)
        {
            own!.RequireLogged(target.Node, (request with { AcceptDamage = true }).Command());
        }

        var filesAt = layout.HasInstanceFiles && !isUsed ? FindDataFiles(archives, target) : null;
        var hasData = isUsed ? [] : await Task.WhenAll(servers.Select(server => found[server.Node.Name]
            .RequireRoomAsync(server, RecoverySpace.Of(path.Set), filesAt is not null, cancellation)))
            .ConfigureAwait(false);
        var wal = search.Target.Kind != RecoveryTargetKind.Latest || path.Gap is not null ? null : (
            from server in servers
            let folder = found[server.Node.Name].FindWal(path, layout.IsOnlyServer)
            where folder is not null
            select new SurvivingWal(server, folder)).FirstOrDefault();
        loss = (isUsed, wal) switch
        {
            (true, _) => $"nothing that is in the WAL of {target.DataDirectory}, which has survived",
            (_, not null) => $"{loss}, unless it can still be read in {SafeText.Of(wal.Folder)}: that WAL is replayed",
            _ => loss + found[target.Node.Name].MountAdvice,
        };
        var members = await Task.WhenAll(hosts.Where(host => host.Node.Definition.Roles.Contains(NodeRole.Etcd))
            .Select(host => ReadMemberAsync(host, run, cancellation))).ConfigureAwait(false);
        var facts = new ClusterToRestore(path, loss, target, [.. servers.Where(server => server != target)], members)
        {
            OldData = [.. servers.Zip(hasData).Where(server => server.Second).Select(server => server.First)],
            DataFilesAt = filesAt,
            Found = found,
            OwnWal = wal,
            StartsAt = isUsed ? own!.Control!.Checkpoint : null,
            Units = [.. hosts.SelectMany(host => host.Units, (host, unit) => (host.Node, unit))],
            Zabbix =
            [
                .. hosts.Where(host => host.Node.Definition.Roles.Contains(NodeRole.ZabbixServer))
                    .Select(host => (host.Node, host.Paths.ZabbixServerUnit)),
            ],
            Services = [.. hosts.Select(host => (host.Node, CronPause.Without(host.Cron, host.Services)))],
            Crons = [.. hosts.Select(host => host.Cron).OfType<CronPause>()],
            Outgrown = await RestoredRetention.FindOutgrownAsync(deployment, cancellation).ConfigureAwait(false),
            SystemSettings = [.. hosts.Select(host => (host.Node, SettingsOf(host)))],
            Layouts = [.. hosts.Select(host => (host.Node, host.Layout.Expected))],
            Move = hosts.First(host => host.Node.Name == target.Node.Name).Move,
            Time = request.Time,
            Goal = path.Gap is null ? search.Target : RecoveryTarget.Latest,
            MayMissCommits = request.StopAtWalGap,
            AcceptsDamage = request.AcceptDamage,
            LeavesZabbixStopped = request.LeaveZabbixStopped,
            MayUpgradeSchema = request.UpgradeSchema || request.LeaveZabbixStopped,
            Chosen = request.ToNotes(goesBack: search.Target.Kind != RecoveryTargetKind.Latest || path.Gap is not null),
            Notices = [.. RebuildNotices.OfSchema(hosts.Select(host => host.Zabbix), request.LeaveZabbixStopped)],

            // Another repository may have the segment whole. The run's error tells.
            StopsAtGap = request.StopAtWalGap
                && (request.Repository is not null || deployment.Topology.PgBackRest!.Repositories.Count() == 1),
        };
        return await layout.CompleteAsync(deployment, facts, request, cancellation).ConfigureAwait(false);

        async Task<(string Node, SurvivingData Data)> InspectAsync(ServerToRecover server) => (
            server.Node.Name,
            await SurvivingData.ReadAsync(
                deployment, hosts.First(host => host.Node.Name == server.Node.Name), cancellation, server.DataDirectory)
                .ConfigureAwait(false));
    }

    private static DateTimeOffset? FindDataFiles(ArchivesToRestore? archives, ServerToRecover server) =>
        archives?.Nodes[server.Node.Name] is { } old
        && old.Files.Entries.Any(entry => entry.Path == $"{server.DataDirectory}/{AutoConf.FileName}")
            ? archives.Manifests[old.Archive].CreatedAt
            : null;

    private static IReadOnlyList<SystemSetting> SettingsOf(NewHost host) =>
    [
        .. SystemSetting.Of(host.ArchivedFiles, host.Services)
            .Where(setting => setting.Kind is SystemSettingKind.Firewall or SystemSettingKind.KernelSettings),
    ];

    private static async Task<MemberToRejoin> ReadMemberAsync(NewHost host, string run, CancellationToken cancellation)
    {
        var (node, unit) = (host.Node, host.Paths.EtcdUnit);
        var config = await EtcdMemberConfig.ReadAsync(node, unit, cancellation).ConfigureAwait(false);
        return new MemberToRejoin(node, unit, config, run);
    }
}
