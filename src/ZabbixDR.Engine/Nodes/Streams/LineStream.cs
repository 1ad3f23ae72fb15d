namespace ZabbixDR.Engine.Nodes.Streams;

/// <summary>
/// Passes on each line as soon as it is complete. Only <see cref="End"/> passes on text after the last line end.
/// A line has at most <see cref="Node.OutputLimit"/> bytes, because a node must not fill this machine's memory.
/// </summary>
/// <param name="onLine">Receives a line without its line end.</param>
/// <param name="tooLong">
/// Makes the error for a longer line. Null is for a log: such a line is shortened, and says so.
/// </param>
internal sealed class LineStream(Action<string> onLine, Func<Exception>? tooLong) : WriteOnlyStream
{
    private const int ShortenedLine = 4096;
    private readonly MemoryStream _open = new();
    private long _length;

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

    protected override void Dispose(bool disposing)
    {
        _open.Dispose();
        base.Dispose(disposing);
    }

    private void Keep(ReadOnlySpan<byte> part)
    {
        _length += part.Length;
        if (_length > Node.OutputLimit && tooLong is not null)
        {
            throw tooLong();
        }

        _open.Write(part[..(int)Math.Min(part.Length, Node.OutputLimit - _open.Length)]);
    }

    private void PassOn()
    {
        var isWhole = _length == _open.Length;
        var line = SafeText.Of(Encoding.UTF8.GetString(_open.GetBuffer(), 0, isWhole ? (int)_length : ShortenedLine));
        line = isWhole ? line : $"{line}… (shortened from {ByteSize.ToText(_length)})";
        _open.SetLength(_length = 0);
        onLine(line);
    }
}
