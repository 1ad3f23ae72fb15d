using ZabbixDR.Engine.Nodes.Streams;

namespace ZabbixDR.Engine.Nodes.Ssh;

/// <summary>
/// Receives the output of an SSH channel. It replaces SSH.NET's own stream, which needs a waiting thread for each read
/// (two for each command) and copies a long stream twice. The thread of the connection writes to this stream. Either
/// the output is buffered and read without a thread, or that thread writes it directly to a destination. Then a slow
/// destination slows the sender down instead of filling the memory.
/// </summary>
internal sealed class ChannelOutput : SequentialStream
{
    // How much text of the login shell is kept for messages, in bytes.
    private const int LongestPreamble = 4096;

    private readonly object _sync = new();
    private readonly TaskCompletionSource<bool> _begun = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly TaskCompletionSource _copied = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly int _bufferLimit;
    private byte[] _kept = [];
    private int _head;
    private int _tail;
    private TaskCompletionSource? _arrival;
    private Stream? _destination;
    private bool _isHandingOn;
    private bool _ended;
    private byte[]? _mark;

    /// <summary>Creates the stream.</summary>
    /// <param name="mark">
    /// The mark before the command's output. The mark and everything before it are removed. Null if there is no mark.
    /// </param>
    /// <param name="bufferLimit">
    /// The number of unread bytes at which a write waits. That stops all channels of the connection.
    /// </param>
    public ChannelOutput(byte[]? mark = null, int bufferLimit = int.MaxValue)
    {
        _mark = mark;
        _bufferLimit = bufferLimit;
        if (mark is null)
        {
            _begun.SetResult(true);
        }
    }

    /// <summary>Completes when the command's output begins. The result is false if the channel ended first.</summary>
    public Task<bool> Begun => _begun.Task;

    /// <summary>The text before the command's output, at most its first 4 KiB.</summary>
    public string Preamble { get; private set; } = "";

    // Before the mark, nobody reads, and TryBegin limits the buffer.
    private bool IsFull => _mark is null && _tail - _head >= _bufferLimit;

    /// <summary>Copies all output, past and future, to a destination. After that, nothing can be read here.</summary>
    /// <returns>Completes when the channel has ended and all is written. Fails if the destination fails.</returns>
    public Task HandOnAsync(Stream destination)
    {
        ReadOnlyMemory<byte> first;
        lock (_sync)
        {
            _destination = destination;
            _isHandingOn = true;
            first = _kept.AsMemory(_head, _tail - _head);
            (_kept, _head, _tail) = ([], 0, 0);
        }

        return Task.WhenAll(Task.Run(() => HandOn(first.Span)), _copied.Task);
    }

    public override int Read(byte[] buffer, int offset, int count) =>
        ReadAsync(buffer.AsMemory(offset, count)).AsTask().GetAwaiter().GetResult();

    public override Task<int> ReadAsync(byte[] buffer, int offset, int count, CancellationToken cancellationToken) =>
        ReadAsync(buffer.AsMemory(offset, count), cancellationToken).AsTask();

    public override async ValueTask<int> ReadAsync(Memory<byte> buffer, CancellationToken cancellationToken = default)
    {
        while (true)
        {
            Task arrival;
            lock (_sync)
            {
                if ((_head < _tail && _mark is null) || _ended || buffer.IsEmpty)
                {
                    return Take(buffer.Span);
                }

                _arrival ??= new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
                arrival = _arrival.Task;
            }

            await arrival.WaitAsync(cancellationToken).ConfigureAwait(false);
        }
    }

    // SSH.NET treats an exception here as a failure of the connection. So a failure of the destination goes to the task
    // of the copy.
    public override void Write(byte[] buffer, int offset, int count)
    {
        lock (_sync)
        {
            while ((_isHandingOn || IsFull) && !_ended)
            {
                Monitor.Wait(_sync);
            }

            if (_ended)
            {
                return;
            }

            if (_destination is null)
            {
                Keep(buffer.AsSpan(offset, count));
                if (_mark is null || TryBegin(_mark))
                {
                    Wake();
                }

                return;
            }

            _isHandingOn = true;
        }

        HandOn(buffer.AsSpan(offset, count));
    }

    // SSH.NET calls this at the end of the channel. Buffered output can still be read.
    protected override void Dispose(bool disposing)
    {
        lock (_sync)
        {
            _ended = true;
            if (_begun.TrySetResult(false))
            {
                Drop(_tail - _head);
            }

            Wake();
            EndCopyIfIdle();
            Monitor.PulseAll(_sync);
        }

        base.Dispose(disposing);
    }

    private bool TryBegin(byte[] mark)
    {
        var at = _kept.AsSpan(_head, _tail - _head).IndexOf(mark);
        if (at < 0)
        {
            // A login shell may print without end. The last bytes may be the beginning of the mark.
            Drop(Math.Max(0, _tail - _head - LongestPreamble - mark.Length));
            return false;
        }

        Drop(at);
        _head += mark.Length;
        _mark = null;
        return _begun.TrySetResult(true);
    }

    private void Drop(int count)
    {
        var room = Math.Min(count, LongestPreamble - Preamble.Length);
        Preamble += Encoding.UTF8.GetString(_kept, _head, Math.Max(0, room));
        _head += count;
    }

    private void HandOn(ReadOnlySpan<byte> bytes)
    {
        try
        {
            _destination!.Write(bytes);
        }
        catch (Exception error)
        {
            _copied.TrySetException(error);
        }

        lock (_sync)
        {
            _isHandingOn = false;
            _ended |= _copied.Task.IsFaulted;
            EndCopyIfIdle();
            Monitor.PulseAll(_sync);
        }
    }

    private void EndCopyIfIdle()
    {
        if (_ended && !_isHandingOn)
        {
            // The timer of a spare channel keeps this object for a while, and the destination may hold a whole file.
            _destination = _destination is null ? null : Null;
            _copied.TrySetResult();
        }
    }

    private void Wake()
    {
        _arrival?.TrySetResult();
        _arrival = null;
    }

    private int Take(Span<byte> buffer)
    {
        if (IsFull)
        {
            Monitor.PulseAll(_sync);
        }

        var count = Math.Min(buffer.Length, _tail - _head);
        _kept.AsSpan(_head, count).CopyTo(buffer);
        _head += count;
        if (_head == _tail)
        {
            (_head, _tail) = (0, 0);
        }

        return count;
    }

    private void Keep(ReadOnlySpan<byte> bytes)
    {
        var length = _tail - _head;
        if (_tail + bytes.Length > _kept.Length)
        {
            var fits = length + bytes.Length <= _kept.Length / 2;
            var room = fits ? _kept : new byte[Math.Max(1024, 2 * (length + bytes.Length))];
            Buffer.BlockCopy(_kept, _head, room, 0, length);
            (_kept, _head, _tail) = (room, 0, length);
        }

        bytes.CopyTo(_kept.AsSpan(_tail));
        _tail += bytes.Length;
    }
}
