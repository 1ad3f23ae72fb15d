using System.Buffers;
using Microsoft.Win32.SafeHandles;

namespace ZabbixDR.Engine.Etcd.Snapshots;

/// <summary>
/// Writes a snapshot's stream to disk. While the network fills one buffer, the other one is hashed and written. A
/// background task pushes written data to the disk, so that little is left for the final sync. The memory does not grow
/// with the database.
/// </summary>
internal sealed class SnapshotPipe : IAsyncDisposable
{
    /// <summary>
    /// The initial HTTP/2 window: how much the member may send before it is read. The HTTP stack raises it on a
    /// connection with a high latency. Unread data takes memory.
    /// </summary>
    public const int WindowSize = 1024 * 1024;

    private const int BufferSize = 256 * 1024;
    private const long PushEvery = 32L * 1024 * 1024;
    private readonly SafeFileHandle _file;
    private readonly SnapshotHash _hash = new();
    private byte[] _filling = ArrayPool<byte>.Shared.Rent(BufferSize);
    private byte[] _draining = ArrayPool<byte>.Shared.Rent(BufferSize);
    private int _filled;
    private long _written;
    private long _pushed;
    private Task _drain = Task.CompletedTask;
    private Task _push = Task.CompletedTask;

    /// <summary>Makes a pipe that writes to a file from its start.</summary>
    public SnapshotPipe(SafeFileHandle file) => _file = file;

    /// <summary>Adds the next bytes. Waits where the disk is slower than the network.</summary>
    /// <exception cref="IOException">An earlier buffer could not be written.</exception>
    public async ValueTask AppendAsync(ReadOnlyMemory<byte> bytes)
    {
        while (bytes.Length > 0)
        {
            var part = Math.Min(bytes.Length, _filling.Length - _filled);
            bytes[..part].CopyTo(_filling.AsMemory(_filled));
            bytes = bytes[part..];
            _filled += part;
            if (_filled == _filling.Length)
            {
                await HandOverAsync().ConfigureAwait(false);
            }
        }
    }

    /// <summary>Writes the rest. The caller still has to sync the file.</summary>
    /// <returns>The file's length and its checksums.</returns>
    public async Task<(long Length, SnapshotDigest Digest)> FinishAsync()
    {
        await HandOverAsync().ConfigureAwait(false);
        await _drain.ConfigureAwait(false);
        await _push.ConfigureAwait(false);
        return (_written, _hash.Finish());
    }

    /// <inheritdoc/>
    public async ValueTask DisposeAsync()
    {
        // The caller closes the file next: no task may still use it, not even after a failure.
        await Task.WhenAll(_drain, _push).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        _hash.Dispose();
        ArrayPool<byte>.Shared.Return(_filling);
        ArrayPool<byte>.Shared.Return(_draining);
    }

    private async Task HandOverAsync()
    {
        await _drain.ConfigureAwait(false);
        (_filling, _draining) = (_draining, _filling);
        var length = _filled;
        _filled = 0;
        _drain = Task.Run(() => Drain(_draining.AsSpan(0, length)));
    }

    private void Drain(ReadOnlySpan<byte> bytes)
    {
        _hash.Append(bytes);
        RandomAccess.Write(_file, bytes, _written);
        _written += bytes.Length;
        if (_written - _pushed >= PushEvery)
        {
            // Waiting here costs nothing, since all data must reach the disk in the end. It also keeps the cache small.
            _push.GetAwaiter().GetResult();
            var (from, length) = (_pushed, _written - _pushed);
            _pushed = _written;
            _push = Task.Run(() => WriteBehind.Push(_file, from, length));
        }
    }
}
