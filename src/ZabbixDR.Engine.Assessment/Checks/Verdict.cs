namespace ZabbixDR.Engine.Checks;

/// <summary>Makes the results of checks, comparisons and diagnoses. A result without an id gets its check's.</summary>
internal static class Verdict
{
    /// <summary>The remediation where the topology file and the deployment differ.</summary>
    public const string CorrectEither = "Correct the topology file, or the deployment.";

    public static DrCheck Pass(string? node, string? expected, string actual) =>
        Of(CheckStatus.Pass, node, actual) with { Expected = expected, Actual = actual };

    public static DrCheck Warn(string? node, string expected, string actual, string finding, string remediation) =>
        Fail(node, expected, actual, finding, remediation) with { Status = CheckStatus.Warn };

    public static DrCheck Fail(string? node, string expected, string actual, string finding, string remediation) =>
        Of(CheckStatus.Fail, node, finding) with { Expected = expected, Actual = actual, Remediation = remediation };

    public static DrCheck Skipped(string? node, string finding) => Of(CheckStatus.Skipped, node, finding);

    /// <summary>The subject could not be asked.</summary>
    public static DrCheck Unknown(DrException failure, string? expected = null) =>
        Unknown(failure.Node, failure.Finding, failure.Remedy).Because(failure) with { Expected = expected };

    /// <summary>The subject could not be asked.</summary>
    public static DrCheck Unknown(string? node, string finding, string remediation) =>
        Of(CheckStatus.Error, node, finding) with { Remediation = remediation };

    /// <summary>The real value of a comparison could not be read.</summary>
    public static DrCheck Unknown(string id, string? node, DrException failure) =>
        Unknown(failure) with { Id = id, Node = node };

    /// <summary>Runs a comparison. If it fails, its only result is an Error.</summary>
    public static async Task<IReadOnlyList<DrCheck>> OrUnknownAsync(
        string id, string? node, Func<Task<IReadOnlyList<DrCheck>>> compare)
    {
        var (checks, failure) = await DrException.TryAsync(compare).ConfigureAwait(false);
        return checks ?? [Unknown(id, node, failure!)];
    }

    /// <summary>Passes if the real value is the one in the topology file.</summary>
    /// <param name="id">The id. It is the key in the topology file where there is one.</param>
    /// <param name="expected">The value in the file; null if any value will do.</param>
    /// <param name="actual">The real value; null if there is none.</param>
    public static DrCheck Same(string id, string? node, string? expected, string? actual)
    {
        var shown = actual ?? "absent";
        var finding = $"{id} is {expected} in the topology file, but is actually {shown}";
        return expected is null || expected == actual
            ? Pass(node, expected, shown) with { Id = id, Actual = actual }
            : Fail(node, expected, shown, finding, CorrectEither) with { Id = id };
    }

    /// <summary>A diagnosis has found no fault.</summary>
    public static DrCheck Fine(string id, string finding) => Of(CheckStatus.Pass, null, finding) with { Id = id };

    /// <summary>A diagnosis has found a fault.</summary>
    /// <param name="id">The second part of the id.</param>
    public static DrCheck Fault(string id, string finding, string remediation) =>
        Of(CheckStatus.Fail, null, finding) with { Id = id, Remediation = remediation };

    public static DrCheck Fault(string id, DrException failure) => Fault(id, $"{failure.Finding}.", failure.Remedy);

    /// <summary>A diagnosis has found something that can become a fault.</summary>
    public static DrCheck Doubt(string id, string finding, string remediation) =>
        Fault(id, finding, remediation) with { Status = CheckStatus.Warn };

    private static DrCheck Of(CheckStatus status, string? node, string finding) =>
        new() { Id = "", Status = status, Node = node, Finding = finding };

    /// <summary>Passes if the age is within the limit. A time in the future proves nothing, and fails.</summary>
    /// <param name="node">The node; null if the check is not about one node.</param>
    /// <param name="subject">The beginning of the finding: "the newest backup, LABEL,".</param>
    /// <param name="limit">The maximum age.</param>
    /// <param name="remediation">What to do if it is older.</param>
    /// <param name="ifInFuture">What to do if it is dated in the future. Default: the same.</param>
    public static DrCheck OfAge(
        string? node, string subject, TimeSpan age, TimeSpan limit, string remediation, string? ifInFuture = null)
    {
        if (-age > ClockSkew.Tolerance)
        {
            return InFuture(node, subject, -age, ifInFuture ?? remediation) with { Expected = Ages.Limit(limit) };
        }

        var (expected, actual) = (Ages.Limit(limit), Ages.Text(age));
        return age <= limit
            ? Pass(node, expected, actual)
            : Fail(node, expected, actual, $"{subject} is {actual} old", remediation);
    }

    /// <summary>The failure for something that is dated in the future, so that its age is not known.</summary>
    public static DrCheck InFuture(string? node, string subject, TimeSpan ahead, string remediation) => Fail(
        node,
        "a time in the past",
        $"{Ages.Text(ahead)} in the future",
        $"{subject} is dated {Ages.Text(ahead)} in the future: a clock is or was wrong",
        $"Correct each clock that node.clock reports. {remediation}");
}
