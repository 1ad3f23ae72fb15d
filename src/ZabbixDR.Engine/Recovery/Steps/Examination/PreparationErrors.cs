namespace ZabbixDR.Engine.Recovery.Steps.Examination;

internal static class PreparationErrors
{
    /// <error>No super admin could log in after the recovery, and nobody was there to choose a password.</error>
    public static DrException NoSuperAdminLeft(string? node, LastAdmin admin) => DrException.Of(
        DrErrorKind.Precondition,
        node,
        "Looking for a super admin who can log in after the recovery",
        admin.HasCurrentPassword
            ? $"the password of {SafeText.Of(admin.Name)} was changed after the target, and either one may be an "
                + "intruder's"
            : $"{SafeText.Of(admin.Name)} and each other one has lost that access after the target",
        "The recovered data was not put into service. Recover again with -TrustedPassword "
            + $"{(admin.HasCurrentPassword ? "Current or " : "")}Recovered. Without -Confirm:$false, you are asked.");

    /// <error>The alerts, the revoked logins or the retention of the recovered data could not be held back.</error>
    public static DrException RecoveredDataUnprepared(string? node, string what, string why, string socket) =>
        DrException.Of(
            DrErrorKind.InvalidData,
            node,
            what,
            why,
            $"The recovered data is not in use. Fix the cause there (its socket is in {socket}), or recover again to "
                + "the exact state of the target: -ResendAlerts -RestoreLogins -AllowRetention.");
}
