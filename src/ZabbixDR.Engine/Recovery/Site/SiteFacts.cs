using ZabbixDR.Engine.Cluster;
using ZabbixDR.Engine.Configuration.Services;
using ZabbixDR.Engine.Observation;
using ZabbixDR.Engine.Observation.Diagnosis;
using ZabbixDR.Engine.PgBackRest.Wal;
using ZabbixDR.Engine.Recovery.Acceptance;
using ZabbixDR.Engine.Recovery.Steps.Configuration;
using ZabbixDR.Engine.Recovery.Steps.Etcd;
using ZabbixDR.Engine.Recovery.Steps.Hosts;
using ZabbixDR.Engine.Recovery.Steps.Zabbix;
using ZabbixDR.Engine.Zabbix;

namespace ZabbixDR.Engine.Recovery.Site;

/// <summary>What the rebuild of lost nodes needs to know beyond the state.</summary>
/// <param name="Named">The nodes that the user has named.</param>
/// <param name="Hosts">Those of them with something to rebuild.</param>
internal sealed record SiteFacts(IReadOnlyList<INode> Named, IReadOnlyList<HostToRebuild> Hosts)
{
    /// <summary>The configuration archives, as the plan shows them.</summary>
    public IReadOnlyList<DrObservation> Archives { get; init; } = [];

    /// <summary>The packages that the hosts to rebuild lack, as the plan shows them.</summary>
    public IReadOnlyList<DrObservation> Notices { get; init; } = [];

    /// <summary>The size of all databases, in bytes.</summary>
    public long DatabaseSize { get; init; }

    /// <summary>The newest backup set, if no replica can be built from it. See <see cref="ReplicaBackup"/>.</summary>
    public PgBackRestBackup? UnfitBackup { get; init; }

    /// <summary>The installed etcd of the members that join.</summary>
    public IReadOnlyList<JoiningVersion> EtcdVersions { get; init; } = [];

    /// <summary>Whether the deployment has Zabbix servers, and none of them is active.</summary>
    public bool IsZabbixDown { get; init; }

    public SiteMove Move { get; init; } = SiteMove.None;

    /// <exception cref="DrException">Those of <see cref="SiteRestorePlan"/>.</exception>
    public static async Task<SiteFacts> ReadAsync(
        DeploymentSession deployment,
        DeploymentState state,
        (IReadOnlyList<NewHost> Hosts, ArchivesToRestore Archives) targets,
        string run,
        CancellationToken cancellation)
    {
        var (named, archives) = targets;
        var database = SiteToRebuild.RequireServices(state) is null
            ? null
            : await ServingDatabase.ReadAsync(deployment, state, cancellation).ConfigureAwait(false);
        var libraries = database is null
            ? null
            : await UsedLibraries.ReadAsync(deployment.Postgres, database.Primary.Node, cancellation)
                .ConfigureAwait(false);
        named = await Task.WhenAll(named.Select(host => HostSoftware.CompareAsync(
            deployment, host, archives.Nodes[host.Node.Name], libraries, cancellation))).ConfigureAwait(false);
        SiteErrors.RequirePrepared(named, archives.Nodes);
        named = await Task.WhenAll(named.Select(
            host => WithLostServicesAsync(deployment.Topology, host, archives.Nodes[host.Node.Name], cancellation)))
            .ConfigureAwait(false);

        var lost = await Task.WhenAll(named.Select(host => HostToRebuild.FindAsync(
            deployment, state, archives.Nodes[host.Node.Name], host, database, run, cancellation)))
            .ConfigureAwait(false);
        var hosts = lost.OfType<HostToRebuild>().ToList();
        if (hosts.Count == 0)
        {
            // A rebuild continues without the package of a load balancer. If only that is left, not everything works.
            SiteErrors.RequirePrepared([.. named.Select(WithUninstalledServices)], archives.Nodes);
        }

        // If several of them fail, the error of the first is thrown.
        var zabbix = database is not null && hosts.FindAll(host => host.ZabbixUnit is not null) is [_, ..] servers
            ? RequireSameZabbixAsync(deployment, database, servers, cancellation)
            : Task.CompletedTask;
        var move = SiteMove.ReadAsync(deployment, state, archives, hosts, cancellation);
        var unfit = hosts.Exists(host => host.Server is not null)
            ? FindUnfitBackupAsync(deployment, database!.Primary, cancellation)
            : Task.FromResult<PgBackRestBackup?>(null);
        var etcd = JoiningVersion.ReadAsync(hosts.Select(host => host.Member).OfType<MemberToRejoin>(), cancellation);
        await Task.WhenAll(zabbix, move, unfit, etcd).ConfigureAwait(false);
        return new SiteFacts([.. named.Select(host => host.Node)], hosts)
        {
            Archives = archives.Observed,
            Notices = [.. named.Where((_, index) => lost[index] is not null).SelectMany(host => host.Notices)],
            Move = await move.ConfigureAwait(false),
            IsZabbixDown = database is { Zabbix: [_, ..] reports }
                && !reports.Any(server => server.Status == ZabbixHaStatus.Active && WaitForZabbix.IsRunning(server)),
            DatabaseSize = database?.Size ?? 0,
            UnfitBackup = await unfit.ConfigureAwait(false),
            EtcdVersions = await etcd.ConfigureAwait(false),
        };
    }

