using ZabbixDR.Engine.Patroni.Rest;

namespace ZabbixDR.Engine.Checks.Readiness;

/// <summary>
/// Makes the plan of a recovery, as the command of the recovery does before it asks. What the command would refuse is a
/// fault. Changes nothing.
/// </summary>
internal static class PlanRefusals
{
    /// <summary>Makes a result from the code that refuses.</summary>
    /// <param name="node">The node; null if the refusal names one.</param>
    /// <param name="expected">The expected value.</param>
    /// <param name="read">The code. It returns the actual value.</param>
    public static async Task<DrCheck> JudgeAsync(string? node, string expected, Func<Task<string>> read)
    {
        try
        {
            return Verdict.Pass(node, expected, await read().ConfigureAwait(false));
        }
        catch (DrException refusal) when (IsRefusal(refusal.Kind) || PatroniRefusals.IsOfLogin(refusal))
        {
            return Verdict.Fail(refusal.Node ?? node, expected, "refused", refusal.Finding, refusal.Remedy);
        }
        catch (DrException refusal) when (refusal.Kind == DrErrorKind.Permission)
        {
            // A login user with the profile observe cannot read data directories.
            // sudo's refusal quotes the command, which may be a whole script.
            var cause = refusal.Id == "BecomeRefused" ? "sudo refuses the login user" : refusal.Finding;
            var finding = $"this check needs the privileges of the profile operate: {cause}";
            return Verdict.Skipped(refusal.Node ?? node, finding);
        }
    }

    // With any other kind, the question could not be asked. The caller reports an Error.
    private static bool IsRefusal(DrErrorKind kind) => kind
        is DrErrorKind.Precondition
        or DrErrorKind.InvalidData
        or DrErrorKind.InvalidInput
        or DrErrorKind.DiskFull
        or DrErrorKind.NotFound;
}
