using System.Buffers;
using System.Net.Sockets;
using ZabbixDR.Engine.Nodes.Streams;

namespace ZabbixDR.Engine.Etcd.Transport;

/// <summary>
/// A connection that reads all available data from the socket at once. TLS reads one record of 16 KiB at a time, and
/// each read from the socket costs one or two system calls and a change of threads: half of the processor time of a
/// fast stream.
/// </summary>
internal sealed class ReadAheadStream : SequentialStream
{
    private const int BufferSize = 256 * 1024;
    private readonly NetworkStream _inner;
    private byte[]? _buffer = ArrayPool<byte>.Shared.Rent(BufferSize);
    private int _start;
    private int _end;

    public ReadAheadStream(NetworkStream inner) => _inner = inner;

    public override ValueTask<int> ReadAsync(Memory<byte> buffer, CancellationToken cancellationToken = default) =>
        // A read of zero bytes waits for data. Data in the buffer counts: the socket may stay silent for ever.
        _start < _end ? ValueTask.FromResult(Take(buffer)) : FillAsync(buffer, cancellationToken);

    public override Task<int> ReadAsync(byte[] buffer, int offset, int count, CancellationToken cancellationToken) =>
        ReadAsync(buffer.AsMemory(offset, count), cancellationToken).AsTask();

    public override ValueTask WriteAsync(ReadOnlyMemory<byte> buffer, CancellationToken cancellationToken = default) =>
        _inner.WriteAsync(buffer, cancellationToken);

    public override Task WriteAsync(byte[] buffer, int offset, int count, CancellationToken cancellationToken) =>
        _inner.WriteAsync(buffer, offset, count, cancellationToken);

    public override Task FlushAsync(CancellationToken cancellationToken) => _inner.FlushAsync(cancellationToken);

    public override void Flush() => _inner.Flush();

    public override int Read(byte[] buffer, int offset, int count) =>
        throw new NotSupportedException("The HTTP stack reads asynchronously.");

    public override void Write(byte[] buffer, int offset, int count) => _inner.Write(buffer, offset, count);

    protected override void Dispose(bool disposing)
    {
        // A read may still use the buffer: the garbage collector gets it, not the pool.
        _buffer = null;
        if (disposing)
        {
            _inner.Dispose();
        }

        base.Dispose(disposing);
    }

    private int Take(Memory<byte> buffer)
    {
        ObjectDisposedException.ThrowIf(_buffer is null, this);
        var count = Math.Min(buffer.Length, _end - _start);
        _buffer.AsMemory(_start, count).CopyTo(buffer);
        _start += count;
        return count;
    }

    private async ValueTask<int> FillAsync(Memory<byte> buffer, CancellationToken cancellation)
    {
        ObjectDisposedException.ThrowIf(_buffer is null, this);
        if (buffer.Length is 0 or >= BufferSize)
        {
            return await _inner.ReadAsync(buffer, cancellation).ConfigureAwait(false);
        }

        _start = 0;
        _end = await _inner.ReadAsync(_buffer, cancellation).ConfigureAwait(false);
        return Take(buffer);
    }
}
