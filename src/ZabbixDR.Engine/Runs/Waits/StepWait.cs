namespace ZabbixDR.Engine.Runs.Waits;

/// <summary>Waits for a state that is reached without further commands.</summary>
internal static class StepWait
{
    /// <summary>Repeats the step's check until it is done. The step's time limit ends the wait.</summary>
    public static Task UntilDoneAsync(this IStepWork work, TimeSpan longestPause, CancellationToken cancellation) =>
        Poll.UpTo(longestPause).UntilAsync(() => work.LookAsync(cancellation), state => state.IsDone, cancellation);
}
