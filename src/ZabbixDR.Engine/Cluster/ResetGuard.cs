using ZabbixDR.Engine.Observation;
using ZabbixDR.Engine.Observation.Diagnosis;
using ZabbixDR.Engine.Patroni.Promotion;

namespace ZabbixDR.Engine.Cluster;

/// <summary>
/// A standby may be the only other copy of the database. Its data is deleted only if the new standby could follow, and
/// if nothing is lost with it that the user has not given up.
/// </summary>
public static class ResetGuard
{
    private const string Tried = "Reinitializing the replica";

    /// <summary>Tries what the new standby will need. Changes nothing.</summary>
    /// <returns>The WAL that only this server has, if it may be discarded; else null.</returns>
    /// <exception cref="DrException">
    /// <c>ReplicationLoginFails</c>, <c>BackupCannotFollow</c>, <c>ReplicaHasUniqueWal</c>, and those of finding the
    /// primary.
    /// </exception>
    public static async Task<string?> RequireAsync(
        DeploymentSession deployment, ResetPatroniMember reset, bool discardWal, CancellationToken cancellation)
    {
        const StateParts Parts = StateParts.ServerDetails | StateParts.Nodes | StateParts.Backups;
        var state = await ReadDeployment.PartsAsync(deployment, Parts, deployment.Limits().Usual, cancellation)
            .ConfigureAwait(false);
        state = await ReadDeployment.WithLateBackupsAsync(deployment, state, cancellation).ConfigureAwait(false);
        var primary = state.RequireProvenPrimary();
        state = await MissingFiles.AddAsync(deployment, state, cancellation).ConfigureAwait(false);
        var leader = state.MemberOf(primary);
        var source = new DatabaseAddress(
            leader?.Host ?? primary.Node.Address, leader?.Port ?? state.Topology.Postgres!.Port);
        var login = PromotionRules.MustNotStream(reset.Member)
            ? null
            : await PatroniLogins.TryReplicationAsync(state.Topology, reset.Node, source, cancellation)
                .ConfigureAwait(false);
        var server = state.Servers.First(one => one.Name == reset.Node.Name);
        var check = await RebuildCheck.ReadAsync(deployment, state, server, cancellation).ConfigureAwait(false);
        return Evaluate(server.Name, login, check, discardWal);
    }

    // A primary without a free WAL sender gets one back when the old standby stops.
    internal static string? Evaluate(string node, LoginResult? login, RebuildCheck check, bool discardWal) =>
        (login, check) switch
        {
            ({ Outcome: LoginOutcome.Refused or LoginOutcome.Unreachable }, _) =>
                throw ReplicationLoginFails(node, login.Text),
            (_, { HasOtherRecords: true }) when !discardWal =>
                throw ReplicaHasUniqueWal(node, $"{check.UniqueWal}: {check.Divergence}"),
            (_, { BackupFault: { } fault }) => throw BackupCannotFollow(node, fault),
            (_, { UniqueWal: { } wal }) when !discardWal => throw ReplicaHasUniqueWal(node, wal),
            _ => check.UniqueWal,
        };

    /// <error>The replica cannot log in to the primary for replication, so it could not stream after a rebuild.</error>
    private static DrException ReplicationLoginFails(string node, string error) => DrException.Refusal(
        DrErrorKind.Precondition,
        node,
        Tried,
        $"its replication login to the primary fails, and would still fail after a rebuild ({error})",
        "Correct the password of postgresql.authentication.replication, pg_hba.conf, or network access to the "
            + "primary's port. The replica may then resume replication by itself.");

    /// <error>Patroni would rebuild the replica from a backup from which it cannot follow the primary.</error>
    private static DrException BackupCannotFollow(string node, string fault) => DrException.Refusal(
        DrErrorKind.Precondition,
        node,
        Tried,
        $"Patroni would restore a backup, and {fault}",
        "Run Invoke-PgBackRestBackup -Type Full first.");

    /// <error>The replica has WAL that neither the primary nor the archive has.</error>
    private static DrException ReplicaHasUniqueWal(string node, string wal) => DrException.Refusal(
        DrErrorKind.Precondition,
        node,
        Tried,
        $"only this server has {wal}",
        "Copy its data directory if anyone might need that WAL. Then repeat the command with -DiscardWal.");
}
