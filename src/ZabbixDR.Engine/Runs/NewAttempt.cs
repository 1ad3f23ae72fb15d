using ZabbixDR.Engine.Runs.Journals;

namespace ZabbixDR.Engine.Runs;

/// <summary>The way on for a run that cannot succeed with its plan.</summary>
/// <param name="Command">The recovery to start once the run is ended.</param>
/// <param name="Loses">What that loses beyond the run's plan; null for nothing.</param>
/// <param name="UndoesFirst">Whether the run is better undone than abandoned.</param>
internal sealed record NewAttempt(AdvisedCommand Command, string? Loses, bool UndoesFirst)
{
    /// <summary>Whether even a repair of the cause would not help the failed run.</summary>
    public bool IsOnlyWay { get; init; }

    /// <summary>The switch of Resume-DrRun that reaches the same result without a new run; null for none.</summary>
    public string? ResumeSwitch { get; init; }

    /// <summary>Whether it is advised only after the run has ended, because a repair or an undo loses less.</summary>
    public bool IsLastResort { get; init; }

    /// <summary>The request of the command, if the scenario may advise it later; else null.</summary>
    public DrPlanRequest? Request { get; init; }

    public static NewAttempt? In(JournalLine? line) =>
        line?.Facts is { } facts && facts.TryGetValue("instead", out var command)
            ? new(
                new StoredCommand(command), facts.GetValueOrDefault("instead.loses"), facts.ContainsKey("instead.undo"))
            {
                IsOnlyWay = facts.ContainsKey("instead.only"),
                IsLastResort = facts.ContainsKey("instead.last"),
                ResumeSwitch = facts.GetValueOrDefault("instead.resume"),
                Request = facts.TryGetValue("instead.request", out var json)
                    ? JsonSerializer.Deserialize<DrPlanRequest>(json, RunJson.Line)
                    : null,
            }
            : null;

    public void AddTo(Dictionary<string, string> facts)
    {
        (string, string?)[] all =
        [
            ("", $"{Command}"), (".loses", Loses), (".undo", UndoesFirst ? "true" : null),
            (".only", IsOnlyWay ? "true" : null), (".last", IsLastResort ? "true" : null), (".resume", ResumeSwitch),
            (".request", Request is null ? null : JsonSerializer.Serialize(Request, RunJson.Line)),
        ];
        foreach (var (suffix, value) in all.Where(fact => fact.Item2 is not null))
        {
            facts[$"instead{suffix}"] = value!;
        }
    }

    public string Advise(AdvisedCommand commands) => this switch
    {
        { Loses: null } => $"To retry: {commands}.",
        { ResumeSwitch: null } => $"To stop there, and lose {Loses}: {commands}.",
        _ => $"To continue, and lose {Loses}: {commands}.",
    };
}
