using ZabbixDR.Engine.Observation;
using ZabbixDR.Engine.Recovery.Steps.Configuration;
using ZabbixDR.Engine.Recovery.Steps.Etcd;
using ZabbixDR.Engine.Recovery.Steps.Hosts;
using ZabbixDR.Engine.Runs.Locks;

namespace ZabbixDR.Engine.Recovery.Everything;

/// <summary>The preconditions that both parts of the rebuild of a whole deployment share.</summary>
internal static class RebuildRules
{
    public const StateParts Parts = StateParts.Etcd | StateParts.ServerProcesses;

    /// <summary>Reads the archives, if there are any, and all hosts, while the state is being read.</summary>
    /// <exception cref="DrException">
    /// Those of the archives; else <c>HostsNotPrepared</c>, <c>LockHeld</c>, and those of a host that does not answer
    /// or is another one than the topology names.
    /// </exception>
    public static async Task<(ArchivesToRestore? Archives, IReadOnlyList<NewHost> Hosts, DeploymentState State)>
        ReadAsync(
            DeploymentSession deployment,
            IReadOnlyDictionary<string, string>? paths,
            Task<DeploymentState> state,
            CancellationToken cancellation)
    {
        var hosts = ReadHostsAsync(deployment, cancellation);
        var archives = paths is null ? null : ArchivesToRestore.CheckAsync(deployment, paths, cancellation);
        await Task.WhenAll(archives ?? Task.CompletedTask, hosts, state).ConfigureAwait(false);
        return (
            archives is null ? null : await archives.ConfigureAwait(false),
            await hosts.ConfigureAwait(false),
            await state.ConfigureAwait(false));
    }

    private static async Task<IReadOnlyList<NewHost>> ReadHostsAsync(
        DeploymentSession deployment, CancellationToken cancellation)
    {
        var hosts = await NewHost.LookAsync(deployment, deployment.Nodes.All, cancellation).ConfigureAwait(false);

        // An interrupted rebuild has started parts of the deployment. It must be resumed.
        await NodeLock.RequireFreeAsync(hosts.Select(host => host.Node), cancellation).ConfigureAwait(false);
        return hosts;
    }

    /// <summary>Refuses hosts that lack their packages. The old hosts are null if they are not known.</summary>
    /// <exception cref="DrException"><c>HostsNotPrepared</c>.</exception>
    public static async Task<IReadOnlyList<NewHost>> RequirePreparedAsync(
        DeploymentSession deployment,
        IReadOnlyList<NewHost> hosts,
        IReadOnlyDictionary<string, ArchivedNode>? archived,
        CancellationToken cancellation)
    {
        hosts = await Task.WhenAll(hosts.Select(host => HostSoftware.CompareAsync(
            deployment, host, archived?[host.Node.Name], libraries: null, cancellation))).ConfigureAwait(false);
        SiteErrors.RequirePrepared(hosts, archived);
        return hosts;
    }

    /// <summary>Refuses a deployment of which anything works, or may work.</summary>
    /// <exception cref="DrException">
    /// <c>DeploymentNotLost</c>, <c>EtcdStateUnknown</c>, <c>EtcdSplit</c>, and the failure of a server.
    /// </exception>
    public static void RequireLost(DeploymentState state)
    {
        if (state.Servers.Select(server => server.Postgres.Unknown).OfType<DrException>().FirstOrDefault() is { } why)
        {
            throw why;
        }

        // A package may have started etcd on a new host. Only a cluster that Patroni has used is worth something.
        EtcdAccess.RequireKnown(state);
        state.RequireOneUsedEtcdCluster("Preparing to rebuild the whole deployment from backups");
        if (state.HealthyEtcdMember() is { } healthy && state.RequireDatabaseInEtcd() is not null)
        {
            throw DeploymentNotLost(state, healthy, "etcd there works, and has Patroni's keys");
        }

        if (state.Servers.FirstOrDefault(server => !server.Postgres.IsStopped && !server.IsEmpty) is { } running)
        {
            throw DeploymentNotLost(state, running.Name, $"PostgreSQL there {running.Postgres.Evidence}");
        }
    }

    /// <error>A part of the deployment still works, so a full restore is refused.</error>
    private static DrException DeploymentNotLost(DeploymentState state, string node, string found) =>
        DrException.Refusal(
            DrErrorKind.Precondition,
            node,
            "Preparing to rebuild the whole deployment from backups",
            found,
            RebuildLayout.Of(state.Topology).IfNotLost);

    /// <exception cref="DrException"><c>ZabbixWouldUpgrade</c>.</exception>
    public static void RequireNoUpgrade(IEnumerable<NewHost> hosts, bool isAllowed)
    {
        var servers = hosts.Where(host => host.Node.Definition.Roles.Contains(NodeRole.ZabbixServer)).ToList();
        if (!isAllowed && servers is [{ Zabbix: { } first }, ..]
            && servers.TrueForAll(host => host.Zabbix is { IsUpgrade: true }))
        {
            throw first.ZabbixWouldUpgrade(
                    servers[0].Node.Name,
                    $"Install Zabbix {first.Schema} on the new hosts. Or repeat the command with -LeaveZabbixStopped, "
                        + "or with -UpgradeSchema to upgrade after a full backup.")
                .After(ChangeReport.Nothing);
        }
    }
}
