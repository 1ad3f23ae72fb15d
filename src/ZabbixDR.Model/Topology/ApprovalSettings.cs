namespace ZabbixDR;

/// <summary>Who may approve plans. Invoke-DrPlan then runs only a plan that a second person has approved.</summary>
/// <param name="AllowedSigners">
/// The absolute path of the file with the principals and their SSH keys: see ALLOWED SIGNERS in ssh-keygen(1).
/// </param>
/// <param name="Required">True if a recovery runs only from an approved plan, and not by its own command.</param>
public sealed record ApprovalSettings(string AllowedSigners, bool Required);
