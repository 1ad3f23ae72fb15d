using ZabbixDR.Engine.PgBackRest;
using ZabbixDR.Engine.PgBackRest.Keeping;

namespace ZabbixDR.Engine.Recovery.Steps.Postgres;

/// <summary>The steps that follow the recovery of a server, once it is the primary.</summary>
internal static class FinalSteps
{
    /// <summary>Takes a full backup. It expires nothing, and needs no standby.</summary>
    /// <param name="node">The node that runs the backup.</param>
    /// <param name="repository">The repository's number.</param>
    /// <param name="size">The size of the database, in bytes.</param>
    /// <param name="keep">The mark that protects the set; null for none.</param>
    public static TakeFullBackup BackUp(
        DeploymentSession deployment, INode node, int repository, long size, string run, KeepMark? keep = null)
    {
        var request = new BackupRequest(PgBackRestBackupType.Full, repository, BackupRequest.DefaultTimeLimit);
        var command = deployment.PgBackRest.BackupCommand(
            node, request with { KeepsAll = true, IsFromPrimary = true, Run = run, Keep = keep });
        return TakeFullBackup.Plan(node, command, repository, size, run);
    }

    /// <summary>
    /// Deletes the files of the run's units. Most units do so at their end. Those of the server stay, and those of an
    /// interrupted run may.
    /// </summary>
    public static IEnumerable<DrPlanStep> DeleteWorkFiles(ServerToRecover target, INode backupNode)
    {
        string[] units = [RestoreBackupSet.IdOn(target.Node), StandaloneServer.Step];
        var why = "They are no longer needed."
            + (target.HasData ? $" {target.AsidePath} stays: Remove-PgKeptData removes it." : "");
        return backupNode.Name == target.Node.Name
            ? [Delete(target.Node, target.Run, why, [.. units, TakeFullBackup.Name])]
            : [Delete(target.Node, target.Run, why, units), DeleteBackupFiles(backupNode, target.Run)];
    }

    /// <summary>Deletes what the backup's unit leaves if the run is interrupted while it runs.</summary>
    public static DrPlanStep DeleteBackupFiles(INode node, string run) =>
        Delete(node, run, "They are no longer needed. The backup stays.", TakeFullBackup.Name);

    private static EndUnits Delete(INode node, string run, string why, params string[] units) =>
        EndUnits.Plan(node, run, "Delete the run's work files", why, units) with { Destructive = false };
}
