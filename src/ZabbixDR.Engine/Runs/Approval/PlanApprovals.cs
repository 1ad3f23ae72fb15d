using ZabbixDR.Engine.Runs.Plans;

namespace ZabbixDR.Engine.Runs.Approval;

/// <summary>Adds approvals to plan files, and enforces the section <c>approval</c> of the topology.</summary>
public static class PlanApprovals
{
    private const string HowTo = "Save the plan with New-DrPlan -OutFile, have another person approve it with "
        + "Approve-DrPlan, and run the file with Invoke-DrPlan.";

    /// <summary>Throws unless the plan can be approved with this topology.</summary>
    /// <returns>The path of the allowed signers file.</returns>
    /// <exception cref="DrException">
    /// <c>PlanOfAnotherDeployment</c>, <c>ApprovalNotConfigured</c>, <c>AllowedSignersMissing</c>.
    /// </exception>
    public static string RequireSigners(DrTopology topology, SavedPlan saved)
    {
        PlanControl.RequireSameDeployment(topology, saved.Plan);
        var allowed = topology.Approval?.AllowedSigners ?? throw ApprovalNotConfigured(topology);
        return File.Exists(allowed) ? allowed : throw AllowedSignersMissing(allowed);
    }

    /// <summary>Signs a plan, and adds the approval to its file if the allowed signers file has the key.</summary>
    /// <param name="saved">The plan.</param>
    /// <param name="keyFile">The private key, or the public key if an agent has the private one.</param>
    /// <param name="principal">The approver; null for the one that the allowed signers file has for the key.</param>
    /// <param name="cancellation">Cancels it. Nothing is written then.</param>
    /// <returns>The approver.</returns>
    /// <exception cref="DrException">
    /// <c>SignerUnknown</c>, <c>SignerAmbiguous</c>, <c>ApprovalInvalid</c>, and those of
    /// <see cref="RequireSigners"/> and <see cref="SshKeygen"/>.
    /// </exception>
    public static async Task<string> ApproveAsync(
        DrTopology topology, SavedPlan saved, string keyFile, string? principal, CancellationToken cancellation)
    {
        var (allowed, at) = (RequireSigners(topology, saved), Clock.Now);
        var signature = await SshKeygen.SignAsync(keyFile, PlanApproval.Message(saved.Content, at), cancellation)
            .ConfigureAwait(false);
        principal ??= await SshKeygen.FindPrincipalsAsync(allowed, signature, cancellation).ConfigureAwait(false) switch
        {
            [] => throw SignerUnknown(keyFile, allowed),
            [var one] when one.IndexOfAny(['*', '?', ',']) < 0 => one,
            var several => throw SignerAmbiguous(keyFile, allowed, several),
        };
        var approval = new PlanApproval(at, principal, signature);
        await VerifyAsync(allowed, saved, approval, cancellation).ConfigureAwait(false);
        saved.Add(approval);
        return principal;
    }

    /// <summary>Verifies every approval of a file, and throws if the topology requires one that is missing.</summary>
    /// <returns>A warning; null if there is none.</returns>
    /// <exception cref="DrException">
    /// <c>ApprovalInvalid</c>, <c>ApprovalMissing</c>, <c>PlanDrifted</c>, and those of <see cref="RequireSigners"/>.
    /// </exception>
    public static async Task<string?> RequireAsync(DrTopology topology, SavedPlan saved, CancellationToken cancellation)
    {
        var allowed = topology.Approval is null ? null : RequireSigners(topology, saved);
        foreach (var approval in saved.Approvals)
        {
            await VerifyAsync(allowed, saved, approval, cancellation).ConfigureAwait(false);
        }

        if (allowed is null)
        {
            return saved.Approvals.Count == 0
                ? null
                : $"The approvals in {saved.Path} do not count: the topology has no approval.allowedSigners.";
        }

        var plan = saved.Plan;
        if (saved.Approvals.All(approval => IsMaker(plan, approval.By)))
        {
            throw ApprovalMissing(plan, saved.Approvals);
        }

        // The plan of another version would run with this version's steps, which nobody has approved.
        return plan.ModuleVersion == RunIdentity.ModuleVersion
            ? null
            : throw PlanControl.PlanDrifted(
                plan, [$"module: approved for {plan.ModuleVersion}; found {RunIdentity.ModuleVersion}"]);
    }

