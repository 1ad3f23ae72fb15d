using ZabbixDR.Engine.Nodes.Processes;

namespace ZabbixDR.Engine.Nodes.Streams;

/// <summary>
/// A program's standard output and input as one stream. If the program fails, reading its end throws the failure: a
/// refusal by sudo must not look like a normal end.
/// </summary>
internal sealed class ProcessStream : SequentialStream
{
    // The end is reported right after the last output. If the connection broke, no report comes.
    private static readonly TimeSpan EndLimit = TimeSpan.FromSeconds(5);
    private readonly INodeProcess _process;
    private readonly Func<ProcessEnd, string, CommandResult> _judge;
    private readonly MemoryStream _errorTail = new();
    private readonly Task _errors;
    private volatile bool _isClosed;

    /// <summary>Takes ownership of the program.</summary>
    /// <param name="process">The program.</param>
    /// <param name="judge">Receives the program's end and the end of its standard error. Throws if it failed.</param>
    public ProcessStream(INodeProcess process, Func<ProcessEnd, string, CommandResult> judge)
    {
        _process = process;
        _judge = judge;
        _errors = DrainAsync(process.Error);
    }

    public override void Flush() => _process.Input.Flush();

    public override Task FlushAsync(CancellationToken cancellationToken) =>
        _process.Input.FlushAsync(cancellationToken);

    public override int Read(byte[] buffer, int offset, int count) =>
        ReadAsync(buffer.AsMemory(offset, count), CancellationToken.None).AsTask().GetAwaiter().GetResult();

    public override Task<int> ReadAsync(byte[] buffer, int offset, int count, CancellationToken cancellationToken) =>
        ReadAsync(buffer.AsMemory(offset, count), cancellationToken).AsTask();

    public override async ValueTask<int> ReadAsync(Memory<byte> buffer, CancellationToken cancellationToken = default)
    {
        var read = await _process.Output.ReadAsync(buffer, cancellationToken).ConfigureAwait(false);
        if (read == 0 && buffer.Length > 0)
        {
            await ThrowIfFailedAsync(cancellationToken).ConfigureAwait(false);
        }

        return read;
    }

    public override void Write(byte[] buffer, int offset, int count)
    {
        _process.Input.Write(buffer, offset, count);
        _process.Input.Flush();
    }

    public override async Task WriteAsync(byte[] buffer, int offset, int count, CancellationToken cancellationToken) =>
        await WriteAsync(buffer.AsMemory(offset, count), cancellationToken).ConfigureAwait(false);

    public override async ValueTask WriteAsync(
        ReadOnlyMemory<byte> buffer, CancellationToken cancellationToken = default)
    {
        await _process.Input.WriteAsync(buffer, cancellationToken).ConfigureAwait(false);
        await _process.Input.FlushAsync(cancellationToken).ConfigureAwait(false);
    }

    public override async ValueTask DisposeAsync()
    {
        // This aborts the process, so it must come before the process is disposed.
        await base.DisposeAsync().ConfigureAwait(false);
        await _process.DisposeAsync().ConfigureAwait(false);
        await _errors.ConfigureAwait(false);
    }

    protected override void Dispose(bool disposing)
    {
        if (disposing)
        {
            _isClosed = true;
            _process.Abort();
        }

        base.Dispose(disposing);
    }

    private async Task ThrowIfFailedAsync(CancellationToken cancellation)
    {
        await ((Task)Task.WhenAll(_process.Ended, _errors)).WaitAsync(EndLimit, Clock.Provider, cancellation)
            .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        cancellation.ThrowIfCancellationRequested();

        // A client that gives up closes the stream under its own read. That is no failure of the node.
        ObjectDisposedException.ThrowIf(_isClosed, this);
        var end = _process.Ended.IsCompletedSuccessfully
            ? await _process.Ended.ConfigureAwait(false)
            : new ProcessEnd(null, null);
        var error = _errors.IsCompleted ? SafeText.Of(Encoding.UTF8.GetString(_errorTail.ToArray())) : "";
        _judge(end, error);
    }

    // If nobody read the errors, they would fill the memory: the channel has no back-pressure.
    private async Task DrainAsync(Stream errors)
    {
        try
        {
            await ProcessPipes.KeepTailAsync(errors, _errorTail, CancellationToken.None).ConfigureAwait(false);
        }
        catch (Exception error) when (error is IOException or ObjectDisposedException)
        {
            // We closed the conversation ourselves.
        }
    }
}
