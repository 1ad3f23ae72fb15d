using ZabbixDR.Engine.Deployment;
using ZabbixDR.Engine.Nodes;
using ZabbixDR.Engine.Patroni;
using ZabbixDR.Engine.Postgres;

namespace ZabbixDR.Engine.Cluster;

/// <summary>
/// Finds the primary: the node whose Patroni reports a running primary and whose PostgreSQL is not in recovery. Both
/// are asked on that node itself. Neither the leader lock nor the answer 200 to /primary is proof enough.
/// </summary>
public static class FindPrimary
{
    /// <summary>The id of the error where no node is known to be a primary.</summary>
    public const string NoneId = nameof(NoPrimary);

    /// <summary>
    /// How long the other nodes have to report that they are a primary too, once one was found. It does not depend on
    /// the size of the database. Without it, a dead host that does not refuse would cost its whole connect timeout.
    /// </summary>
    private static readonly TimeSpan Grace = TimeSpan.FromSeconds(3);

    /// <summary>Asks every node with role postgres, all at once.</summary>
    /// <exception cref="DrException">
    /// <c>NoPrimary</c>, with each node's reason. If a server could not be asked, the error has the kind of that
    /// failure: the server may be a primary. <c>SeveralPrimaries</c>, where more than one server accepts writes: none
    /// is chosen. PostgreSQL's failure, where Patroni reports a running primary whose PostgreSQL does not answer, even
    /// if there is another primary. <c>SectionMissing</c>, where the topology has no section patroni or postgres.
    /// </exception>
    public static async Task<PrimaryNode> RunAsync(DeploymentSession deployment, CancellationToken cancellation)
    {
        var (patroni, postgres) = (deployment.Patroni, deployment.Postgres);
        var outcomes = await FirstAnswer.AskAsync(
            patroni.Nodes,
            (node, token) => CheckAsync(node, patroni, postgres, token),
            check => check.Primary is not null,
            Grace,
            cancellation).ConfigureAwait(false);
        var writable = outcomes.Where(outcome => outcome.Value is { IsWritable: true }).ToList();
        if (writable.Count > 1)
        {
            throw SeveralPrimaries(writable.Select(outcome => $"{outcome.Node.Name}: {outcome.Value!.Finding}"));
        }

        var checks = outcomes.Select(outcome => outcome.Value).OfType<PrimaryCheck>().ToList();
        var primary = checks.Select(check => check.Primary).FirstOrDefault(found => found is not null);

        // A server that Patroni calls a primary, and that does not answer, may be a second one.
        var mayBeSecond = checks.Exists(check => check is { Unproven: not null, Server.Unknown: not null });
        if (checks.Find(check => check.Unproven is not null) is { } unproven && (primary is null || mayBeSecond))
        {
            throw unproven.Unproven!;
        }

        var unknown = outcomes
            .Select(outcome => outcome.Value is { } check ? check.Server.Unknown : outcome.Failure)
            .OfType<DrException>().ToList();
        return primary is null
            ? throw NoPrimary(outcomes, unknown.FirstOrDefault()?.Kind ?? DrErrorKind.Precondition)
            : primary with { Unknown = unknown };
    }

    // PostgreSQL is asked even where Patroni does not answer: a server that accepts writes without it must be found.
    private static async Task<PrimaryCheck> CheckAsync(
        INode node, PatroniClient patroni, PostgresClient postgres, CancellationToken cancellation)
    {
        var asked = DrException.TryAsync(() => patroni.GetStatusAsync(node, cancellation));
        var server = await ServerState.ReadAsync(postgres, node, cancellation).ConfigureAwait(false);
        var (member, memberFailure) = await asked.ConfigureAwait(false);
        var byPatroni = member is null ? memberFailure!.Finding : $"Patroni says {member.RoleWord}, {member.StateWord}";
        var isWritable = server is { Unknown: null, IsWritable: true };
        var byPostgres = isWritable ? "PostgreSQL is not in recovery" : "PostgreSQL is in recovery";
        var isPrimary = member is { IsRunningPrimary: true };
        return new PrimaryCheck
        {
            Finding = $"{byPatroni}; {server.Failure?.Finding ?? byPostgres}",
            Server = server,
            Failures = [.. new[] { memberFailure, server.Failure }.OfType<DrException>()],
            IsWritable = isWritable,
            Primary = isWritable && isPrimary ? PrimaryOn(node, server.Status!) : null,
            Unproven = isPrimary ? server.Failure : null,
        };
    }

    private static PrimaryNode PrimaryOn(INode node, PostgresStatus status) =>
        new(node, status.Timeline, status.Lsn!.Value, status.SystemIdentifier);

    /// <error>No node is a running primary.</error>
    private static DrException NoPrimary(IReadOnlyList<NodeOutcome<PrimaryCheck>> outcomes, DrErrorKind kind)
    {
        var findings = outcomes.Select(
            outcome => $"{outcome.Node.Name}: {outcome.Value?.Finding ?? outcome.Failure!.Finding}");
        var failures = new NodeFailures(outcomes.SelectMany(
            outcome => outcome.Value?.Failures ?? [outcome.Failure!],
            (outcome, failure) => (outcome.Node.Name, failure)));
        var remedy = $"{failures.Remedies} Get-DrScenario tells whether a failover is in progress, and what to do.";
        return DrException.Of(
            kind,
            null,
            "Finding the primary",
            $"no node is a running primary ({string.Join("; ", findings)})",
            remedy.TrimStart());
    }

    /// <error>Split brain: more than one server accepts writes.</error>
    private static DrException SeveralPrimaries(IEnumerable<string> findings) => DrException.Of(
        DrErrorKind.Precondition,
        null,
        "Finding the primary",
        $"more than one server accepts writes ({string.Join("; ", findings)})",
        "This is a split brain. Fence all but the right one at once: their data diverges with every write.");

    private sealed record PrimaryCheck
    {
        public required string Finding { get; init; }

        public required ServerState Server { get; init; }

        public required IReadOnlyList<DrException> Failures { get; init; }

        public required bool IsWritable { get; init; }

        public required PrimaryNode? Primary { get; init; }

        /// <summary>Why PostgreSQL could not confirm what Patroni says, that this is a running primary.</summary>
        public required DrException? Unproven { get; init; }
    }
}
