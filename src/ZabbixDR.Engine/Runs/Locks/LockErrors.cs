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
            + $"Resume-DrRun {held.Run}. Or abandon it: {Abandon(held.Run)}");

    /// <summary>The command that removes the lock of a run from all nodes.</summary>
    /// <param name="run">The run's id; null for whichever holds the lock.</param>
    public static string Abandon(string? run) =>
        $"Get-DrLock | Where-Object Run{(run is null ? "" : $" -eq {run}")} | Remove-DrLock -Reason 'abandoned'";
}
