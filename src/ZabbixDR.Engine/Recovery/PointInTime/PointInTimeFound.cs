using System.Text.Json.Nodes;
using ZabbixDR.Engine.Deployment;
using ZabbixDR.Engine.Etcd.Members;
using ZabbixDR.Engine.Nodes;
using ZabbixDR.Engine.Nodes.Probes;
using ZabbixDR.Engine.Nodes.Units;
using ZabbixDR.Engine.Observation;
using ZabbixDR.Engine.Patroni;
using ZabbixDR.Engine.Patroni.Documents;
using ZabbixDR.Engine.Recovery.PointInTime.History;
using ZabbixDR.Engine.Recovery.Steps.Etcd;
using ZabbixDR.Engine.Recovery.Steps.Hosts;
using ZabbixDR.Engine.Recovery.Steps.Patroni;
using ZabbixDR.Engine.Recovery.Steps.Postgres;
using ZabbixDR.Engine.Recovery.Targets;
using ZabbixDR.Engine.Runs.Locks;

namespace ZabbixDR.Engine.Recovery.PointInTime;

/// <summary>The state of the deployment that a point-in-time recovery is planned from.</summary>
/// <param name="Request">The user's request.</param>
/// <param name="Path">The backup set and the timeline that lead to the target.</param>
/// <param name="Servers">All servers.</param>
/// <param name="Primary">The server that takes writes; null if there is none.</param>
/// <param name="Target">The server to recover.</param>
/// <param name="Member">A healthy etcd member.</param>
/// <param name="Configuration">Patroni's dynamic configuration.</param>
/// <param name="Zabbix">The nodes and units of the Zabbix servers.</param>
internal sealed record PointInTimeFound(
    PointInTimeRequest Request,
    RecoveryPath Path,
    ServerToRecover[] Servers,
    ServerToRecover? Primary,
    ServerToRecover Target,
    string Member,
    ConfigurationToKeep Configuration,
    IReadOnlyList<(INode Node, string Unit)> Zabbix)
{
    /// <summary>The nodes that the operator has fenced. The recovery leaves them out.</summary>
    public IReadOnlyList<INode> Off { get; init; } = [];

    /// <summary>
    /// Whether the service stops before the restore. Without a primary it is down anyway, and the latest state is known
    /// only when nothing is written any more.
    /// </summary>
    public bool StopsFirst =>
        Request.StopFirst || Request.InPlace || Primary is null || Request.Target.Kind == RecoveryTargetKind.Latest;

    /// <summary>Whether Zabbix can write only once a standby streams.</summary>
    public bool CommitsNeedStandby =>
        PatroniWords.IsTrue(JsonNode.Parse(Configuration.Json)?["synchronous_mode_strict"]?.ToString());

    /// <summary>The space that the recovery must leave to the running service; null if it stops first.</summary>
    public FreeSpace? Leaves { get; init; }

    /// <summary>Whether the primary fails to archive its WAL, so that no backup can complete.</summary>
    public bool IsArchivingBroken { get; init; }

    /// <summary>What the recovery will lose, in words.</summary>
    public string Loss { get; init; } = "";

    /// <summary>
    /// Reads the state of the deployment, and refuses a recovery that cannot succeed. Changes nothing.
    /// </summary>
    /// <exception cref="DrException">Those of <see cref="PointInTimePlan"/>.</exception>
    public static async Task<PointInTimeFound> FindAsync(
        DeploymentSession deployment, PointInTimeRequest request, string run, CancellationToken cancellation)
    {
        HistoryErrors.RequireFitting(request);
        _ = (deployment.Patroni, deployment.Postgres, deployment.PgBackRest);
        if (request.Target.AsTime > Clock.Now)
        {
            throw PointInTimeErrors.TargetInFuture(request.Target);
        }

        var off = await FencedNodes.RequireOffAsync(deployment, request.Fenced, cancellation).ConfigureAwait(false);
        await NodeLock.RequireFreeAsync(deployment.Nodes.With(NodeRole.Postgres).Except(off), cancellation)
            .ConfigureAwait(false);
        var servers = await FindServersAsync(deployment, off, run, cancellation).ConfigureAwait(false);
        var primary = FindPrimary(servers);
        var target = FindTarget(servers, primary, request.Node);
        var path = FindRecoveryPath.RunAsync(
            deployment, request.Search, isArchiving: primary is not null, cancellation);
        var patroni = FindConfigurationAsync(deployment, target.Node, off, cancellation);
        var zabbix = FindZabbixAsync(deployment, off, cancellation);

        // If several of them fail, the error of the first is thrown.
        await Task.WhenAll(path, patroni, zabbix).ConfigureAwait(false);
        var (chosen, loss) = await path.ConfigureAwait(false);
        var (member, configuration) = await patroni.ConfigureAwait(false);
        var found = new PointInTimeFound(
            request with { Target = chosen.TargetFor(request.Target) },
            chosen,
            servers,
            primary,
            target,
            member,
            configuration,
            await zabbix.ConfigureAwait(false));
        await found.RequireSameDatabaseAsync(deployment, cancellation).ConfigureAwait(false);
        var leaves = request.InPlace
            ? null
            : await target.RequireReplaceableAsync(RoomToRecover.Of(chosen.Set), cancellation).ConfigureAwait(false);
        var archiver = primary is null
            ? null
            : await deployment.Postgres.GetArchiverAsync(primary.Node, cancellation).ConfigureAwait(false);
        return found with
        {
            Off = off,
            Loss = loss,
            Leaves = found.StopsFirst ? null : leaves,
            IsArchivingBroken = archiver is { IsFailing: true } or { OldestWaiting.TotalMinutes: > 1 },
        };
    }

    private static async Task<ServerToRecover[]> FindServersAsync(
        DeploymentSession deployment, IReadOnlyList<INode> off, string run, CancellationToken cancellation)
    {
        try
        {
            return await Task.WhenAll(
                deployment.Nodes.With(NodeRole.Postgres).Except(off)
                    .Select(node => ServerToRecover.LookAsync(deployment, node, run, cancellation)))
                .ConfigureAwait(false);
        }
        catch (DrException silent) when (silent.Kind is DrErrorKind.Unreachable or DrErrorKind.Timeout)
        {
            throw PointInTimeErrors.ServerNotFenced(silent);
        }
    }

    private static ServerToRecover? FindPrimary(ServerToRecover[] servers) =>
        Array.FindAll(servers, server => server.IsWritable) switch
        {
            [] => null,
            [var one] => one,
            var several => throw PrimaryRules.SeveralServersWrite(several.Select(server => server.Node.Name)),
        };

    private static ServerToRecover FindTarget(ServerToRecover[] servers, ServerToRecover? primary, string? node)
    {
        if (node is not null)
        {
            return Array.Find(servers, server => server.Node.Name == node) ?? throw PointInTimeErrors.NotAServer(node);
        }

        return primary
            ?? throw PointInTimeErrors.PrimaryUnknown(servers.Select(server => $"{server.Node.Name}: {server.Found}"));
    }

    private static async Task<(string Member, ConfigurationToKeep Found)> FindConfigurationAsync(
        DeploymentSession deployment, INode target, IReadOnlyList<INode> off, CancellationToken cancellation)
    {
        const string Looking = "Looking for a healthy etcd member, which Patroni needs to promote a server";
        var fastest = await deployment.Etcd.FindHealthyAsync(Looking, cancellation).ConfigureAwait(false);

        // The first healthy one in the topology: the plan is made again before it runs, and must come out the same.
        var earlier = deployment.Nodes.With(NodeRole.Etcd).TakeWhile(node => node.Name != fastest).Except(off)
            .Select(node => deployment.Etcd.LookAsync(node.Name, cancellation));
        var states = await Task.WhenAll(earlier).ConfigureAwait(false);
        var member = Array.Find(states, QuorumRules.IsProvenBy)?.Name ?? fastest;
        var found = await ConfigurationToKeep.FindAsync(deployment, member, target, null, cancellation)
            .ConfigureAwait(false);
        if (found is null)
        {
            throw EtcdFreshErrors.PatroniConfigurationUnknown(DcsKeys.Folder(deployment.Patroni.Settings));
        }

        return found.IsPaused ? throw PointInTimeErrors.ClusterPaused() : (member, found);
    }

    private static async Task<IReadOnlyList<(INode Node, string Unit)>> FindZabbixAsync(
        DeploymentSession deployment, IReadOnlyList<INode> off, CancellationToken cancellation)
    {
        var servers = deployment.Nodes.With(NodeRole.ZabbixServer).Except(off);
        return await Task.WhenAll(servers.Select(FindAsync)).ConfigureAwait(false);

        async Task<(INode Node, string Unit)> FindAsync(INode node)
        {
            var platform = await NodePlatform.ReadAsync(node, cancellation).ConfigureAwait(false);
            return (node, new Topology.NodePaths(deployment.Topology, platform).ZabbixServerUnit);
        }
    }

    private async Task RequireSameDatabaseAsync(DeploymentSession deployment, CancellationToken cancellation)
    {
        var (name, database) = Array.Find(Servers, server => server.Status is not null) is { } known
            ? (known.Node.Name, known.Status!.SystemIdentifier)
            : ("Patroni's keys", await ReadFromEtcdAsync().ConfigureAwait(false));
        if (database is not null && database != Path.Set.SystemIdentifier)
        {
            throw PointInTimeErrors.OtherDatabase(Path.Set, name, database);
        }

        Task<string?> ReadFromEtcdAsync() => ConfigurationToKeep.ReadDatabaseAsync(deployment, Member, cancellation);
    }
}
