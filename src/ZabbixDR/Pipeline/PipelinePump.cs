using System.Collections.Concurrent;
using System.Runtime.ExceptionServices;

namespace ZabbixDR.Pipeline;

/// <summary>
/// Runs an asynchronous body on the pipeline thread. Every continuation after an await returns to this thread, so the
/// body may call WriteObject and ShouldProcess anywhere.
/// </summary>
internal sealed class PipelinePump : SynchronizationContext, IDisposable
{
    private static readonly TimeSpan s_pause = TimeSpan.FromMilliseconds(200);
    private readonly BlockingCollection<(SendOrPostCallback Callback, object? State)> _queue = [];

    /// <summary>Runs the body to its end and rethrows its exception.</summary>
    /// <param name="look">Runs on the pipeline thread meanwhile, at least five times per second.</param>
    public static void Run(Func<Task> body, Action? look = null)
    {
        var previous = Current;
        using var pump = new PipelinePump();
        SetSynchronizationContext(pump);
        try
        {
            var task = body();
            _ = task.ContinueWith(_ => pump._queue.CompleteAdding(), TaskScheduler.Default);
            var failure = pump.Drain(look);
            task.GetAwaiter().GetResult();
            failure?.Throw();
        }
        finally
        {
            SetSynchronizationContext(previous);
        }
    }

    // A failing callback, such as progress written after Ctrl+C, must not end the wait for the body.
    private ExceptionDispatchInfo? Drain(Action? look)
    {
        ExceptionDispatchInfo? first = null;
        while (!_queue.IsCompleted)
        {
            look?.Invoke();
            if (!_queue.TryTake(out var next, s_pause))
            {
                continue;
            }

            try
            {
                next.Callback(next.State);
            }
            catch (Exception error)
            {
                first ??= ExceptionDispatchInfo.Capture(error);
            }
        }

        return first;
    }

    public override void Post(SendOrPostCallback d, object? state)
    {
        try
        {
            _queue.Add((d, state));
        }
        catch (Exception error) when (error is InvalidOperationException or ObjectDisposedException)
        {
            // Progress that arrives after the end of the body is dropped.
        }
    }

    public override void Send(SendOrPostCallback d, object? state) =>
        throw new NotSupportedException("A worker must not wait for the pipeline thread.");

    public void Dispose() => _queue.Dispose();
}