    /// <summary>Throws if the topology has approvals. A plan that is not in a file has none.</summary>
    /// <exception cref="DrException"><c>ApprovalMissing</c>.</exception>
    public static void RequireWithoutFile(DrTopology topology, DrPlan plan)
    {
        if (topology.Approval is not null)
        {
            throw ApprovalMissing(plan, []);
        }
    }

    /// <summary>Throws if the topology lets no recovery run by its own command.</summary>
    /// <exception cref="DrException"><c>ApprovalRequired</c>.</exception>
    public static void RequireStartable(DrTopology topology, DrPlan plan)
    {
        if (topology.Approval is { Required: true })
        {
            throw ApprovalRequired(plan);
        }
    }

    /// <summary>Whether a principal has made a plan: both have the same name before the at sign.</summary>
    public static bool IsMaker(DrPlan plan, string principal) =>
        string.Equals(principal.Split('@')[0], plan.CreatedBy.Split('@')[0], StringComparison.OrdinalIgnoreCase);

    private static async Task VerifyAsync(
        string? allowed, SavedPlan saved, PlanApproval approval, CancellationToken cancellation)
    {
        var message = PlanApproval.Message(saved.Content, approval.At);
        if (await SshKeygen.VerifyAsync(allowed, approval, message, cancellation).ConfigureAwait(false) is { } said)
        {
            throw ApprovalInvalid(saved, approval, said);
        }
    }

    /// <error>The topology lets a recovery run only from an approved plan.</error>
    private static DrException ApprovalRequired(DrPlan plan) => DrException.Refusal(
        DrErrorKind.Precondition,
        null,
        plan.Title,
        "the topology requires an approved plan (approval.required)",
        HowTo);

    /// <error>No second person has approved the plan.</error>
    private static DrException ApprovalMissing(DrPlan plan, IReadOnlyList<PlanApproval> approvals) => DrException.Of(
        DrErrorKind.Precondition,
        null,
        $"Checking the approvals of the plan {plan.Id}",
        approvals.Count == 0
            ? "it has none, and the topology requires one (approval)"
            : $"only {approvals[0].By} has approved it, and the same person created it as {plan.CreatedBy}",
        HowTo);

    /// <error>The topology names no allowed signers.</error>
    private static DrException ApprovalNotConfigured(DrTopology topology) => DrException.Of(
        DrErrorKind.Precondition,
        null,
        "Approving a plan",
        $"{topology.Path} names no allowed signers",
        "Set approval.allowedSigners there. The format of the file is in ssh-keygen(1), ALLOWED SIGNERS.");

    /// <error>The allowed signers file does not exist.</error>
    private static DrException AllowedSignersMissing(string allowed) => DrException.Of(
        DrErrorKind.Precondition,
        null,
        $"Reading the allowed signers {allowed}",
        "there is no such file on this machine",
        "Correct approval.allowedSigners in the topology file, or put the file there.");

    /// <error>The key is not among the allowed signers.</error>
    private static DrException SignerUnknown(string keyFile, string allowed) => DrException.Of(
        DrErrorKind.Permission,
        null,
        $"Looking for {keyFile} in {allowed}",
        "the key is not among the allowed signers",
        "Have the key added to that file with its principal, or sign with another key.");

    /// <error>The key belongs to several allowed signers.</error>
    private static DrException SignerAmbiguous(string keyFile, string allowed, string[] principals) => DrException.Of(
        DrErrorKind.InvalidInput,
        null,
        $"Looking for {keyFile} in {allowed}",
        $"the key belongs to {string.Join(" and ", principals)}",
        "Specify who you are with -Principal.");

    /// <error>The plan was changed after its approval, or the signer is not allowed.</error>
    private static DrException ApprovalInvalid(SavedPlan saved, PlanApproval approval, string said) => DrException.Of(
        DrErrorKind.InvalidData,
        null,
        $"Verifying the approval of {saved.Path} by {approval.By}",
        $"the signature is not valid: {said}",
        "The plan was changed after its approval, or the signer is not allowed. Make a new plan with New-DrPlan.");
}
