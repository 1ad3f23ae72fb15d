namespace ZabbixDR.Engine.Runs.Journals;

/// <summary>The event that a journal line records.</summary>
internal enum JournalEvent
{
    /// <summary>The run was created. The line contains the plan.</summary>
    Planned,

    /// <summary>The run has taken the lock, at its start or after a resume.</summary>
    Taken,

    /// <summary>A step is about to begin.</summary>
    Begun,

    /// <summary>A step has ended.</summary>
    Ended,

    /// <summary>The run has ended.</summary>
    Closed,
}
