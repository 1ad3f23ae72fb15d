namespace ZabbixDR.Engine.Tests.Recovery.Simulation;

/// <summary>
/// The clock of a simulated run. The simulated deployment moves on with each request, not with time, so the pause
/// between two polls is skipped. Time limits never end: on a busy machine they would fail a correct run.
/// </summary>
internal sealed class FastClock : TimeProvider
{
    private static readonly TimeSpan s_longestPoll = TimeSpan.FromSeconds(1);

    // Watches beside a step wake up after some seconds. If their pauses were skipped too, they would send most of a
    // run's commands. The pause before a step's last attempt is as long, and must end.
    private static readonly TimeSpan s_longestRealPause = TimeSpan.FromSeconds(2);

    private long _skipped;

    public override long TimestampFrequency => TimeSpan.TicksPerSecond;

    public void Skip(TimeSpan time) => Interlocked.Add(ref _skipped, time.Ticks);

    public override long GetTimestamp() => Interlocked.Read(ref _skipped);

    public override DateTimeOffset GetUtcNow() => System.GetUtcNow().AddTicks(GetTimestamp());

    public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period)
    {
        if (state is CancellationTokenSource || dueTime < TimeSpan.Zero || dueTime > s_longestRealPause)
        {
            return new NoTimer();
        }

        if (dueTime > s_longestPoll)
        {
            return System.CreateTimer(callback, state, dueTime, period);
        }

        // Through the queue, so that the steps of other nodes go on meanwhile.
        Interlocked.Add(ref _skipped, dueTime.Ticks);
        ThreadPool.QueueUserWorkItem(callback.Invoke, state, preferLocal: false);
        return new NoTimer();
    }

    private sealed class NoTimer : ITimer
    {
        public bool Change(TimeSpan dueTime, TimeSpan period) => true;

        public void Dispose()
        {
        }

        public ValueTask DisposeAsync() => ValueTask.CompletedTask;
    }
}
