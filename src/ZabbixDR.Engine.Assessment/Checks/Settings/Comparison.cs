namespace ZabbixDR.Engine.Checks.Settings;

/// <summary>Makes the results of a comparison of the topology file with the real deployment.</summary>
internal static class Comparison
{
    /// <summary>Passes if both values are the same.</summary>
    /// <param name="id">The id. It is the key in the topology file where there is one.</param>
    /// <param name="node">The node; null if the value is not about one node.</param>
    /// <param name="expected">The value in the file; null if any value will do.</param>
    /// <param name="actual">The real value; null if there is none.</param>
    public static DrCheck Same(string id, string? node, string? expected, string? actual) =>
        expected is null || expected == actual
            ? Pass(id, node, expected, actual)
            : Fail(
                id,
                node,
                expected,
                actual ?? "absent",
                $"{id} is {expected} in the topology file, but is actually {actual ?? "absent"}");

    /// <summary>The values agree.</summary>
    public static DrCheck Pass(string id, string? node, string? expected, string? actual) => new()
    {
        Id = id,
        Node = node,
        Status = CheckStatus.Pass,
        Finding = actual ?? "absent",
        Expected = expected,
        Actual = actual,
    };

    /// <summary>The values differ.</summary>
    public static DrCheck Fail(string id, string? node, string? expected, string actual, string finding) => new()
    {
        Id = id,
        Node = node,
        Status = CheckStatus.Fail,
        Expected = expected,
        Actual = actual,
        Finding = finding,
        Remediation = "Correct the topology file, or the deployment.",
    };

    /// <summary>The values differ, but that may be intended.</summary>
    public static DrCheck Warn(
        string id, string? node, string? expected, string actual, string finding, string remediation) =>
        Fail(id, node, expected, actual, finding) with { Status = CheckStatus.Warn, Remediation = remediation };

    /// <summary>The real value could not be read.</summary>
    public static DrCheck Unknown(string id, string? node, DrException failure) =>
        Verdict.Unknown(failure) with { Id = id, Node = node };

    /// <summary>Runs a comparison. If it fails, its only result is an Error.</summary>
    public static async Task<IReadOnlyList<DrCheck>> OrUnknownAsync(
        string id, string? node, Func<Task<IReadOnlyList<DrCheck>>> compare)
    {
        var (checks, failure) = await DrException.TryAsync(compare).ConfigureAwait(false);
        return checks ?? [Unknown(id, node, failure!)];
    }
}
