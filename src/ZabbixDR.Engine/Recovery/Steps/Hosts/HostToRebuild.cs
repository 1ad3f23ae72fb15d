using ZabbixDR.Engine.Cluster;
using ZabbixDR.Engine.Configuration.Archive;
using ZabbixDR.Engine.Configuration.Compare;
using ZabbixDR.Engine.Configuration.Layout;
using ZabbixDR.Engine.Configuration.Paths;
using ZabbixDR.Engine.Configuration.Services;
using ZabbixDR.Engine.Etcd.Config;
using ZabbixDR.Engine.Observation;
using ZabbixDR.Engine.Recovery.Steps.Addresses;
using ZabbixDR.Engine.Recovery.Steps.Configuration;
using ZabbixDR.Engine.Recovery.Steps.Etcd;
using ZabbixDR.Engine.Recovery.Steps.Postgres;
using ZabbixDR.Engine.Recovery.Steps.Zabbix;
using ZabbixDR.Engine.Runs.Waits;

namespace ZabbixDR.Engine.Recovery.Steps.Hosts;

/// <summary>A host to rebuild, with the parts that are lost there. What works is left alone.</summary>
internal sealed record HostToRebuild(INode Node)
{
    // With other accounts, keys or addresses on the new host, these settings could lock everybody out.
    private const string SshServer = "/etc/ssh/sshd_config";

    /// <summary>The configuration files that differ from the archive; null if none does.</summary>
    public NodeToRestore? Files { get; init; }

    /// <summary>Its member of etcd; null if it has none, or if it works.</summary>
    public MemberToRejoin? Member { get; init; }

    /// <summary>Its PostgreSQL server; null if it has none, or if it works.</summary>
    public ServerToRecover? Server { get; init; }

    /// <summary>Whether that server's data directory has content, which must be moved aside.</summary>
    public bool HasOldData { get; init; }

    /// <summary>The unit of its Zabbix server; null if it has none, or if it works.</summary>
    public string? ZabbixUnit { get; init; }

    /// <summary>That server, as it will report; null if it has none, or if it works.</summary>
    public StartedZabbix? Zabbix { get; init; }

    /// <summary>
    /// Other units that the administrator had written and enabled, such as the mount of the repository, and schedules.
    /// </summary>
    public IReadOnlyList<string> OwnUnits { get; init; } = [];

    /// <summary>The other services of the old host to start, such as the pooler.</summary>
    public IReadOnlyList<string> Services { get; init; } = [];

    public CronPause? Cron { get; init; }

    /// <summary>Those of them that define the host, and are missing or down.</summary>
    public IReadOnlyList<string> LostServices { get; init; } = [];

    /// <summary>The settings of the system to put into effect, with the firewall.</summary>
    public IReadOnlyList<SystemSetting> Settings { get; init; } = [];

    /// <summary>What the old host had and the rebuild does not bring back.</summary>
    public IReadOnlyList<string> Left { get; init; } = [];

    public IReadOnlyList<LayoutEntry> Layout { get; init; } = [];

    public HostMove Move { get; init; } = HostMove.None;

    /// <summary>The services to rebuild.</summary>
    public IReadOnlyList<string> Units =>
        [.. new[] { Member?.Unit, Server?.Unit, ZabbixUnit }.OfType<string>()];

    /// <summary>What is lost there, for the plan.</summary>
    public string Describe() => string.Join(", ", Units.Concat(LostServices).DefaultIfEmpty("configuration files"));

