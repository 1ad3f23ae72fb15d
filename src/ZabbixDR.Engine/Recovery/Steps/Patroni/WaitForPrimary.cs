using ZabbixDR.Engine.Patroni;
using ZabbixDR.Engine.Recovery.Steps.Postgres;
using ZabbixDR.Engine.Runs.Locks;
using ZabbixDR.Engine.Runs.Prerequisites;
using ZabbixDR.Engine.Runs.Waits;

namespace ZabbixDR.Engine.Recovery.Steps.Patroni;

/// <summary>Waits until a server is the primary. If Patroni does not promote it, requests a failover to it.</summary>
internal sealed record WaitForPrimary : WaitForWrites
{
    // Patroni decides in its first loop after the server answers, which takes a second. It does not promote a server
    // that is too far behind the old leader (maximum_lag_on_failover), or that the key sync does not name. Recovered
    // data is behind, so its failover is requested before that loop. In a rollback, Patroni first has this long to
    // promote the old data by itself.
    private static readonly TimeSpan s_patience = TimeSpan.FromSeconds(1.5);

    // Patroni itself waits twice loop_wait, which is 20 s by default.
    private static readonly TimeSpan s_failoverLimit = TimeSpan.FromSeconds(60);
    private static readonly TimeSpan s_pause = TimeSpan.FromMilliseconds(200);

    private bool _hasRequested;

    public required string Timeline { get; init; }

    // Only a rollback accepts any timeline.
    private bool IsRecovered => Timeline != "0";

    /// <param name="node">The server's node.</param>
    /// <param name="on">The timeline that it will write, in words.</param>
    /// <param name="after">The timeline that the new one must be above.</param>
    /// <param name="undo">How the step is undone in this plan.</param>
    public static WaitForPrimary Plan(INode node, string on, int after, string undo) => new()
    {
        Id = $"wait-primary-{node.Name}",
        Node = node.Name,
        What = $"Wait until it is the primary, on {on}",
        Why = "The other servers are blocked. Patroni does not promote a server recovered to an earlier time, "
            + "since it seems too far behind (maximum_lag_on_failover). The step then requests a failover to it.",
        Commands =
        [
            "(Patroni) GET /patroni",
            "(Patroni, if its server runs and is not promoted) POST /failover",
            ArchiveBypass.Command,
        ],
        Idempotent = true,
        Proof = $"Patroni reports a running primary, and PostgreSQL is not in recovery and writes {on}.",
        Undo = undo,
        TimeLimit = TimeSpan.FromMinutes(10),
        Timeline = after.ToString(CultureInfo.InvariantCulture),
    };

    public override IEnumerable<Prerequisite> Needs() => [new PatroniLoginNeeded(Node!), new PsqlLoginNeeded(Node!)];

    public override async Task<StepState> LookAsync(CancellationToken cancellation) =>
        (await ReadAsync(cancellation).ConfigureAwait(false)).State;

    public override async Task DoAsync(IProgress<OperationMessage>? messages, CancellationToken cancellation)
    {
        await using var bypass = Begin(new([Node!]) { Patience = ArchiveBypass.LongPatience }, messages);
        using var end = CancellationTokenSource.CreateLinkedTokenSource(cancellation);
        var (runsWithoutLead, request) = (new ElapsedTimer(), Task.CompletedTask);
        try
        {
            await Poll.UpTo(s_pause).UntilAsync(IsPromotedAsync, cancellation).ConfigureAwait(false);
        }
        finally
        {
            // Patroni answers the request up to a second after the promotion.
            await end.CancelAsync().ConfigureAwait(false);
            await request.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }

        async Task<bool> IsPromotedAsync()
        {
            var hasEnded = request.IsCompleted;
            var (state, status, answers) = await ReadAsync(cancellation).ConfigureAwait(false);
            if (state.IsDone || !hasEnded)
            {
                return state.IsDone;
            }

            await request.ConfigureAwait(false);

            // PatroniState.Streaming cannot occur: there is no primary. Patroni may report archive recovery instead.
            if (status is { IsPrimary: false, State: PatroniState.Running or PatroniState.Starting }
                && (status.State == PatroniState.Running || (answers && IsRecovered)))
            {
                runsWithoutLead.Start();
                if (runsWithoutLead.Elapsed > s_patience || (IsRecovered && !_hasRequested))
                {
                    request = FailoverAsync(status.Name ?? Node!, messages, end.Token);
                    runsWithoutLead.Reset();
                }
            }

            return false;
        }
    }

    private async Task<(StepState State, PatroniStatus? Status, bool Answers)> ReadAsync(CancellationToken cancellation)
    {
        var (status, failure) = await DrException.TryAsync(() => Deployment.Patroni.GetStatusAsync(Seen, cancellation))
            .ConfigureAwait(false);
        if (status is null)
        {
            return (StepState.NotDone(failure!.Message), null, false);
        }

        var pause = status.Paused ? ", and is paused: run patronictl resume" : "";
        var seen = $"Patroni reports {status.RoleWord}, {status.StateWord}{pause}";
        var server = await ServerState.ReadAsync(Deployment.Postgres, Seen, cancellation).ConfigureAwait(false);
        if (server.Status is not { } postgres)
        {
            return (StepState.NotDone(seen), status, false);
        }

        var timeline = postgres.Timeline.ToString(CultureInfo.InvariantCulture);
        seen += $"; PostgreSQL {(postgres.IsInRecovery ? "is in recovery" : "takes writes")}, timeline {timeline}";
        var isNew = postgres.Timeline > int.Parse(Timeline, CultureInfo.InvariantCulture);
        var facts = new Dictionary<string, string> { [PointInTimeFacts.Timeline] = timeline };
        return status.IsRunningPrimary && !postgres.IsInRecovery && isNew
            ? (StepState.Done(seen) with { Facts = facts }, status, true)
            : (StepState.NotDone(seen), status, true);
    }

    private async Task FailoverAsync(
        string member, IProgress<OperationMessage>? messages, CancellationToken cancellation)
    {
        var isEarly = IsRecovered && !_hasRequested;
        _hasRequested = true;
        messages?.Report(new OperationMessage(IsWarning: false, $"Requesting a failover to {member}."));
        var patroni = await RunNodes.ChangePatroniAsync(Node!, cancellation).ConfigureAwait(false);
        try
        {
            await patroni.FailoverAsync(member, s_failoverLimit, cancellation).ConfigureAwait(false);
        }
        catch (DrException) when (isEarly)
        {
            // Patroni may not have been ready. The next request has the error, if it lasts.
        }
    }
}
