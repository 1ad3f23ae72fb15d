using ZabbixDR.Engine.Etcd;
using ZabbixDR.Engine.Patroni;
using ZabbixDR.Engine.Recovery.Steps.Patroni;

namespace ZabbixDR.Engine.Recovery.EtcdRestore;

/// <summary>
/// Checks that a snapshot is of this deployment. Patroni stores PostgreSQL's system identifier under <c>initialize</c>,
/// and refuses to start if the database has another one (patroni/ha.py, "system ID mismatch"). With the snapshot of
/// another deployment, etcd would work, and PostgreSQL would have no leader.
/// </summary>
internal static class SnapshotFit
{
    /// <summary>
    /// Throws if the snapshot is of another deployment, or if the topology's login does not work with it.
    /// </summary>
    /// <param name="snapshot">The snapshot. Its pages are valid.</param>
    /// <param name="patronis">The state of the PostgreSQL servers.</param>
    /// <param name="accepted">The risks that the operator accepts.</param>
    /// <exception cref="DrException">
    /// <c>SnapshotOfAnotherCluster</c>, <c>SnapshotWithoutAuth</c>, <c>SnapshotWithoutUser</c>.
    /// </exception>
    public static void Require(
        DeploymentSession deployment, EtcdSnapshotCheck snapshot, IEnumerable<PatroniToReplace> patronis,
        EtcdRestoreRisks accepted)
    {
        var user = deployment.Topology.Etcd?.User;
        if (snapshot.AuthEnabled is true && user is not null && !snapshot.Users.Contains(user))
        {
            throw SnapshotWithoutUser(snapshot, user);
        }

        if (snapshot.AuthEnabled is not true && user is not null
            && !accepted.HasFlag(EtcdRestoreRisks.NoAuthentication))
        {
            throw SnapshotWithoutAuth(snapshot, user);
        }

        if (deployment.Topology.Patroni is not null && !accepted.HasFlag(EtcdRestoreRisks.OtherDeployment)
            && FindDifference(deployment.Patroni.Settings, snapshot, patronis) is { } reason)
        {
            throw SnapshotOfAnotherCluster(snapshot, reason);
        }
    }

    /// <summary>
    /// Throws if etcd would not start on the restored data. From 3.6 on, it refuses that of a newer minor version
    /// (server/storage/schema/schema.go, Validate), which etcdutl restores without a word.
    /// </summary>
    /// <exception cref="DrException"><c>SnapshotOfNewerEtcd</c>.</exception>
    public static void RequireReadable(EtcdSnapshotCheck snapshot, string node, string installed)
    {
        if (EtcdVersions.Minor(installed) is { } own && own >= new Version(3, 6)
            && EtcdVersions.Minor(snapshot.StorageVersion ?? snapshot.ClusterVersion) is { } taken && taken > own)
        {
            throw SnapshotOfNewerEtcd(snapshot, node, taken, own);
        }
    }

    private static string? FindDifference(
        PatroniSettings settings, EtcdSnapshotCheck snapshot, IEnumerable<PatroniToReplace> patronis)
    {
        var folder = DcsKeys.Folder(settings);
        if (snapshot.Patroni.FirstOrDefault(scope => scope.Path == folder) is not { } found)
        {
            var others = string.Join(", ", snapshot.Patroni.Select(scope => scope.Path));
            return $"it contains no Patroni keys under {folder}" + (others.Length == 0 ? "" : $", only under {others}");
        }

        if (found.SystemIdentifier is not { } database)
        {
            return $"it has no {folder}/initialize: it was taken before the database was created";
        }

        var other = patronis.FirstOrDefault(patroni => (patroni.SystemIdentifier ?? database) != database);
        return other is null
            ? null
            : $"it belongs to the database {database}, and {other.Node.Name} has {other.SystemIdentifier}";
    }

    /// <error>The etcd snapshot belongs to another deployment.</error>
    private static DrException SnapshotOfAnotherCluster(EtcdSnapshotCheck snapshot, string reason) => DrException.Of(
        DrErrorKind.InvalidData,
        null,
        $"Checking that {snapshot.Path} belongs to this deployment",
        reason,
        "Choose a snapshot of this deployment (Get-EtcdSnapshot; Test-EtcdSnapshot shows Patroni's keys in each). "
            + "With -Accept OtherDeployment this one is restored anyway, and Patroni will not start on it.");

    /// <error>The snapshot is from a newer etcd version than the installed one.</error>
    private static DrException SnapshotOfNewerEtcd(
        EtcdSnapshotCheck snapshot, string node, Version taken, Version installed) => DrException.Refusal(
        DrErrorKind.Precondition,
        node,
        $"Checking the version of {snapshot.Path}",
        $"it is from etcd {taken}, and etcd {installed} cannot start from it",
        $"Choose a snapshot from before the upgrade, or install etcd {taken}.");

    /// <error>Authentication is off in the snapshot, and the topology has a login.</error>
    private static DrException SnapshotWithoutAuth(EtcdSnapshotCheck snapshot, string user) => DrException.Of(
        DrErrorKind.InvalidData,
        null,
        $"Checking the users in {snapshot.Path}",
        $"authentication is off in it, and the topology logs in as {user}. "
            + "After the restore, anyone who can reach etcd could use it",
        "Choose a later snapshot; or use -Accept NoAuthentication, and turn authentication on again "
            + "afterwards (etcdctl auth enable).");

    /// <error>The snapshot lacks the etcd user of the topology.</error>
    private static DrException SnapshotWithoutUser(EtcdSnapshotCheck snapshot, string user) => DrException.Of(
        DrErrorKind.InvalidData,
        null,
        $"Checking the users in {snapshot.Path}",
        $"it has no user {user}, which the topology logs in as. "
            + $"After the restore, etcd would refuse our login. Its users are {string.Join(", ", snapshot.Users)}",
        "Choose another snapshot, "
            + "or name one of its users in etcd.user of the topology, with the password that it had then.");
}
