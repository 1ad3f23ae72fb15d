using System.Text;
using ZabbixDR.Engine.Cluster;
using ZabbixDR.Engine.Configuration;
using ZabbixDR.Engine.Deployment;
using ZabbixDR.Engine.Etcd;
using ZabbixDR.Engine.Nodes;
using ZabbixDR.Engine.Nodes.Files;
using ZabbixDR.Engine.Recovery.Configuration;
using ZabbixDR.Engine.Recovery.EtcdQuorum;
using ZabbixDR.Engine.Recovery.PointInTime;
using ZabbixDR.Engine.Runs;

namespace ZabbixDR.Engine.Recovery.Site;

/// <summary>A host to rebuild, with the parts that are lost there. What works is left alone.</summary>
/// <param name="Node">The node.</param>
internal sealed record HostToRebuild(INode Node)
{
    private const string OwnUnitFolder = "/etc/systemd/system/";
    private const string HaName = "HANodeName";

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

    /// <summary>The services to rebuild.</summary>
    public IReadOnlyList<string> Units =>
        [.. new[] { Member?.Unit, Server?.Unit, ZabbixUnit }.OfType<string>()];

    /// <summary>What is lost there, for the plan.</summary>
    public string Describe() => string.Join(", ", Units.DefaultIfEmpty("configuration files"));

    /// <summary>Finds what is lost on a host; null if everything there works.</summary>
    /// <exception cref="DrException">
    /// <c>ConfigurationOwnersMissing</c>, <c>EtcdConfigUnsupported</c>, <c>EtcdConfigIncomplete</c>,
    /// <c>DataDirectoryUnfit</c>, <c>DataRoomMissing</c>, and those of the node.
    /// </exception>
    public static async Task<HostToRebuild?> FindAsync(
        DeploymentSession deployment,
        ArchivedNode archived,
        NewHost host,
        SurvivingServices services,
        string run,
        CancellationToken cancellation)
    {
        var (node, roles) = (host.Node, host.Node.Definition.Roles);
        var hasMember = roles.Contains(NodeRole.Etcd) && !services.Voters.Any(voter => voter.Name == node.Name);
        var server = roles.Contains(NodeRole.Postgres)
            ? await FindLostServerAsync(deployment, node, services.Primary!, run, cancellation).ConfigureAwait(false)
            : null;
        var hasZabbix = roles.Contains(NodeRole.ZabbixServer)
            && !await RunsZabbixAsync(host, services, cancellation).ConfigureAwait(false);
        if (host.Units.Count > 0 && !hasMember && server is null && !hasZabbix)
        {
            return null;
        }

        var files = await FindFilesAsync(deployment, archived, node, cancellation).ConfigureAwait(false);
        var hasOldData = server is not null
            && await server.RequireFillableAsync(services.DatabaseSize, cancellation).ConfigureAwait(false);
        var source = new ArchivedSource(
            deployment.Configuration, archived.Archive.Path, archived.Files);
        var rebuilt = new HostToRebuild(node)
        {
            Member = hasMember
                ? await FindMemberAsync(source, host, run, cancellation).ConfigureAwait(false)
                : null,
            Server = server,
            HasOldData = hasOldData,
            ZabbixUnit = hasZabbix ? host.Paths.ZabbixServerUnit : null,
            Zabbix = hasZabbix
                ? await FindZabbixAsync(source, host, services, cancellation).ConfigureAwait(false)
                : null,
            OwnUnits = [.. OwnUnitsOf(archived.Files).Except(host.Units)],
        };

        return files is null && rebuilt.Units.Count == 0
            ? null
            : rebuilt with { Files = files?.WithStart(rebuilt.Units) };
    }

    /// <summary>Finds the configuration files that differ from the archive; null if none does.</summary>
    /// <exception cref="DrException"><c>ConfigurationOwnersMissing</c>, and those of the node.</exception>
    public static Task<NodeToRestore?> FindFilesAsync(
        DeploymentSession deployment,
        ArchivedNode archived,
        INode node,
        CancellationToken cancellation)
    {
        var isCovered = ConfigurationRestorePlan.Covers(deployment.Topology, node);
        var paths = archived.Files.Entries.Select(entry => entry.Path).Where(isCovered)
            .Select(path => SafeText.Of(path)).ToHashSet(StringComparer.Ordinal);
        return NodeToRestore.LookAsync(deployment, node, archived, paths, cancellation);
    }

