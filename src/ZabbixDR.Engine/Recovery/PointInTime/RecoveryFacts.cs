using ZabbixDR.Engine.Nodes.Units;
using ZabbixDR.Engine.Observation;
using ZabbixDR.Engine.PgBackRest.Restore;
using ZabbixDR.Engine.Recovery.PointInTime.Steps;
using ZabbixDR.Engine.Recovery.Steps.Examination;
using ZabbixDR.Engine.Recovery.Steps.Hosts;
using ZabbixDR.Engine.Recovery.Steps.Patroni;
using ZabbixDR.Engine.Recovery.Steps.Postgres;
using ZabbixDR.Engine.Recovery.Targets;
using ZabbixDR.Engine.Runs.Locks;

namespace ZabbixDR.Engine.Recovery.PointInTime;

/// <summary>What a point-in-time recovery needs to know beyond the state.</summary>
/// <param name="Path">The backup set and the timeline that lead to the target.</param>
/// <param name="Loss">What the recovery will lose.</param>
/// <param name="Servers">The paths of all servers that are not fenced.</param>
/// <param name="Configuration">Patroni's dynamic configuration; null if no source has it.</param>
internal sealed record RecoveryFacts(
    RecoveryPath Path, RecoveryLoss Loss, ServerToRecover[] Servers, ConfigurationToKeep? Configuration)
{
    /// <summary>The changes of Zabbix's users that the recovery undoes; none without a primary.</summary>
    public IReadOnlyList<string> Reverts { get; init; } = [];

    /// <summary>The nodes that the operator has fenced, and that are proven to be off.</summary>
    public IReadOnlyList<INode> Off { get; init; } = [];

    /// <summary>The nodes and units of the Zabbix servers that are not fenced.</summary>
    public IReadOnlyList<(INode Node, string Unit)> Zabbix { get; init; } = [];

    /// <summary>What a copy must leave free, or why no copy fits. A recovery in place does not ask.</summary>
    public Fact<FreeSpace> DiskSpace { get; init; }

    /// <summary>What shows a standby of a single server. The topology does not know it.</summary>
    public IReadOnlyList<string> ForeignStandbys { get; init; } = [];

    /// <summary>The databases beside Zabbix's.</summary>
    public OtherDatabases OtherDatabases { get; init; } = OtherDatabases.None;

    /// <summary>Why the module does not write to the tables of the Zabbix in use; null if it does.</summary>
    public string? UnknownSchema { get; init; }

    /// <summary>Whether the primary is known to lack Zabbix's tables, so that it has no history to carry.</summary>
    public bool LacksTables { get; init; }

    /// <summary>The primary's archiver; null without a primary.</summary>
    public PgArchiver? Archiver { get; init; }

    /// <summary>The links of the backup set; null unless it is restored in place.</summary>
    public SetLinks? Links { get; init; }

    /// <exception cref="DrException">Those of <see cref="PointInTimePlan"/>.</exception>
    public static async Task<RecoveryFacts> ReadAsync(
        DeploymentSession deployment,
        DeploymentState state,
        IReadOnlyList<INode> off,
        PointInTimeRequest request,
        string run,
        CancellationToken cancellation)
    {
        // An unfinished run explains stopped servers, so its lock is reported first.
        var nodes = deployment.Nodes.With(NodeRole.Postgres).Except(off).ToList();
        var answering = nodes.Where(node => state.Server(node.Name).Postgres.Unknown?.Kind != DrErrorKind.Unreachable);
        await NodeLock.RequireFreeAsync(answering, cancellation).ConfigureAwait(false);
        var (primary, name, member) = PointInTimeRecovery.ChooseNodes(state, off, request);
        var servers = await Task.WhenAll(nodes.Select(node => ServerToRecover.ReadPathsAsync(
            deployment, node, state.Server(node.Name).Postgres, run, cancellation))).ConfigureAwait(false);
        var target = servers.First(server => server.Node.Name == name);

        // If several of them fail, the error of the first is thrown.
        var search = FindRecoveryPath.RunAsync(deployment, request.Search, primary is not null, cancellation);
        var targetFirst = nodes.OrderBy(node => node.Name != name);
        var configuration = member is null
            ? Task.FromResult<ConfigurationToKeep?>(null)
            : LastConfiguration.FindAsync(deployment, member, targetFirst, cancellation);
        var standbys = member is null
            ? VerifyNoStandby.Plan(target).ReadAsync(target.Node, deployment.Topology.Postgres!, cancellation)
            : Task.FromResult<IReadOnlyList<string>>([]);
        var zabbix = Task.WhenAll(deployment.Nodes.With(NodeRole.ZabbixServer).Except(off).Select(ReadZabbixAsync));
        await Task.WhenAll(search, configuration, standbys, zabbix).ConfigureAwait(false);
        var (path, loss) = await search.ConfigureAwait(false);
        servers = await Task.WhenAll(servers.Select(AddWalAsync)).ConfigureAwait(false);
        target = servers.First(one => one.Node.Name == name);
        var links = () => SetLinks.ReadAsync(
            deployment.PgBackRest.On(target.Node), target.Node, path.Set.Repository, path.Set.Label, cancellation);
        var server = primary is null ? null : deployment.Nodes.Get(primary);
        var diskSpace = request.InPlace
            ? null
            : DrException.TryAsync(() => target.RequireReplaceableAsync(RecoverySpace.Of(path.Set), cancellation));
        var archiver = server is null ? null : deployment.Postgres.GetArchiverAsync(server, cancellation);
        var reverts = () => UndoneChanges.ReadAsync(server!, deployment.Topology.Postgres!, loss, cancellation);
        return new RecoveryFacts(path, loss, servers, await configuration.ConfigureAwait(false))
        {
            Reverts = server is null ? [] : await reverts().ConfigureAwait(false),
            Off = off,
            Links = request.InPlace ? await IfAllowedAsync(links).ConfigureAwait(false) : null,
            ForeignStandbys = await standbys.ConfigureAwait(false),
            Zabbix = await zabbix.ConfigureAwait(false),
            DiskSpace = diskSpace is null ? default : await diskSpace.ConfigureAwait(false),
            Archiver = archiver is null ? null : await archiver.ConfigureAwait(false),
        };

        async Task<ServerToRecover> AddWalAsync(ServerToRecover one)
        {
            int? repository = one.Node.Name == name ? path.Set.Repository : null;
            return await IfAllowedAsync(() => WalVolume.AddAsync(deployment, one, repository, cancellation))
                .ConfigureAwait(false) ?? one;
        }

        // Readiness makes this plan too, with a monitoring account that may not look into the data.
        async Task<T?> IfAllowedAsync<T>(Func<Task<T>> read)
            where T : class => deployment.Topology.Postgres!.MonitorUser is null
            ? await read().ConfigureAwait(false)
            : await DrException.UnlessAbsentAsync(read).ConfigureAwait(false);

        async Task<(INode Node, string Unit)> ReadZabbixAsync(INode node)
        {
            var paths = await deployment.SettingsOf(node, cancellation).PathsAsync().ConfigureAwait(false);
            return (node, paths.ZabbixServerUnit);
        }
    }
}
