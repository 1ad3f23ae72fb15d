namespace ZabbixDR;

/// <summary>The state of a step.</summary>
public enum DrStepStatus
{
    /// <summary>The step has not begun.</summary>
    Waiting,

    /// <summary>
    /// The step has begun, but the journal has no end. It may be done or not: Resume-DrRun checks it.
    /// </summary>
    Begun,

    /// <summary>The step is done and verified.</summary>
    Done,

    /// <summary>A check showed that the step was already done. Nothing was changed.</summary>
    AlreadyDone,

    /// <summary>The step failed. The detail shows how.</summary>
    Failed,

    /// <summary>
    /// A part of the step failed, such as the start of a service, and the run continued. The detail shows which.
    /// </summary>
    Incomplete,
}
