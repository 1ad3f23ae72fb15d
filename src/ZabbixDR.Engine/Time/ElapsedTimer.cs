namespace ZabbixDR.Engine;

/// <summary>A stopwatch that follows the <see cref="Clock"/>. A new one does not run yet.</summary>
internal sealed class ElapsedTimer
{
    private readonly TimeProvider _time = Clock.Provider;
    private long? _started;

    /// <summary>The time since the start; zero if it does not run.</summary>
    public TimeSpan Elapsed => _started is { } started ? _time.GetElapsedTime(started) : TimeSpan.Zero;

    /// <summary>Creates one that runs.</summary>
    public static ElapsedTimer StartNew()
    {
        var timer = new ElapsedTimer();
        timer.Start();
        return timer;
    }

    /// <summary>Starts it, unless it runs already.</summary>
    public void Start() => _started ??= _time.GetTimestamp();

    /// <summary>Starts it again at zero.</summary>
    public void Restart() => _started = _time.GetTimestamp();

    /// <summary>Stops it, and sets it to zero.</summary>
    public void Reset() => _started = null;
}
