namespace ZabbixDR.Engine.Etcd.Snapshots;

/// <summary>The progress of a snapshot's stream. Each message has the size of the rest.</summary>
internal sealed class SnapshotProgress
{
    // More often than a display that shows five reports a second, but cheap for 30,000 messages per gigabyte.
    private static readonly TimeSpan s_interval = TimeSpan.FromMilliseconds(100);
    private readonly IProgress<OperationProgress> _sink;
    private readonly long _started = Clock.Provider.GetTimestamp();
    private long _reported;

    public SnapshotProgress(IProgress<OperationProgress> sink) => _sink = sink;

    /// <summary>The bytes received.</summary>
    public long Received { get; private set; }

    /// <summary>The size of the database; null before the first message.</summary>
    public long? Total { get; private set; }

    /// <summary>Counts a message.</summary>
    public void Advance(int bytes, ulong remaining)
    {
        Received += bytes;
        Total ??= Received + (long)remaining;
        if (_reported != 0 && Clock.Provider.GetElapsedTime(_reported) < s_interval)
        {
            return;
        }

        _reported = Clock.Provider.GetTimestamp();
        var fraction = Math.Min(1, Received / (double)Math.Max(1, Total.Value));
        _sink.Report(new OperationProgress(
            $"{ByteSize.ToText(Received)} of {ByteSize.ToText(Total)}",
            fraction,
            Clock.Provider.GetElapsedTime(_started) * ((1 - fraction) / fraction)));
    }
}
