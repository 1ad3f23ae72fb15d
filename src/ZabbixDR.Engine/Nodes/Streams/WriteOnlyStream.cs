namespace ZabbixDR.Engine.Nodes.Streams;

/// <summary>Base class for streams that can only be written to.</summary>
internal abstract class WriteOnlyStream : SequentialStream
{
    public sealed override bool CanRead => false;

    public sealed override void Write(byte[] buffer, int offset, int count) => Write(buffer.AsSpan(offset, count));

    public abstract override void Write(ReadOnlySpan<byte> buffer);

    public abstract override ValueTask WriteAsync(
        ReadOnlyMemory<byte> buffer, CancellationToken cancellationToken = default);

    public sealed override int Read(byte[] buffer, int offset, int count) => throw new NotSupportedException();
}
