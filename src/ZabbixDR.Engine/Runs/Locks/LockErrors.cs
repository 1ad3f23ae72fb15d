namespace ZabbixDR.Engine.Runs.Locks;

/// <summary>The error of a run that cannot take the deployment's lock.</summary>
internal static class LockErrors
{
    public const string Tried = "Taking the deployment's lock";

    /// <error>Another run holds the deployment's lock.</error>
    public static DrException LockHeld(DrLock held) => DrException.Of(
        DrErrorKind.Busy,
        held.Node,
        Tried,
        $"run {held.Run} holds it, taken by {held.Owner} at {held.Since:u}",
        $"Wait until that run ends. Get-DrRun {held.Run} shows its progress. If it was interrupted, continue it with "
            + "Resume-DrRun, or abandon it with Remove-DrLock.");
}
