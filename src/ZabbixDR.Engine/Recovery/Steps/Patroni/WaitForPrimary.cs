using ZabbixDR.Engine.Patroni;
using ZabbixDR.Engine.Recovery.Steps.Postgres;
using ZabbixDR.Engine.Runs.Locks;
using ZabbixDR.Engine.Runs.Prerequisites;
using ZabbixDR.Engine.Runs.Waits;

namespace ZabbixDR.Engine.Recovery.Steps.Patroni;

/// <summary>Waits until a server is the primary. If Patroni does not promote it, requests a failover to it.</summary>
internal sealed record WaitForPrimary : WaitForWrites
{
    // Patroni decides in its first loop after the server answers, which takes a second. If it has not promoted the
    // server by then, it takes it for too far behind the last position that the old leader wrote
    // (maximum_lag_on_failover, 1 MiB by default). A server that went back in time is. The same happens with
    // synchronous mode, once no standby is named any more. Nobody can write meanwhile, so it is not waited for long.
    private static readonly TimeSpan s_patience = TimeSpan.FromSeconds(1.5);

    // Patroni itself waits twice loop_wait, which is 20 s by default.
    private static readonly TimeSpan s_failoverLimit = TimeSpan.FromSeconds(60);
    private static readonly TimeSpan s_pause = TimeSpan.FromMilliseconds(500);

    public required string Timeline { get; init; }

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
        var runsWithoutLead = new ElapsedTimer();
        await Poll.UpTo(s_pause).UntilAsync(IsPromotedAsync, cancellation).ConfigureAwait(false);

        async Task<bool> IsPromotedAsync()
        {
            var (state, status) = await ReadAsync(cancellation).ConfigureAwait(false);

            // PatroniState.Streaming cannot occur: there is no primary. Patroni may report archive recovery instead.
            if (status is { IsPrimary: false, State: PatroniState.Running })
            {
                runsWithoutLead.Start();
                if (runsWithoutLead.Elapsed > s_patience)
                {
                    await FailoverAsync(status.Name ?? Node!, messages, cancellation).ConfigureAwait(false);
                    runsWithoutLead.Reset();
                }
            }

            return state.IsDone;
        }
    }

    private async Task<(StepState State, PatroniStatus? Status)> ReadAsync(CancellationToken cancellation)
    {
        var (status, failure) = await DrException.TryAsync(() => Deployment.Patroni.GetStatusAsync(Seen, cancellation))
            .ConfigureAwait(false);
        if (status is null)
        {
            return (StepState.NotDone(failure!.Message), null);
        }

        var pause = status.Paused ? ", and is paused: run patronictl resume" : "";
        var seen = $"Patroni reports {status.RoleWord}, {status.StateWord}{pause}";
        var server = await ServerState.ReadAsync(Deployment.Postgres, Seen, cancellation).ConfigureAwait(false);
        if (server.Status is not { } postgres)
        {
            return (StepState.NotDone(seen), status);
        }

        var timeline = postgres.Timeline.ToString(CultureInfo.InvariantCulture);
        seen += $"; PostgreSQL {(postgres.IsInRecovery ? "is in recovery" : "takes writes")}, timeline {timeline}";
        var isNew = postgres.Timeline > int.Parse(Timeline, CultureInfo.InvariantCulture);
        var facts = new Dictionary<string, string> { [PointInTimeFacts.Timeline] = timeline };
        return status.IsRunningPrimary && !postgres.IsInRecovery && isNew
            ? (StepState.Done(seen) with { Facts = facts }, status)
            : (StepState.NotDone(seen), status);
    }

    private async Task FailoverAsync(
        string member, IProgress<OperationMessage>? messages, CancellationToken cancellation)
    {
        var text = $"Patroni does not promote {member} by itself. Requesting a failover to it.";
        messages?.Report(new OperationMessage(IsWarning: false, text));
        var patroni = await RunNodes.ChangePatroniAsync(Node!, cancellation).ConfigureAwait(false);
        try
        {
            await patroni.FailoverAsync(member, s_failoverLimit, cancellation).ConfigureAwait(false);
        }
        catch (DrException)
        {
            // Patroni refuses if it has promoted the server in this moment.
            if (!(await LookAsync(cancellation).ConfigureAwait(false)).IsDone)
            {
                throw;
            }
        }
    }
}