    /// <summary>Finds what is lost on a host; null if everything there works.</summary>
    /// <exception cref="DrException">
    /// <c>ConfigurationOwnersMissing</c>, <c>EtcdConfigUnsupported</c>, <c>EtcdConfigIncomplete</c>,
    /// <c>DataDirectoryUnfit</c>, <c>DataRoomMissing</c>, and those of the node.
    /// </exception>
    public static async Task<HostToRebuild?> FindAsync(
        DeploymentSession deployment,
        DeploymentState state,
        ArchivedNode archived,
        NewHost host,
        ServingDatabase? database,
        string run,
        CancellationToken cancellation)
    {
        var (node, roles) = (host.Node, host.Node.Definition.Roles);
        var hasMember = roles.Contains(NodeRole.Etcd) && !state.EtcdVoters().Any(voter => voter.Name == node.Name);
        var server = roles.Contains(NodeRole.Postgres)
            ? await FindLostServerAsync(deployment, state, node, run, cancellation).ConfigureAwait(false)
            : null;
        var reports = database?.Zabbix ?? [];
        var hasZabbix = roles.Contains(NodeRole.ZabbixServer)
            && !await RunsZabbixAsync(deployment, host, reports, cancellation).ConfigureAwait(false);
        List<string> lost = [.. host.Services.Intersect(host.LostServices)];
        if (host.Units.Count > 0 && !hasMember && server is null && !hasZabbix)
        {
            return await FindServicesAsync(deployment, archived, host, lost, cancellation).ConfigureAwait(false);
        }

        // Beside a service that works, the pooler and the layout may be in use.
        var isBare = new[] { hasMember, server is not null, hasZabbix }.Count(isLost => isLost) == host.Units.Count;
        if (!isBare && host.Cron is { } cron && await cron.IsStoppedAsync(cancellation).ConfigureAwait(false))
        {
            lost.Add(cron.Unit);
        }

        host = host with { Layout = host.Layout with { IsInUse = !isBare } };
        server = server is null ? null : BehindLinks(server, host);
        var files = await FindFilesAsync(deployment, archived, host, cancellation).ConfigureAwait(false);
        var hasOldData = server is not null
            && await server.RequireFillableAsync(database!.Size, cancellation).ConfigureAwait(false);
        var source = new RestoredFiles(deployment.Configuration, archived, node);
        var rebuilt = new HostToRebuild(node)
        {
            Member = hasMember
                ? await FindMemberAsync(source, host, run, cancellation).ConfigureAwait(false)
                : null,
            Server = server,
            HasOldData = hasOldData,
            ZabbixUnit = hasZabbix ? host.Paths.ZabbixServerUnit : null,
            Zabbix = hasZabbix
                ? await FindZabbixAsync(deployment.SettingsOf(node, cancellation, source), node, reports)
                    .ConfigureAwait(false)
                : null,
            OwnUnits = host.OwnUnits,
            LostServices = lost,
            Move = archived.Move,
            Layout = host.Layout.Expected,
            Left = await FindLeftAsync(deployment, archived, host, cancellation).ConfigureAwait(false),
        };

        List<string> others = [.. isBare ? host.Services : host.Services.Except(host.Enabled.Except(lost))];
        return files is null && rebuilt.Units.Count + lost.Count + archived.Move.Edits.Count == 0 ? null : rebuilt with
        {
            Files = files?.WithStart([.. rebuilt.Units, .. others]),
            Services = others,
            Cron = CronPause.Of(host, others),
            Settings = SystemSetting.Of(isBare ? host.ArchivedFiles : files?.Paths ?? [], others),
        };
    }

    /// <summary>Finds the configuration files that differ from the archive; null if none does.</summary>
    /// <exception cref="DrException"><c>ConfigurationOwnersMissing</c>, and those of the node.</exception>
    public static async Task<NodeToRestore?> FindFilesAsync(
        DeploymentSession deployment,
        ArchivedNode archived, NewHost host,
        CancellationToken cancellation,
        PathPatterns? only = null)
    {
        archived = archived with { Created = host.Layout.Missing(host.Layout.Restored) };
        var restored = new RestoredFiles(deployment.Configuration, archived, host.Node);
        var paths = EntryDifference.ByPath(archived.Files.Entries).Keys.Where(Restores(deployment, archived, host))
            .Where(path => !restored.IsKept(path) && only?.Include(path) is not false)
            .Select(path => SafeText.Of(path)).ToHashSet(StringComparer.Ordinal);
        var files =
            await NodeToRestore.LookAsync(deployment, host.Node, archived, paths, cancellation).ConfigureAwait(false);
        return files is null ? null : files with { IsRebuilt = true };
    }

    /// <summary>Finds what the old host had and the rebuild does not bring back.</summary>
    /// <exception cref="DrException">Those of the node.</exception>
    public static async Task<IReadOnlyList<string>> FindLeftAsync(
        DeploymentSession deployment, ArchivedNode archived, NewHost host, CancellationToken cancellation)
    {
        var isRestored = Restores(deployment, archived, host);
        var left = archived.Files.Entries.Where(entry => entry.Type == ManifestEntryType.File)
            .Where(entry => !isRestored(entry.Path)).ToList();
        var live = await LiveConfiguration.StatAsync(host.Node, left.Select(entry => entry.Path), cancellation)
            .ConfigureAwait(false);
        var different = left.Where(entry => live.GetValueOrDefault(entry.Path)?.Sha256 != entry.Sha256);
        var keys = (archived.Files.References?.KeysLeftOut ?? [])
            .Select(path => $"{path} (a private key: only an encrypted archive has it)");
        var files = NameList.Of(different.Select(entry => $"{entry.Path} (in the archive)"), 50);
        var layout = host.Layout.Left.Select(LayoutEntry.Of).Select(entry => $"{entry.Path} as {entry.Shape}");
        var enabled = await FindEnabledAgainAsync(archived.Files, host.Node, cancellation).ConfigureAwait(false);
        return [.. host.Differences.Concat(layout).Append(files).Where(text => text.Length > 0), .. keys, .. enabled];
    }

    /// <summary>Reads a member whose unit and settings are not in place yet: those of the archive count.</summary>
    public static async Task<MemberToRejoin> FindMemberAsync(
        RestoredFiles source, NewHost host, string run, CancellationToken cancellation)
    {
        var (node, unit) = (host.Node, host.Paths.EtcdUnit);
        var config = await EtcdMemberConfig.ReadAsync(
            node, unit, source.Paths, path => source.ReadAsync(path, cancellation), cancellation).ConfigureAwait(false);
        return new MemberToRejoin(node, unit, config, run);
    }

