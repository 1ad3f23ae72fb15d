namespace ZabbixDR.Engine.Runs.Waits;

/// <summary>Waits for a state that is reached without further commands.</summary>
internal static class StepWait
{
    /// <summary>Repeats the check until the step is done. The step's time limit ends the wait.</summary>
    /// <param name="work">The step's work.</param>
    /// <param name="pause">The time between two checks.</param>
    /// <param name="cancellation">Cancels the wait.</param>
    /// <exception cref="DrException">Those of the check.</exception>
    public static async Task UntilDoneAsync(this IStepWork work, TimeSpan pause, CancellationToken cancellation)
    {
        while (!(await work.LookAsync(cancellation).ConfigureAwait(false)).IsDone)
        {
            await Clock.DelayAsync(pause, cancellation).ConfigureAwait(false);
        }
    }
}
