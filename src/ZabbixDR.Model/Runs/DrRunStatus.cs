namespace ZabbixDR;

/// <summary>The state of a run.</summary>
public enum DrRunStatus
{
    /// <summary>The journal has no end: the run is still running, or its process died.</summary>
    Unfinished,

    /// <summary>Every step is done and verified.</summary>
    Succeeded,

    /// <summary>A step failed, or somebody stopped the run. <c>Resume-DrRun</c> continues it.</summary>
    Failed,

    /// <summary>
    /// The run has ended permanently: it failed before it changed anything in use, an operator has abandoned it, or a
    /// later run has superseded it.
    /// </summary>
    Abandoned,

    /// <summary>Another run undoes this one, or has done so, and was not abandoned: see <c>UndoneBy</c>.</summary>
    Undone,
}
