namespace ZabbixDR.Pipeline.Output;

/// <summary>The text of configuration differences that the user reads before a restore.</summary>
internal static class DifferenceText
{
    /// <summary>Each path with what a restore would change there, and the changed lines below it.</summary>
    public static string Of(IEnumerable<DrConfigurationDifference> differences) =>
        string.Join('\n', differences.SelectMany(Lines));

    private static IEnumerable<string> Lines(DrConfigurationDifference one) =>
    [
        $"{one.Node} {one.Path}: {one.Change}, {string.Join(", ", one.What)}",
        .. (one.Difference?.Split('\n') ?? []).Select(line => $"    {line}"),
    ];
}
