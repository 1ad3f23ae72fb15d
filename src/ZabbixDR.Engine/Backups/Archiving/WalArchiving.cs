using ZabbixDR.Engine.Runs.Locks;

namespace ZabbixDR.Engine.Backups.Archiving;

/// <summary>Turns WAL archiving on: the entry point, and what a cluster and a single server have in common.</summary>
public static class WalArchiving
{
    // For one segment of 16 MiB. After a failure, PostgreSQL tries again every minute.
    private static readonly TimeSpan s_arrival = TimeSpan.FromMinutes(2);

    /// <summary>Reads the servers and determines the changes. Changes nothing.</summary>
    /// <exception cref="DrException">
    /// Those of <see cref="EnableWalArchiving.PrepareAsync"/> or <see cref="ServerArchiving.PrepareAsync"/>.
    /// </exception>
    public static Task<IWalArchiving> PrepareAsync(
        DeploymentSession deployment, ArchivingRequest request, CancellationToken cancellation) =>
        deployment.Layout.Choose<Func<Task<IWalArchiving>>>(
            async () => await EnableWalArchiving.PrepareAsync(deployment, request, cancellation).ConfigureAwait(false),
            () => ServerArchiving.PrepareAsync(deployment, request, cancellation))();

    internal static ArchivingTarget TargetOf(DeploymentSession deployment, ArchivingRequest request) =>
        new(deployment.PgBackRest.Stanza, request.ArchiveTimeout)
        {
            Postgres = deployment.Topology.Postgres,
            Repositories = [.. deployment.Topology.PgBackRest!.Repositories.Select(one => one.Number)],
        };

    // Without a stanza every push fails, and WAL accumulates on the primary.
    internal static async Task RequireReadyAsync(
        DeploymentSession deployment, INode primary, ArchivingRequest request, CancellationToken cancellation)
    {
        var client = deployment.PgBackRest.AtMost(request.TimeLimit);
        var read = request.IsPreview ? null : await client.ReadAsync(primary, null, cancellation).ConfigureAwait(false);
        if (read?.Failures is [var failure, ..])
        {
            throw RepositoryUnready(failure);
        }
    }

    /// <summary>Closes a segment, and waits until every repository has it.</summary>
    internal static async Task CheckAsync(
        DeploymentSession deployment, INode primary, ChangePermit permit, CancellationToken cancellation)
    {
        var changing = await deployment.Nodes.ChangingAsync(primary, permit, cancellation).ConfigureAwait(false);
        var node = await SharedNode.OfAsync(changing, cancellation, permit.Command).ConfigureAwait(false);
        await deployment.PgBackRest.WorkOn(node).CheckAsync(s_arrival, cancellation).ConfigureAwait(false);
    }

    /// <error>An archiving setting did not take effect, and no restart is pending.</error>
    internal static DrException ArchivingNotInEffect(string node, string finding, string remedy) =>
        DrException.Of(DrErrorKind.Timeout, node, "Waiting for the archiving settings", finding, remedy);

    /// <error>The repository does not accept WAL yet, so archiving was not turned on.</error>
    private static DrException RepositoryUnready(DrException failure) => DrException.Refusal(
        DrErrorKind.Precondition,
        failure.Node,
        "Checking whether the repository accepts WAL",
        failure.Message,
        "Create the repository and its stanza first (Initialize-PgBackRestStanza). "
        + "With archiving on and no stanza, WAL accumulates on the primary.",
        failure)
        .Advising(RepairCmdlets.InitializeStanza);
}
