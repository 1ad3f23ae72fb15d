using ZabbixDR.Engine.Deployment;
using ZabbixDR.Engine.Etcd;
using ZabbixDR.Engine.Patroni;

namespace ZabbixDR.Engine.Recovery.Steps.Etcd;

/// <summary>The state of the etcd cluster that a fresh one will replace, as far as it still answers.</summary>
internal static class FreshState
{
    /// <summary>
    /// Finds a healthy member; null if there is none, or if all refuse our login. <see cref="EtcdAccess"/> throws in
    /// that case.
    /// </summary>
    public static async Task<string?> HealthyAsync(DeploymentSession deployment, CancellationToken cancellation)
    {
        var nodes = deployment.Nodes.With(NodeRole.Etcd);
        var looking = nodes.Select(node => deployment.Etcd.LookAsync(node.Name, cancellation));
        var found = await Task.WhenAll(looking).ConfigureAwait(false);
        return Array.Find(found, member => member.State == EtcdEndpointState.Healthy)?.Name;
    }

    /// <summary>Throws if a member answers and refuses our login. It may have a quorum with the others.</summary>
    /// <exception cref="DrException"><c>EtcdStateUnknown</c>.</exception>
    public static void RequireKnown(EtcdEndpoint[] members)
    {
        if (Array.Find(members, member => member.State == EtcdEndpointState.Refused) is { } refusing)
        {
            throw EtcdStateUnknown(refusing);
        }
    }

    /// <summary>
    /// Throws if other applications than Patroni have keys in etcd. A fresh cluster would not have them.
    /// </summary>
    /// <param name="deployment">The deployment.</param>
    /// <param name="healthy">A healthy member; null if there is none.</param>
    /// <param name="snapshot">The snapshot; null if there is none.</param>
    /// <param name="force">True to lose those keys, or to continue if they are not known.</param>
    /// <param name="cancellation">Cancels the operation.</param>
    /// <returns>What was found, as the plan shows it.</returns>
    /// <exception cref="DrException"><c>EtcdServesOthers</c>, <c>EtcdKeysUnknown</c>.</exception>
    public static async Task<string> RequireAloneAsync(
        DeploymentSession deployment,
        string? healthy,
        EtcdSnapshotCheck? snapshot,
        bool force,
        CancellationToken cancellation)
    {
        var folder = DcsKeys.Folder(deployment.Patroni.Settings);
        if (healthy is null && snapshot is null)
        {
            return force
                ? "unknown: no member answers, and there is no snapshot"
                : throw EtcdFreshErrors.EtcdKeysUnknown(folder);
        }

        var place = healthy is null ? "the snapshot" : "etcd";
        var outside = healthy is null
            ? [.. snapshot!.Folders.Where(one => !IsIn($"{folder}/", one))]
            : await deployment.Etcd
                .WithAsync(healthy, connection => EtcdKeys.OutsideAsync(connection, folder, cancellation), cancellation)
                .ConfigureAwait(false);
        if (outside.Count == 0)
        {
            return $"in {place} all under {folder}";
        }

        return force
            ? $"in {place} others too, which the new cluster will not have: {Some(outside)}"
            : throw EtcdFreshErrors.EtcdServesOthers(place, folder, Some(outside));
    }

    /// <summary>Throws if users, roles or passwords were changed after the snapshot was taken.</summary>
    /// <exception cref="DrException"><c>SnapshotUsersOld</c>.</exception>
    public static async Task RequireSameUsersAsync(
        DeploymentSession deployment, string healthy, EtcdSnapshotCheck snapshot, CancellationToken cancellation)
    {
        var (revision, grants) = await deployment.Etcd
            .WithAsync(healthy, connection => EtcdUsers.ReadGrantsAsync(connection, cancellation), cancellation)
            .ConfigureAwait(false);
        var isOlder = revision > 0 && snapshot.AuthRevision is { } then && then != revision;
        if (isOlder || !grants.SequenceEqual(snapshot.Grants, StringComparer.Ordinal))
        {
            throw EtcdFreshErrors.SnapshotUsersOld(snapshot, healthy);
        }
    }

    /// <error>etcd refuses the login, so it is unknown whether it works.</error>
    private static DrException EtcdStateUnknown(EtcdEndpoint member) => DrException.Of(
        DrErrorKind.Authentication,
        member.Name,
        "Checking whether etcd works",
        $"it answers and refuses our login, so it may work: {member.Reason ?? "no reason was given"}",
        "Correct the login first: etcd.user, etcd.password or the certificate in the topology file. "
            + "Do not repair or restore etcd because of this. Nothing was changed.");

    private static bool IsIn(string prefix, string folder) => $"{folder}/".StartsWith(prefix, StringComparison.Ordinal);

    private static string Some(IReadOnlyList<string> names)
    {
        const int Enough = 3;
        return string.Join(", ", names.Take(Enough)) + (names.Count > Enough ? " and more" : "");
    }
}
