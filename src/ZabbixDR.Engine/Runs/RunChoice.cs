namespace ZabbixDR.Engine.Runs;

/// <summary>What to do with a run that has not ended, and the command that does it.</summary>
internal sealed record RunChoice(RunAction Action, AdvisedCommand Command);

internal enum RunAction
{
    /// <summary>The run is still working, so any other action would interrupt it.</summary>
    Wait,

    Resume,
    Undo,
    Abandon,

    /// <summary>End the run, and start a recovery that avoids what it has failed at.</summary>
    StartOver,
}
