using System.Text;

namespace ZabbixDR.Engine.Nodes.Streams;

/// <summary>
/// Passes on each line as soon as it is complete. Only <see cref="End"/> passes on text after the last line end.
/// A line is never cut. One beyond the limit is an error, because a node must not fill this machine's memory.
/// </summary>
/// <param name="onLine">Receives a line without its line end.</param>
/// <param name="tooLong">Makes the error for a line of more than <see cref="Node.OutputLimit"/> bytes.</param>
internal sealed class LineStream(Action<string> onLine, Func<Exception>? tooLong = null) : WriteOnlyStream
{
    private readonly MemoryStream _open = new();

    public override void Write(ReadOnlySpan<byte> buffer)
    {
        for (var end = buffer.IndexOf((byte)'\n'); end >= 0; end = buffer.IndexOf((byte)'\n'))
        {
            Keep(buffer[..end]);
            PassOn();
            buffer = buffer[(end + 1)..];
        }

        Keep(buffer);
    }

    /// <summary>Passes on the text after the last line end, if there is any.</summary>
    public void End()
    {
        if (_open.Length > 0)
        {
            PassOn();
        }
    }

    public override ValueTask WriteAsync(ReadOnlyMemory<byte> buffer, CancellationToken cancellationToken = default)
    {
        Write(buffer.Span);
        return ValueTask.CompletedTask;
    }

    public override void Flush()
    {
    }

    protected override void Dispose(bool disposing)
    {
        _open.Dispose();
        base.Dispose(disposing);
    }

    private void Keep(ReadOnlySpan<byte> part)
    {
        if (_open.Length + part.Length > Node.OutputLimit)
        {
            throw tooLong?.Invoke() ?? new InvalidDataException("A line of the output does not end.");
        }

        _open.Write(part);
    }

    private void PassOn()
    {
        onLine(SafeText.Of(Encoding.UTF8.GetString(_open.GetBuffer(), 0, (int)_open.Length)));
        _open.SetLength(0);
    }
}
