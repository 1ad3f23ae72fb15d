using ZabbixDR.Engine.Nodes.Streams;

namespace ZabbixDR.Engine.Recovery.Copy;

/// <summary>
/// Passes the text of a COPY on, and counts its rows. Each row is one line: a line end in a value is escaped. A line
/// that begins with <c>\.</c> is refused: it would end the rows, and psql would run what follows.
/// </summary>
/// <param name="inner">Receives the text.</param>
/// <param name="onRows">Receives the number of rows so far.</param>
internal sealed class RowCounter(Stream inner, Action<long> onRows) : WriteOnlyStream
{
    private byte[] _last = "\n"u8.ToArray();

    private static ReadOnlySpan<byte> End => "\n\\."u8;

    /// <summary>The number of rows.</summary>
    public long Rows { get; private set; }

    public override void Write(ReadOnlySpan<byte> buffer)
    {
        Count(buffer);
        inner.Write(buffer);
    }

    public override ValueTask WriteAsync(ReadOnlyMemory<byte> buffer, CancellationToken cancellationToken = default)
    {
        Count(buffer.Span);
        return inner.WriteAsync(buffer, cancellationToken);
    }

    public override void Flush() => inner.Flush();

    private void Count(ReadOnlySpan<byte> buffer)
    {
        byte[] seam = [.. _last, .. buffer[..Math.Min(End.Length - 1, buffer.Length)]];
        if (buffer.IndexOf(End) >= 0 || seam.AsSpan().IndexOf(End) >= 0)
        {
            throw RowsForged();
        }

        var last = buffer.Length < End.Length ? seam : buffer;
        _last = last[Math.Max(0, last.Length - End.Length + 1)..].ToArray();
        Rows += buffer.Count((byte)'\n');
        onRows(Rows);
    }

    /// <error>The node of the copy sent a line that is not a row. Nothing was changed.</error>
    public static DrException RowsForged() => DrException.Refusal(
        DrErrorKind.InvalidData,
        null,
        "Copying rows",
        "the node of the copy sent a line that is not a valid PostgreSQL row",
        "Check who controls that node.");
}
