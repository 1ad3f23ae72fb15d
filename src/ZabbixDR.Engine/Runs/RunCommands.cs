namespace ZabbixDR.Engine.Runs;

/// <summary>The commands that continue or end a run.</summary>
internal static class RunCommands
{
    public static CmdletCall Show(string? run) => Of("Get-DrRun", run);

    public static CmdletCall Resume(string run) => Of("Resume-DrRun", run);

    public static CmdletCall Undo(string run) => Of("Undo-DrRun", run);

    /// <param name="run">The run's id; null for whichever holds the lock.</param>
    public static CmdletCall Abandon(string? run) => Of("Stop-DrRun", run);

    // The id may come from the lock file of a node, so anything but a plain name is left out.
    private static CmdletCall Of(string cmdlet, string? run) =>
        new CmdletCall(cmdlet).On(SafeName.Is(run ?? "") ? new CmdletCall.Expression(run!) : null);
}
