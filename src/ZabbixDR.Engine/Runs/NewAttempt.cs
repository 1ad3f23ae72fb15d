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

    public static NewAttempt? In(JournalLine? line) =>
        line?.Facts is { } facts && facts.TryGetValue("instead", out var command)
            ? new(
                new StoredCommand(command), facts.GetValueOrDefault("instead.loses"), facts.ContainsKey("instead.undo"))
            {
                IsOnlyWay = facts.ContainsKey("instead.only"),
            }
            : null;

    public void AddTo(Dictionary<string, string> facts)
    {
        (string, string?)[] all =
        [
            ("", $"{Command}"), (".loses", Loses), (".undo", UndoesFirst ? "true" : null),
            (".only", IsOnlyWay ? "true" : null),
        ];
        foreach (var (suffix, value) in all.Where(fact => fact.Item2 is not null))
        {
            facts[$"instead{suffix}"] = value!;
        }
    }

    public string Advise(AdvisedCommand commands) =>
        Loses is null ? $"To retry: {commands}." : $"To stop there, and lose {Loses}: {commands}.";
}
