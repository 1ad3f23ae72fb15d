namespace ZabbixDR.Engine.Runs;

/// <summary>
/// The work of a step, and the check that it is done. The executor is responsible for the order, the journal, the lock,
/// the time limit and retries.
/// </summary>
internal interface IStepWork
{
    /// <summary>Checks whether the step is done. Changes nothing.</summary>
    /// <exception cref="DrException">The state cannot be determined.</exception>
    Task<StepState> LookAsync(CancellationToken cancellation);

    /// <summary>Runs the step.</summary>
    /// <param name="messages">Receives messages for the user while the step runs.</param>
    /// <exception cref="DrException">The step failed.</exception>
    Task DoAsync(IProgress<OperationMessage>? messages, CancellationToken cancellation);

    /// <summary>Ends work on the node that has made no progress within the step's time limit.</summary>
    Task AbandonAsync(CancellationToken cancellation) => Task.CompletedTask;
}
