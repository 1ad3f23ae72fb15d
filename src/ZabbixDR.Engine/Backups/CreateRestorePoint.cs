using ZabbixDR.Engine.Runs.Locks;

namespace ZabbixDR.Engine.Backups;

/// <summary>Makes a restore point on the primary, and waits until it is archived.</summary>
public static class CreateRestorePoint
{
    /// <summary>Makes it.</summary>
    /// <param name="name">The name of the restore point.</param>
    /// <param name="limit">The time limit for the archive.</param>
    /// <exception cref="DrException"><c>RestorePointNotArchived</c>, and those of the node and psql.</exception>
    public static async Task<PgRestorePoint> RunAsync(
        DeploymentSession deployment, INode primary, string name, TimeSpan limit, ChangePermit permit,
        CancellationToken cancellation)
    {
        // With an empty command, PostgreSQL keeps the WAL. Without archive_mode, nothing would seem to wait.
        var archiver = await deployment.Postgres.GetArchiverAsync(primary, cancellation).ConfigureAwait(false);
        if (archiver.ArchiveMode == PgArchiveMode.Off)
        {
            throw RestorePointNotArchived(primary, name, "archive_mode is off, so it was not created");
        }

        var changing = await deployment.Nodes.ChangingAsync(primary, permit, cancellation).ConfigureAwait(false);
        var node = await SharedNode.OfAsync(changing, cancellation).ConfigureAwait(false);
        var hex = Convert.ToHexString(Encoding.UTF8.GetBytes(name));
        var psql = Psql.OnCluster(
            deployment.Topology.Postgres!,
            $"SELECT pg_create_restore_point(convert_from(decode('{hex}', 'hex'), 'UTF8'))",
            "SELECT clock_timestamp()",
            "SELECT pg_logical_emit_message(true, 'zabbixdr', 'restore point')",
            "SELECT pg_walfile_name(pg_switch_wal())");
        var said = (await psql.RunAsync(node, cancellation).ConfigureAwait(false)).Lines;
        if (!await WalArchiver.WaitAsync(deployment.Postgres, primary, said[^1], limit, cancellation)
            .ConfigureAwait(false))
        {
            throw RestorePointNotArchived(primary, name, $"it was created, but {said[^1]} is not archived yet");
        }

        return new PgRestorePoint
        {
            Name = name,
            Lsn = PgLsn.Parse(said[0]),
            Time = DateTimeOffset.Parse(said[1], CultureInfo.InvariantCulture),
            Node = primary.Name,
        };
    }

    /// <error>Recovery to a restore point is not possible, because its WAL is not archived.</error>
    private static DrException RestorePointNotArchived(INode primary, string name, string why) => DrException.Of(
        DrErrorKind.Precondition,
        primary.Name,
        $"Archiving the restore point {name}",
        why,
        "Do not rely on it. Debug-DrDeployment finds the cause, and Enable-PgWalArchiving turns archiving on.")
        .Advising(RepairCmdlets.EnableArchiving);
}
