using System.Diagnostics;

namespace ZabbixDR.Pipeline.Output;

/// <summary>
/// Shows the progress of an operation, at most five times per second. Any thread may report. PowerShell itself shows
/// nothing if $ProgressPreference says so. This class shows nothing in a console whose output goes to a file.
/// </summary>
public sealed class PipelineProgress : IProgress<OperationProgress>, IDisposable
{
    private static readonly TimeSpan MinimumInterval = TimeSpan.FromMilliseconds(200);
    private readonly PSCmdlet _cmdlet;
    private readonly int _id;
    private readonly SynchronizationContext _pipeline;
    private readonly bool _silent;
    private string _activity;
    private long _lastShown;
    private bool _shown;
    private bool _done;

    internal PipelineProgress(PSCmdlet cmdlet, string activity)
    {
        _cmdlet = cmdlet;
        _pipeline = SynchronizationContext.Current
            ?? throw new InvalidOperationException("Create this object on the pipeline thread.");
        _id = activity.GetHashCode(StringComparison.Ordinal) & int.MaxValue;
        _activity = activity;
        _silent = cmdlet.Host?.Name == "ConsoleHost" && Console.IsOutputRedirected;
    }

    internal string Activity => _activity;

    /// <inheritdoc/>
    public void Report(OperationProgress value)
    {
        var last = Interlocked.Read(ref _lastShown);
        if (_silent || (last != 0 && Stopwatch.GetElapsedTime(last) < MinimumInterval)
            || Interlocked.CompareExchange(ref _lastShown, Stopwatch.GetTimestamp(), last) != last)
        {
            return;
        }

        _pipeline.Post(_ => Show(value), null);
    }

    /// <inheritdoc/>
    public void Dispose()
    {
        _done = true;
        Hide();
    }

    /// <summary>Shows another activity on the same bar, at once. Only for the pipeline thread.</summary>
    internal void Begin(string activity, OperationProgress value)
    {
        _activity = activity;
        if (!_silent)
        {
            Show(value);
        }
    }

    /// <summary>Removes the bar until the next report. Only for the pipeline thread.</summary>
    internal void Hide()
    {
        if (!_shown)
        {
            return;
        }

        _shown = false;
        try
        {
            var end = new ProgressRecord(_id, _activity, "Completed") { RecordType = ProgressRecordType.Completed };
            _cmdlet.WriteProgress(end);
        }
        catch (PipelineStoppedException)
        {
            // PowerShell removes the bar of a stopped command itself. This exception must not hide that of the work.
        }
    }

    // Each call needs a new record, because a caller that collects records keeps the object and not a copy.
    private void Show(OperationProgress value)
    {
        // A worker can post just before the end, and the message then arrives after it.
        if (_done)
        {
            return;
        }

        _shown = true;
        _cmdlet.WriteProgress(new ProgressRecord(_id, _activity, value.Status)
        {
            PercentComplete = value.Fraction is { } fraction ? (int)Math.Clamp(fraction * 100, 0, 100) : -1,
            SecondsRemaining = value.Remaining is { } remaining ? (int)Math.Ceiling(remaining.TotalSeconds) : -1,
        });
    }
}
