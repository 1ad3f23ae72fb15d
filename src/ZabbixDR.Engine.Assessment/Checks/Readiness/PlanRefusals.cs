using ZabbixDR.Engine.Patroni.Rest;

namespace ZabbixDR.Engine.Checks.Readiness;

/// <summary>
/// Evaluates an attempt to make the plan of a recovery, as its command does before it asks. What the command would
/// refuse is a fault.
/// </summary>
internal static class PlanRefusals
{
    private const string NeedsOperate = "this check needs the privileges of the Operate profile";

    /// <summary>The result of the attempt.</summary>
    /// <param name="node">The node; null if the refusal names one.</param>
    /// <param name="expected">The expected value.</param>
    /// <param name="attempt">The actual value, or the failure.</param>
    public static DrCheck Evaluate(string? node, string expected, Fact<string> attempt)
    {
        if (attempt.Unknown is not { } failure)
        {
            return Verdict.Pass(node, expected, attempt.Value!);
        }

        node = failure.Node ?? node;
        if (IsRefusal(failure.Kind) || PatroniRefusals.IsOfLogin(failure))
        {
            return Verdict.Fail(node, expected, "refused", failure.Finding, failure.Remedy);
        }

        // sudo's refusal quotes the command, which may be a whole script.
        var unknown = Verdict.Unknown(failure, expected) with { Node = node };
        return failure.Id == "BecomeRefused"
            ? unknown with { Finding = $"{NeedsOperate}: sudo refuses the login user" }
            : unknown;
    }

    // With any other kind, the question could not be asked.
    private static bool IsRefusal(DrErrorKind kind) => kind
        is DrErrorKind.Precondition
        or DrErrorKind.InvalidData
        or DrErrorKind.InvalidInput
        or DrErrorKind.DiskFull
        or DrErrorKind.NotFound;
}
