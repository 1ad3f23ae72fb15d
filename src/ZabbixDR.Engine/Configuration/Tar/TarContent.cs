using System.Security.Cryptography;

namespace ZabbixDR.Engine.Configuration.Tar;

/// <summary>The content of one tar member. It computes its SHA-256 while it is read.</summary>
internal sealed class TarContent : Stream
{
    private readonly Stream _source;
    private readonly IncrementalHash _hash = IncrementalHash.CreateHash(HashAlgorithmName.SHA256);
    private long _left;

    /// <summary>Wraps the next bytes of a tar stream.</summary>
    /// <param name="source">The tar stream.</param>
    /// <param name="length">The size of the content.</param>
    public TarContent(Stream source, long length) => (_source, Length, _left) = (source, length, length);

    public override bool CanRead => true;

    public override bool CanSeek => false;

    public override bool CanWrite => false;

    public override long Length { get; }

    public override long Position
    {
        get => Length - _left;
        set => throw new NotSupportedException();
    }

    /// <summary>Reads the rest, and returns the SHA-256 of the whole content in lower-case hexadecimal.</summary>
    /// <exception cref="EndOfStreamException">The tar stream ends before the content.</exception>
    public async Task<string> Sha256Async(CancellationToken cancellation)
    {
        await CopyToAsync(Null, cancellation).ConfigureAwait(false);
        return Convert.ToHexStringLower(_hash.GetCurrentHash());
    }

    /// <summary>Reads all of it. Meant for small files.</summary>
    /// <exception cref="EndOfStreamException">The tar stream ends before the content.</exception>
    public async Task<byte[]> ReadWholeAsync(CancellationToken cancellation)
    {
        var content = new byte[Length];
        await this.ReadExactlyAsync(content, cancellation).ConfigureAwait(false);
        return content;
    }

    public override async ValueTask<int> ReadAsync(Memory<byte> buffer, CancellationToken cancellationToken = default)
    {
        var wanted = buffer[..(int)Math.Min(buffer.Length, _left)];
        var read = wanted.IsEmpty ? 0 : await _source.ReadAsync(wanted, cancellationToken).ConfigureAwait(false);
        return Take(wanted.Span[..read], wanted.Length);
    }

    public override Task<int> ReadAsync(byte[] buffer, int offset, int count, CancellationToken cancellationToken) =>
        ReadAsync(buffer.AsMemory(offset, count), cancellationToken).AsTask();

    public override int Read(Span<byte> buffer)
    {
        var wanted = buffer[..(int)Math.Min(buffer.Length, _left)];
        return Take(wanted[..(wanted.IsEmpty ? 0 : _source.Read(wanted))], wanted.Length);
    }

    public override int Read(byte[] buffer, int offset, int count) => Read(buffer.AsSpan(offset, count));

    public override void Flush()
    {
    }

    public override long Seek(long offset, SeekOrigin origin) => throw new NotSupportedException();

    public override void SetLength(long value) => throw new NotSupportedException();

    public override void Write(byte[] buffer, int offset, int count) => throw new NotSupportedException();

    protected override void Dispose(bool disposing)
    {
        if (disposing)
        {
            _hash.Dispose();
        }

        base.Dispose(disposing);
    }

    private int Take(ReadOnlySpan<byte> read, int wanted)
    {
        if (read.IsEmpty && wanted > 0)
        {
            throw new EndOfStreamException("the tar stream ends in the middle of a file");
        }

        _hash.AppendData(read);
        _left -= read.Length;
        return read.Length;
    }
}
