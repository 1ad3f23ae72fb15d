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
        WaitFor(held.Run));

    /// <summary>The remedy for a command that meets a lock. Only the journals tell how its run can go on.</summary>
    public static string WaitFor(string? run) =>
        $"Wait until that run ends. {RunCommands.Show(run)} shows its progress. If it has stopped, "
            + "Get-DrScenario shows whether to resume, undo or abandon it.";
}
