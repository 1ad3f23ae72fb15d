using ZabbixDR.Engine.Recovery.Steps.Etcd;
using ZabbixDR.Engine.Runs.Locks;

namespace ZabbixDR.Engine.Recovery.Steps.Patroni;

/// <summary>
/// Stops the run if another server has become the primary since the plan was made. A run may be resumed hours later.
/// After a failover in between, the plan would produce two primaries. The check is made while every Patroni is frozen,
/// so that none can fail over afterwards.
/// </summary>
internal sealed record VerifyPrimaryUnchanged : RunStep
{
    /// <summary>The fact with the timeline of the primary.</summary>
    public const string Timeline = "primary.timeline";

    /// <summary>The fact with the position up to which it had written WAL.</summary>
    public const string Position = "primary.lsn";

    public required string First { get; init; }
    public required IReadOnlyList<string> Servers { get; init; }
    public required bool Wrote { get; init; }

    /// <summary>What to do if another server has become the primary; null for a way back.</summary>
    public string? Advice { get; init; }

    /// <summary>
    /// Whether Patroni must start and promote a server afterwards. It does neither while it is paused.
    /// </summary>
    public bool NeedsPatroni { get; init; }

    /// <param name="id">
    /// The step's id. A plan has the step twice: before it stops anything, and right before the primary gets the lead.
    /// </param>
    /// <param name="first">The server that will be the primary.</param>
    /// <param name="patronis">All servers.</param>
    public static VerifyPrimaryUnchanged Plan(
        string id, PatroniToReplace first, IEnumerable<PatroniToReplace> patronis) => Plan(
        id,
        first,
        patronis,
        "If a failover happened after planning, this plan would cause a split brain. "
            + "While every Patroni is frozen, none can fail over.");

    /// <param name="id">The step's id.</param>
    /// <param name="first">The primary.</param>
    /// <param name="patronis">All servers.</param>
    /// <param name="why">The reason in this plan.</param>
    public static VerifyPrimaryUnchanged Plan(
        string id, PatroniToReplace first, IEnumerable<PatroniToReplace> patronis, string why) => new()
        {
            Id = id,
            What = $"Verify that no server but {first.Node.Name} takes writes",
            Why = why,
            Commands = ["(PostgreSQL) SELECT pg_is_in_recovery() on each server"],
            Preparatory = true,
            Idempotent = true,
            Proof = first.IsWritable
                ? $"No other server takes writes. {first.Node.Name} takes writes, is down, or has the newest data."
                : $"No server but {first.Node.Name} takes writes.",
            Undo = "Nothing to undo: the step only reads.",
            TimeLimit = TimeSpan.FromMinutes(1),
            First = first.Node.Name,
            Servers = [.. patronis.Select(patroni => patroni.Node.Name)],
            Wrote = first.IsWritable,
        };

    public override IEnumerable<string?> OtherNodes() => [First, .. Servers];

    public override IReadOnlyList<string> AcceptedPrimaries() => [First];

    public override async Task<StepState> LookAsync(CancellationToken cancellation)
    {
        var found = await Task.WhenAll(RunNodes.Unfenced(Servers).Select(ReadAsync)).ConfigureAwait(false);
        var first = Array.Find(found, server => server.Name == First).State?.Status;
        var others = found.Where(server => server.Name != First).Select(server => server.State.Status).ToList();
        var isDemoted = Wrote && first is { IsInRecovery: true };
        var isKept = others.TrueForAll(other => other is not { IsInRecovery: false })
            && (!isDemoted || others.TrueForAll(other => other is not null && IsNoFurther(other, first!)));
        var seen = found.Select(server => $"{server.Name} {Describe(server.State, isDemoted)}");
        return await IsPausedAsync(cancellation).ConfigureAwait(false)
            ? StepState.NotDone("Patroni is paused")
            : new StepState(isKept, string.Join("; ", seen)) { Facts = FactsOf(first) };

        async Task<(string Name, ServerState State)> ReadAsync(string server)
        {
            var node = RunNodes.Observe(server);
            return (server, await ServerState.ReadAsync(Deployment.Postgres, node, cancellation).ConfigureAwait(false));
        }
    }

    public override async Task DoAsync(IProgress<OperationMessage>? messages, CancellationToken cancellation)
    {
        if (await IsPausedAsync(cancellation).ConfigureAwait(false))
        {
            throw PatroniPaused();
        }

        if (await LookAsync(cancellation).ConfigureAwait(false) is { IsDone: false } moved)
        {
            throw EtcdRestoreErrors.PrimaryMoved(First, moved.Detail, Advice);
        }
    }

    private static Dictionary<string, string> FactsOf(PostgresStatus? primary) => primary is { Lsn: { } lsn }
        ? new() { [Timeline] = $"{primary.Timeline}", [Position] = $"{lsn}" }
        : [];

    private async Task<bool> IsPausedAsync(CancellationToken cancellation)
    {
        var first = RunNodes.Observe(First);
        var (status, failure) = NeedsPatroni
            ? await DrException.TryAsync(() => Deployment.Patroni.GetStatusAsync(first, cancellation))
                .ConfigureAwait(false)
            : default;

        // The run itself may have stopped this Patroni. One that is only late may be paused, which etcd knows too.
        if (failure is not { Kind: DrErrorKind.Timeout })
        {
            return status?.Paused == true;
        }

        foreach (var member in RunNodes.Unfenced([.. Deployment.Nodes.With(NodeRole.Etcd).Select(node => node.Name)]))
        {
            var reading = () => ConfigurationToKeep.InEtcdAsync(Deployment, member, cancellation);
            if (await DrException.TryAsync(reading).ConfigureAwait(false) is (var settings, null))
            {
                return settings?.IsPaused == true;
            }
        }

        throw failure;
    }

    /// <error>Patroni was paused after the plan was made.</error>
    // The run holds the lock, which keeps Resume-PatroniCluster out.
    private DrException PatroniPaused() => DrException.Of(
        DrErrorKind.Precondition,
        First,
        What,
        "Patroni was paused after the plan was made, and would not start any server",
        $"Run patronictl resume on {First}, and resume the run with Resume-DrRun.");

    // Patroni demotes the primary when etcd is gone. If no server takes writes, it is still the primary as long as no
    // other is ahead of it.
    private static bool IsNoFurther(PostgresStatus other, PostgresStatus first) =>
        other.Timeline <= first.Timeline && (other.Lsn?.Position ?? 0) <= (first.Lsn?.Position ?? 0);

    // The positions matter only if the primary was demoted.
    private static string Describe(ServerState state, bool withPosition) => state.Status switch
    {
        null => state.Evidence,
        { IsInRecovery: false } => "takes writes",
        { } server when withPosition => string.Create(
            CultureInfo.InvariantCulture, $"takes no writes, timeline {server.Timeline}, at {server.Lsn ?? default}"),
        _ => "takes no writes",
    };
}
