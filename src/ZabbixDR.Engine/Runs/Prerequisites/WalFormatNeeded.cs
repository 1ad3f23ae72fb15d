using ZabbixDR.Engine.PgBackRest.Wal;

namespace ZabbixDR.Engine.Runs.Prerequisites;

/// <summary>The layout of the server's WAL pages is known, so that a script can read their headers.</summary>
internal sealed record WalFormatNeeded(string Node) : Prerequisite(Node)
{
    public override Task TryAsync(DeploymentSession deployment, CancellationToken cancellation) =>
        FindRefusal(deployment.Topology.Postgres?.Version) is { } refusal
            ? Task.FromException(refusal)
            : Task.CompletedTask;

    internal DrException? FindRefusal(int? version) =>
        version > WalFormat.NewestKnown ? WalFormatUnknown(version.Value) : null;

    /// <error>The plan must read WAL of a PostgreSQL that is newer than ZabbixDR knows.</error>
    private DrException WalFormatUnknown(int version) => DrException.Refusal(
        DrErrorKind.Precondition,
        Node,
        "Saving the WAL that is not archived",
        $"ZabbixDR does not know the WAL format of PostgreSQL {version}, so it could leave out the last commits",
        "Upgrade ZabbixDR.");
}
