using ZabbixDR.Engine.Observation.Diagnosis;
using ZabbixDR.Engine.Runs.Prerequisites;

namespace ZabbixDR.Engine.Recovery.Steps.Postgres;

/// <summary>No pgbackrest stop is in effect on a node. Otherwise the run fails after its point of no return.</summary>
internal sealed record PgBackRestStartNeeded(string Node) : Prerequisite(Node)
{
    public override async Task TryAsync(DeploymentSession deployment, CancellationToken cancellation)
    {
        // A backup may work although its settings cannot be read here. So only a file that is found refuses the run.
        var node = deployment.Nodes.Get(Node!);
        var files = await DrException.UnlessAbsentAsync(() => StopFile.ReadAsync(deployment, node, cancellation))
            .ConfigureAwait(false);
        if (files is [_, ..])
        {
            throw PgBackRestStopped(files);
        }
    }

    /// <error>pgbackrest stop would block the backup at the end of a recovery.</error>
    private DrException PgBackRestStopped(IReadOnlyList<StopFile> files) => DrException.Refusal(
        DrErrorKind.Precondition,
        Node,
        "Checking that the recovered database can be backed up",
        $"somebody ran pgbackrest stop: {files[0].Path} blocks archiving and backups",
        $"Run as {files[0].User} on {Node}: {StopFile.StartOf(files)}");
}
