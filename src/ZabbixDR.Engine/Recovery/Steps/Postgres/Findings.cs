namespace ZabbixDR.Engine.Recovery.Steps.Postgres;

/// <summary>Makes the findings about recovered data, and takes them through the journal into the result.</summary>
internal static class Findings
{
    private const int MostShown = 5;

    // Each copy of the journal has them.
    private const int MostKept = 1000;

    /// <summary>A finding in words.</summary>
    public static PgRecoveryFinding Of(string id, string text) => new(id, OneLine(text), []);

    /// <summary>A finding that lists names after a label; none if there are no names.</summary>
    public static IEnumerable<PgRecoveryFinding> Listing(string id, string label, IEnumerable<string> names)
    {
        var all = names.Select(OneLine).Order(StringComparer.Ordinal).ToList();
        return all.Count == 0
            ? []
            : [new(id, $"{OneLine(label)} {NameList.Of(all, MostShown)}", [.. all.Take(MostKept)])];
    }

    /// <summary>The subjects of findings, for the line of a step.</summary>
    public static string Summary(IEnumerable<PgRecoveryFinding> findings) =>
        $"findings: {string.Join(", ", findings.Select(finding => finding.Id).Distinct().DefaultIfEmpty("none"))}";

    /// <summary>Shows findings. Those that name no loss and no risk are only verbose messages.</summary>
    public static void Warn(this IProgress<OperationMessage>? messages, IEnumerable<PgRecoveryFinding> findings)
    {
        foreach (var finding in findings)
        {
            messages?.Report(new OperationMessage(IsWarning: !IsExpected(finding.Id), finding.Text));
        }
    }

    /// <summary>The state of a step, with findings for the result.</summary>
    public static StepState With(this StepState state, IReadOnlyCollection<PgRecoveryFinding> findings) => state with
    {
        Facts = new Dictionary<string, string>(state.Facts)
        {
            [StepState.FindingsFact] = JsonSerializer.Serialize(findings),
        },
    };

    private static bool IsExpected(string id) => id.Split('.')
        is [_, "back" or "renamed" or "rows" or "changed" or "undone" or "done"] or ["problems" or "traps", ..];

    // A name can have any character, and a line end would forge a line.
    private static string OneLine(string text) => SafeText.Of(text).Replace('\n', '?');
}
