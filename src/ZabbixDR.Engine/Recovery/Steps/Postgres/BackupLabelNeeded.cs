using ZabbixDR.Engine.Nodes.Probes;
using ZabbixDR.Engine.PgBackRest.Info;
using ZabbixDR.Engine.Runs.Prerequisites;

namespace ZabbixDR.Engine.Recovery.Steps.Postgres;

/// <summary>No label in a repository is later than the one that a new full backup would get.</summary>
/// <param name="Reader">The node that runs the backup.</param>
/// <param name="Primary">The server whose clock gives the new label.</param>
/// <param name="Repository">The repository's number.</param>
/// <param name="IsFinal">Whether the run can end without the backup.</param>
internal sealed record BackupLabelNeeded(string Reader, string Primary, int Repository, bool IsFinal)
    : Prerequisite(Node: null)
{
    public override async Task TryAsync(DeploymentSession deployment, CancellationToken cancellation)
    {
        // A new host may reach the repository only after the run has restored its files. So only a label that is
        // found counts.
        var (label, _) = await DrException.TryAsync(() => FindAsync(deployment, cancellation)).ConfigureAwait(false);
        if (label is { BlocksFull: true })
        {
            throw FullBackupBlocked(label);
        }
    }

    private async Task<FutureLabel?> FindAsync(DeploymentSession deployment, CancellationToken cancellation)
    {
        var node = deployment.Nodes.Get(Reader);
        var content = deployment.PgBackRest.ReadAsync(node, Repository, cancellation);
        var history = deployment.PgBackRest.ListHistoryAsync(node, Repository, cancellation);
        var clock = NodeClock.ReadOnceAsync(deployment.Nodes.Get(Primary), cancellation);
        await Task.WhenAll(content, history, clock).ConfigureAwait(false);
        return FutureLabel.In(
            Repository,
            (await content.ConfigureAwait(false)).Backups,
            await history.ConfigureAwait(false),
            Clock.Now + (await clock.ConfigureAwait(false)).CertainSkew);
    }

    /// <error>A backup label in the future would make the full backup of a recovery fail.</error>
    private DrException FullBackupBlocked(FutureLabel label) => DrException.Of(
        DrErrorKind.Precondition,
        Reader,
        "Checking that the database can be backed up",
        label.Finding,
        IsFinal
            ? "The service comes back before that backup. If it fails, end the run with Resume-DrRun -SkipBackup, and "
                + "then follow Get-DrScenario."
            : "Test-DrReadiness backup.label,node.clock shows how to fix this.");
}
