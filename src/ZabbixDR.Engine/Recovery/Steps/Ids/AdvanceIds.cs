using ZabbixDR.Engine.Recovery.Steps.Examination;
using ZabbixDR.Engine.Recovery.Steps.Postgres;

namespace ZabbixDR.Engine.Recovery.Steps.Ids;

/// <summary>
/// Makes the recovered data go on after the ids that were given out since its target. Proxies, agents and ticket
/// systems still know those.
/// </summary>
internal sealed record AdvanceIds : StandaloneServerStep
{
    private const string Finding = "ids";
    private StepState _look = StepState.NotDone("the ids were not compared yet");

    /// <summary>The server in use; null if it has stopped, and an earlier step has saved its ids if it could.</summary>
    public string? Primary { get; init; }

    /// <summary>Whether the recovered server was shut down, and starts again only if the margin is used up.</summary>
    public bool IsSecond { get; init; }

    public static AdvanceIds Plan(ServerToRecover server, StandaloneServer standalone, INode? primary) => new()
    {
        Id = "advance-ids",
        Node = server.Node.Name,
        What = "Advance Zabbix's ids and the sequences past the values already used",
        Why = "A proxy would deliver the values of a lost item to a new one with the same id.",
        Commands = [$"(psql) table ids, a marker in events and alerts, setval(): the last id + {IdCounters.Margin}"],
        Idempotent = true,
        Proof = "PostgreSQL has accepted each statement. A statement that fails causes a warning.",
        Undo = "Nothing to undo: the recovered data is not in use yet.",
        TimeLimit = TimeSpan.FromMinutes(15),
        Server = standalone,
        Primary = primary?.Name,
    };

    /// <summary>The step for the time when Zabbix has stopped. The run may have been interrupted for days.</summary>
    public AdvanceIds Again() => this with
    {
        Id = "verify-ids",
        What = "Check that Zabbix has not used higher ids in the meantime",
        Why = "If it has, the recovered server starts once more, and its ids are advanced again.",
        IsSecond = true,
    };

    public override IEnumerable<string?> OtherNodes() => [Primary];

    public override Task<StepState> LookAsync(CancellationToken cancellation) => Task.FromResult(_look);

    public override async Task DoAsync(IProgress<OperationMessage>? messages, CancellationToken cancellation)
    {
        var file = IdCounters.FileOf(Server.Run);
        var stored = file.ReadAsync(Seen, cancellation);
        var current = Primary is null
            ? null
            : IdCounters.ReadAsync(new(RunNodes.Change(Primary), Server.Settings), cancellation);
        await Task.WhenAll(stored, current ?? Task.CompletedTask).ConfigureAwait(false);
        var saved = await stored.ConfigureAwait(false);
        var counters = current is null ? saved : await current.ConfigureAwait(false);
        if (IsSecond && saved is not null && saved.Covers(counters!))
        {
            // An interrupted attempt may have started it.
            await Server.StopAsync(Changed, cancellation).ConfigureAwait(false);
            End("none of them will be reused", counters!.Unread.Except(saved.Unread));
            return;
        }

        await EnsureAsync(cancellation).ConfigureAwait(false);
        if (counters is not { Zabbix.Count: > 0 } && !IsSecond)
        {
            counters = await GuessAsync(counters, cancellation).ConfigureAwait(false);
        }

        var failures = await counters!.AdvanceAsync(Recovered, cancellation).ConfigureAwait(false);
        if (IsSecond)
        {
            await Server.StopAsync(Changed, cancellation).ConfigureAwait(false);
        }

        await file.WriteAsync(Changed, counters, cancellation).ConfigureAwait(false);
        var sequences = counters.Sequences.Sum(database => database.Value.Count);
        var advanced = $"advanced: tables {counters.Zabbix.Count}, sequences {sequences}";
        End(advanced, [.. counters.Unread, .. failures]);

        void End(string detail, IEnumerable<string> gaps)
        {
            PgRecoveryFinding[] findings = [.. Findings.Listing(Finding, "ids may be reused:", gaps)];
            messages.Warn(findings);
            _look = StepState.Done(detail).With(findings);
        }
    }

    // Zabbix's ids have 64 bits, so the gap can be far more than any server gives out. Other sequences may be numbers
    // that people read, and get only the margin.
    private async Task<IdCounters> GuessAsync(IdCounters? read, CancellationToken cancellation)
    {
        var own = await IdCounters.ReadAsync(Recovered, cancellation).ConfigureAwait(false);
        var (data, _) = await DataSurvey.ReadPartsAsync(Recovered, [nameof(ZabbixSurvey.Age)], cancellation)
            .ConfigureAwait(false);
        var guess = own.After(TimeSpan.FromSeconds(Math.Max(0, data.Age ?? 0)));
        return read is { Sequences.Count: > 0 }
            ? guess with { Sequences = read.Sequences, Unread = own.Unread }
            : guess;
    }
}
