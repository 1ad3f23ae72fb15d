using ZabbixDR.Engine.Deployment;
using ZabbixDR.Engine.Recovery.Steps.Configuration;
using ZabbixDR.Engine.Recovery.Steps.Etcd;
using ZabbixDR.Engine.Recovery.Steps.Hosts;
using ZabbixDR.Engine.Recovery.Steps.Patroni;
using ZabbixDR.Engine.Recovery.Steps.Postgres;
using ZabbixDR.Engine.Runs.Locks;

namespace ZabbixDR.Engine.Recovery.Everything;

/// <summary>The new hosts of a deployment of which nothing works any more.</summary>
/// <param name="Hosts">All hosts.</param>
/// <param name="Servers">Those with PostgreSQL.</param>
internal sealed record LostDeployment(IReadOnlyList<NewHost> Hosts, IReadOnlyList<ServerToRecover> Servers)
{
    /// <summary>Checks that nothing works any more, and that all hosts have their packages.</summary>
    /// <param name="deployment">The deployment.</param>
    /// <param name="archived">The old hosts by name; null if not known.</param>
    /// <param name="run">The run.</param>
    /// <param name="cancellation">Cancels the operation.</param>
    /// <exception cref="DrException">
    /// <c>HostsNotPrepared</c>, <c>DeploymentNotLost</c>, <c>EtcdStateUnknown</c>, <c>LockHeld</c>, and those of a host
    /// that does not answer or is another one than the topology names.
    /// </exception>
    public static async Task<LostDeployment> FindAsync(
        DeploymentSession deployment,
        IReadOnlyDictionary<string, ArchivedNode>? archived,
        string run,
        CancellationToken cancellation)
    {
        var hosts = await NewHost.LookAsync(deployment, deployment.Nodes.All, cancellation).ConfigureAwait(false);

        // An interrupted rebuild has started parts of the deployment. It must be resumed.
        await NodeLock.RequireFreeAsync(hosts.Select(host => host.Node), cancellation).ConfigureAwait(false);
        hosts = await Task.WhenAll(hosts.Select(host => HostSoftware.CompareAsync(
            deployment, host, archived?[host.Node.Name], libraries: null, cancellation))).ConfigureAwait(false);
        SiteErrors.RequirePrepared(hosts, archived);
        var checking = RequireNoKeysAsync(deployment, cancellation);
        var servers = await Task.WhenAll(deployment.Nodes.With(NodeRole.Postgres)
            .Select(node => ServerToRecover.LookAsync(deployment, node, run, cancellation))).ConfigureAwait(false);
        await checking.ConfigureAwait(false);
        return Array.Find(servers, server => server.Status is not null || server.State.IsStarting) is { } running
            ? throw DeploymentNotLost(running.Node.Name, $"PostgreSQL there {running.State.Evidence}")
            : new LostDeployment(hosts, servers);
    }

    // A package may have started etcd on a new host. Only a cluster that Patroni has used is worth something.
    private static async Task RequireNoKeysAsync(DeploymentSession deployment, CancellationToken cancellation)
    {
        var members = await Task.WhenAll(deployment.Nodes.With(NodeRole.Etcd)
            .Select(node => deployment.Etcd.LookAsync(node.Name, cancellation))).ConfigureAwait(false);
        FreshState.RequireKnown(members);
        if (Array.Find(members, member => member.State == EtcdEndpointState.Healthy) is { } healthy
            && await ConfigurationToKeep.ReadDatabaseAsync(deployment, healthy.Name, cancellation).ConfigureAwait(false)
                is not null)
        {
            throw DeploymentNotLost(healthy.Name, "etcd there works, and has Patroni's keys");
        }
    }

    /// <error>A part of the deployment still works, so a full restore is refused.</error>
    private static DrException DeploymentNotLost(string node, string found) => DrException.Of(
        DrErrorKind.Precondition,
        node,
        "Preparing to rebuild the whole deployment from backups",
        found,
        "Nothing was changed. If a part of the deployment works, rebuild the rest with Restore-DrSite. To recover the "
            + "database alone, use Restore-PgPointInTime.");
}