    // Debian's web servers enable a default site when they are installed. It may take the requests of the restored one.
    private static async Task<IEnumerable<string>> FindEnabledAgainAsync(
        ManifestNode old, INode node, CancellationToken cancellation)
    {
        var (archived, found) = (old.Entries.Select(entry => entry.Path).ToList(), new List<string>());
        var folders = archived.Where(one => UnixPath.Name(one) is "sites-enabled" or "conf-enabled" or "mods-enabled");
        foreach (var folder in folders)
        {
            var names = await NodeFiles.NamesAsync(node, folder, cancellation).ConfigureAwait(false);
            found.AddRange(names.Where(name => !name.StartsWith('.')).Select(name => $"{folder}/{name}"));
        }

        var added = NameList.Of(found.Except(archived), 20);
        return added.Length == 0 ? [] : [$"the removal of {added}"];
    }

    // The roles of this host work, and their files may be newer than the archive. So only these services get theirs.
    private static async Task<HostToRebuild?> FindServicesAsync(
        DeploymentSession deployment,
        ArchivedNode archived,
        NewHost host,
        List<string> lost,
        CancellationToken cancellation)
    {
        if (lost.Count == 0)
        {
            return null;
        }

        var paths = HostServices.PathsOf(lost, archived.Files, deployment.Topology);
        host = host with { Layout = host.Layout with { IsInUse = true } };
        var files = await FindFilesAsync(deployment, archived, host, cancellation, paths).ConfigureAwait(false);
        return new(host.Node) { Files = files?.WithStart(lost), Services = lost, LostServices = lost };
    }

    private static Func<string, bool> Restores(DeploymentSession deployment, ArchivedNode archived, NewHost host)
    {
        var (layout, made) = (host.Layout, host.Layout.Restored.ToList());
        var obstacle = RestorablePaths.ObstacleOn(host.Node, deployment.Topology, archived.Files, layout.Missing(made));
        var staying = (archived.Files.Layout?.Paths ?? []).Except(made.Select(entry => entry.Path))
            .Concat(host.Unowned).ToHashSet();
        var absent = host.Unowned.Where(path => layout.Live[path] is null).Concat(layout.Missing(layout.Left))
            .ToHashSet();
        return path => obstacle(path) is null && !path.StartsWith(SshServer, StringComparison.Ordinal)
            && !staying.Contains(path) && !UnixPath.Ancestors(path).Any(absent.Contains);
    }

    // The steps work in the directory that the path will lead to once the links are restored.
    private static ServerToRecover BehindLinks(ServerToRecover server, NewHost host)
    {
        var future = new PathTree([.. host.Layout.Live.Entries, .. host.Layout.Links.Entries]);
        var (passed, real) = future.Walk(host.Paths.PostgresDataDirectory!);
        var changes = passed.Any(entry => entry.Target != host.Layout.Live[entry.Path]?.Target);
        return changes && real is not null ? server with { DataDirectory = real } : server;
    }

    // A server that is starting may belong to the cluster. Its data must not be moved then.
    private static async Task<ServerToRecover?> FindLostServerAsync(
        DeploymentSession deployment, DeploymentState state, INode node, string run, CancellationToken cancellation)
    {
        var (primary, postgres) = (FindPrimary.In(deployment, state), state.Server(node.Name).Postgres);
        var server = await ServerToRecover.ReadPathsAsync(deployment, node, postgres, run, cancellation)
            .ConfigureAwait(false);

        // A former primary that Patroni cannot rewind runs, or starts forever, and never follows.
        var hasDiverged = node.Name != primary.Node.Name && !postgres.IsStopped
            && await StandbyDivergence.FindAsync(deployment, node, primary.Node, cancellation).ConfigureAwait(false)
                is not null;
        return server switch
        {
            _ when hasDiverged => server,
            { State.IsStarting: true } => throw server.State.Failure!,
            { Status: { } status } when status.SystemIdentifier == primary.SystemIdentifier => null,
            _ => server,
        };
    }

    // The package may have started the server with its own configuration. It then runs, but reports to no database.
    private static async Task<bool> RunsZabbixAsync(
        DeploymentSession deployment, NewHost host, IEnumerable<ZabbixHaNode> reports, CancellationToken cancellation)
    {
        var report = await UnitReport.ReadAsync(host.Node, host.Paths.ZabbixServerUnit, cancellation)
            .ConfigureAwait(false);
        var file = await deployment.SettingsOf(host.Node, cancellation).ZabbixFileAsync().ConfigureAwait(false);
        var name = file?.HaName ?? "";
        return report.IsUp && reports.Any(server => server.Name == name && WaitForZabbix.IsRunning(server));
    }

    private static async Task<StartedZabbix> FindZabbixAsync(
        SettingsReader archived, INode node, IEnumerable<ZabbixHaNode> reports)
    {
        var name = (await archived.ZabbixFileAsync().ConfigureAwait(false))?.HaName ?? "";
        var before = reports.FirstOrDefault(server => server.Name == name);
        return new StartedZabbix(node.Name, name, before?.LastAccess ?? default);
    }
}