    // A server that is starting may belong to the cluster. Its data must not be moved then.
    private static async Task<ServerToRecover?> FindLostServerAsync(
        DeploymentSession deployment, INode node, PrimaryNode primary, string run, CancellationToken cancellation)
    {
        var server = await ServerToRecover.LookAsync(deployment, node, run, cancellation).ConfigureAwait(false);
        return server switch
        {
            { State.IsStarting: true } => throw server.State.Failure!,
            { Status: { } status } when status.SystemIdentifier == primary.SystemIdentifier => null,
            _ => server,
        };
    }

    // The package may have started the server with its own configuration. It then runs, but reports to no database.
    private static async Task<bool> RunsZabbixAsync(
        NewHost host, SurvivingServices services, CancellationToken cancellation)
    {
        var report = await UnitReport.ReadAsync(host.Node, host.Paths.ZabbixServerUnit, cancellation)
            .ConfigureAwait(false);
        var text = await NodeFiles.ReadTextAsync(host.Node, host.Paths.ZabbixServerConfigFile, cancellation)
            .ConfigureAwait(false);
        var name = ZabbixServerLog.Setting(text ?? "", HaName) ?? "";
        return report.IsUp && services.Zabbix.Any(server => server.Name == name && WaitForZabbix.IsRunning(server));
    }

    // Its name may be in a file that the main one includes, such as /etc/zabbix/zabbix_server.d/ha.conf.
    private static async Task<StartedZabbix> FindZabbixAsync(
        ArchivedSource source, NewHost host, SurvivingServices services, CancellationToken cancellation)
    {
        var file = host.Paths.ZabbixServerConfigFile;
        var included = Path.ChangeExtension(file, null);
        var archived = await source.ListAsync(cancellation).ConfigureAwait(false);
        var paths = archived.Values.Where(entry => entry.Type == ManifestEntryType.File).Select(entry => entry.Path)
            .Where(path => path == file
                || Path.GetDirectoryName(path)!.StartsWith(included, StringComparison.Ordinal));
        var contents = await source.ReadAsync(paths.ToHashSet(StringComparer.Ordinal), cancellation)
            .ConfigureAwait(false);
        var name = contents.Values.Select(content => ZabbixServerLog.Setting(Encoding.UTF8.GetString(content), HaName))
            .FirstOrDefault(name => name is not null) ?? "";
        var before = services.Zabbix.FirstOrDefault(server => server.Name == name);
        return new StartedZabbix(host.Node.Name, name, before?.LastAccess ?? default);
    }

    // Its environment files are not in place yet: those of the archive count.
    private static async Task<MemberToRejoin> FindMemberAsync(
        ArchivedSource source, NewHost host, string run, CancellationToken cancellation)
    {
        var (node, unit) = (host.Node, host.Paths.EtcdUnit);
        var config = await EtcdMemberConfig.ReadAsync(node, unit, [], ReadAsync, cancellation).ConfigureAwait(false);
        config.RequireVariables(node, unit);
        return new MemberToRejoin(node, unit, config, run);

        async Task<string?> ReadAsync(string path)
        {
            var contents = await source.ReadAsync(new HashSet<string> { path }, cancellation).ConfigureAwait(false);
            return contents.TryGetValue(path, out var content)
                ? Encoding.UTF8.GetString(content)
                : await NodeFiles.ReadTextAsync(node, path, cancellation).ConfigureAwait(false);
        }
    }

    /// <summary>The units that the administrator had written and enabled on the old host.</summary>
    public static IEnumerable<string> OwnUnitsOf(ManifestNode archived)
    {
        var written = archived.Entries.Select(entry => entry.Path)
            .Where(path => path.StartsWith(OwnUnitFolder, StringComparison.Ordinal))
            .Select(path => path[OwnUnitFolder.Length..]);
        return written.Intersect(archived.Facts?.EnabledUnits.Select(unit => unit.Trim()) ?? []);
    }
}
