namespace ZabbixDR.Engine.Checks;

/// <summary>Makes results. Whoever runs the check adds its id.</summary>
internal static class Verdict
{
    public static DrCheck Pass(string? node, string expected, string actual) =>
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
