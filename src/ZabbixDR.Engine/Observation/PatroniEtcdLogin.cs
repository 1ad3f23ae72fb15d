using ZabbixDR.Engine.Etcd;
using ZabbixDR.Engine.Patroni.Config;

namespace ZabbixDR.Engine.Observation;

/// <summary>
/// A running Patroni reads the cluster from the cache of its watch, and keeps its lock by a lease (dcs/etcd3.py). So it
/// can look healthy long after etcd has lost its user. Only a new login shows that.
/// </summary>
internal static class PatroniEtcdLogin
{
    /// <summary>Null if Patroni has no user, or uses the API v2, which has users of its own.</summary>
    public static EtcdLogin? Of(DrTopology topology, PatroniOnNode patroni) =>
        patroni.File.EtcdUser is { } user && patroni.EtcdPassword() is { } password
            ? new(user, password, FolderOf(patroni.File, topology.Patroni!))
            : null;

    /// <summary>The refusal of the running etcd; null if it accepts the login, or has no healthy member.</summary>
    /// <exception cref="DrException">Those of a connection to the member.</exception>
    public static Task<string?> FindRefusalAsync(
        DeploymentSession deployment, DeploymentState state, EtcdLogin? login, CancellationToken cancellation) =>
        login is not null && state.HealthyEtcdMember() is { } member
            ? deployment.Etcd.WithAsync(member, etcd => login.FindRefusalAsync(etcd, cancellation), cancellation)
            : Task.FromResult<string?>(null);

    // The user may be limited to its prefix. An outdated topology would then get a refusal from a healthy etcd.
    private static string FolderOf(PatroniFile file, PatroniSettings settings) =>
        PatroniFolder.Of(file.Namespace, file.Scope ?? settings.Scope);
}
