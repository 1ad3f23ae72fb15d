using System.Buffers;
using System.Threading.Channels;
using ZabbixDR.Engine.Nodes.Streams;

namespace ZabbixDR.Engine.Configuration.Tar;

/// <summary>
/// Hands what a node sends on to whoever reads it here. A slow reader slows the node down instead of filling the
/// memory. A node that sends too much or nothing more is given up.
/// </summary>
internal sealed class NodePipe : SequentialStream
{
    /// <summary>The number of buffers that wait. SSH sends at most 32 KiB at once.</summary>
    private const int Waiting = 16;

    private readonly Channel<ArraySegment<byte>> _buffers =
        Channel.CreateBounded<ArraySegment<byte>>(new BoundedChannelOptions(Waiting) { SingleReader = true });

    private readonly long _limit;
    private readonly CancellationTokenSource _stop;
    private ArraySegment<byte> _reading = ArraySegment<byte>.Empty;
    private long _count;

    /// <summary>Makes an empty pipe.</summary>
    /// <param name="limit">How many bytes the node may send.</param>
    /// <param name="stop">Is cancelled to give the node up. Cancelling it also ends a wait of the pipe.</param>
    public NodePipe(long limit, CancellationTokenSource stop) => (_limit, _stop) = (limit, stop);

    /// <summary>Whether the node has sent more than the limit.</summary>
    public bool IsTooMuch => Interlocked.Read(ref _count) > _limit;

    /// <summary>Whether nothing more came.</summary>
    public bool HasStalled { get; private set; }

    /// <summary>Tells the reader that nothing more comes.</summary>
    public void End() => _buffers.Writer.Complete();

    /// <summary>Gives the node up when nothing has arrived for some time, unless the reader holds it back.</summary>
    /// <param name="patience">How long to wait for the next bytes.</param>
    /// <param name="over">Ends the watch.</param>
    public async Task WatchAsync(TimeSpan patience, CancellationToken over)
    {
        using var timer = new PeriodicTimer(TimeSpan.FromSeconds(1), Clock.Provider);
        var (before, unchanged) = (-1L, ElapsedTimer.StartNew());
        try
        {
            while (await timer.WaitForNextTickAsync(over).ConfigureAwait(false))
            {
                var now = Interlocked.Read(ref _count);
                if (now != before || _buffers.Reader.Count > 0)
                {
                    before = now;
                    unchanged.Restart();
                }
                else if (unchanged.Elapsed > patience)
                {
                    HasStalled = true;
                    await _stop.CancelAsync().ConfigureAwait(false);
                    return;
                }
            }
        }
        catch (OperationCanceledException)
        {
            // The transfer has ended.
        }
    }

    public override async ValueTask WriteAsync(
        ReadOnlyMemory<byte> buffer, CancellationToken cancellationToken = default)
    {
        if (Interlocked.Add(ref _count, buffer.Length) > _limit)
        {
            await _stop.CancelAsync().ConfigureAwait(false);
        }

        var copy = ArrayPool<byte>.Shared.Rent(buffer.Length);
        buffer.CopyTo(copy);
        await _buffers.Writer.WriteAsync(new ArraySegment<byte>(copy, 0, buffer.Length), _stop.Token)
            .ConfigureAwait(false);
    }

    public override Task WriteAsync(byte[] buffer, int offset, int count, CancellationToken cancellationToken) =>
        WriteAsync(buffer.AsMemory(offset, count), cancellationToken).AsTask();

    // The thread of an SSH connection writes. Holding it back holds the node back.
    public override void Write(byte[] buffer, int offset, int count) =>
        WriteAsync(buffer.AsMemory(offset, count)).AsTask().GetAwaiter().GetResult();

    public override async ValueTask<int> ReadAsync(Memory<byte> buffer, CancellationToken cancellationToken = default)
    {
        while (_reading.Count == 0)
        {
            if (!await _buffers.Reader.WaitToReadAsync(cancellationToken).ConfigureAwait(false))
            {
                return 0;
            }

            _buffers.Reader.TryRead(out _reading);
        }

        var count = Math.Min(buffer.Length, _reading.Count);
        _reading.AsSpan(0, count).CopyTo(buffer.Span);
        var read = _reading;
        _reading = _reading[count..];
        if (_reading.Count == 0)
        {
            ArrayPool<byte>.Shared.Return(read.Array!);
        }

        return count;
    }

    public override Task<int> ReadAsync(byte[] buffer, int offset, int count, CancellationToken cancellationToken) =>
        ReadAsync(buffer.AsMemory(offset, count), cancellationToken).AsTask();

    public override int Read(byte[] buffer, int offset, int count) =>
        throw new NotSupportedException("The archive is read asynchronously.");
}