    private static async Task RequireSameZabbixAsync(
        DeploymentSession deployment, ServingDatabase database, List<HostToRebuild> hosts, CancellationToken stop)
    {
        var (installed, _) = await SchemaMismatch
            .ReadInstalledAsync(deployment.Topology, hosts.Select(host => host.Node), stop).ConfigureAwait(false);
        var schema = await ZabbixVersion.ReadAsync(deployment.Postgres, database.Primary.Node, stop)
            .ConfigureAwait(false);
        if (SchemaMismatch.Find(schema, installed) is { } mismatch)
        {
            throw mismatch.ZabbixServerDiffers();
        }
    }

    private static async Task<NewHost> WithLostServicesAsync(
        DrTopology topology, NewHost host, ArchivedNode archived, CancellationToken cancellation)
    {
        var history = new ServiceHistory(topology);
        history.Consider(archived.Archive.Path, archived.Files);
        var found = await AuxiliaryReading.ReadAsync(topology, host.Node, history, cancellation).ConfigureAwait(false);
        var down = found.Down.Select(service => service.Unit).Intersect(history.Archived([]));
        return host with { LostServices = [.. found.Lost, .. down] };
    }

    private static NewHost WithUninstalledServices(NewHost host) => host with
    {
        Missing = [.. host.LostServices.Select(unit => $"the service {unit}")],
        LacksOnlyAccounts = false,
        Optional = [],
    };

    private static async Task<PgBackRestBackup?> FindUnfitBackupAsync(
        DeploymentSession deployment, PrimaryNode primary, CancellationToken cancellation)
    {
        if (deployment.Topology.PgBackRest is null)
        {
            return null;
        }

        var content = await deployment.PgBackRest.ReadAsync(primary.Node, null, cancellation).ConfigureAwait(false);
        content = await MissingFiles.AddAsync(deployment, primary.Node, content, cancellation).ConfigureAwait(false);
        var set = ReplicaBackup.Among(content.Backups.Where(one => one.SystemIdentifier == primary.SystemIdentifier));
        if (set is { MissingFiles.Count: > 0 })
        {
            // The plan's own backup would lack the same files.
            await ReadLostFiles.RequireNoneAsync(deployment, primary.Node.Name, cancellation).ConfigureAwait(false);
        }

        var path = await StandbyDivergence.ReadHistoryAsync(deployment, primary.Node, primary.Timeline, cancellation)
            .ConfigureAwait(false) ?? TimelinePath.Alone(primary.Timeline);
        return set is null || ReplicaBackup.WhyUnfit(set, path) is null ? null : set;
    }
}
