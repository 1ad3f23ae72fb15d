using ZabbixDR.Engine.Nodes.Streams;

namespace ZabbixDR.Engine.Nodes.Units;

/// <summary>Writes to another stream and counts the bytes. It does not close the other stream.</summary>
/// <param name="inner">The other stream.</param>
internal sealed class CountingStream(Stream inner) : WriteOnlyStream
{
    /// <summary>The number of bytes that were written.</summary>
    public long Written { get; private set; }

    public override void Write(ReadOnlySpan<byte> buffer)
    {
        inner.Write(buffer);
        Written += buffer.Length;
    }

    public override async ValueTask WriteAsync(
        ReadOnlyMemory<byte> buffer, CancellationToken cancellationToken = default)
    {
        await inner.WriteAsync(buffer, cancellationToken).ConfigureAwait(false);
        Written += buffer.Length;
    }

    public override void Flush() => inner.Flush();

    public override Task FlushAsync(CancellationToken cancellationToken) => inner.FlushAsync(cancellationToken);
}
