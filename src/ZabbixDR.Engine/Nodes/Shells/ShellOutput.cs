using ZabbixDR.Engine.Nodes.Streams;

namespace ZabbixDR.Engine.Nodes.Shells;

/// <summary>Divides the output of shell-jobs.sh into the lines that begin with a mark, and everything else.</summary>
/// <param name="onLine">Receives each line, without its mark.</param>
internal sealed class ShellOutput(Action<string> onLine) : WriteOnlyStream
{
    private const int LongestLine = 64 * 1024;
    private readonly MemoryStream _unmarked = new();
    private byte[] _open = [];

    /// <summary>The mark. While it is empty, each line counts.</summary>
    public byte[] Mark { get; set; } = [];

    /// <summary>Returns and forgets what has arrived outside of the lines.</summary>
    public byte[] TakeUnmarked()
    {
        var bytes = _unmarked.ToArray();
        _unmarked.SetLength(0);
        return bytes;
    }

    /// <exception cref="FormatException">A line does not end, or the rest is too large.</exception>
    public override void Write(ReadOnlySpan<byte> buffer)
    {
        var rest = _open.Length == 0 ? buffer : (byte[])[.. _open, .. buffer];
        while (true)
        {
            // The last bytes may be the start of a mark.
            var start = rest.IndexOf(Mark) is >= 0 and var found ? found : Math.Max(rest.Length - Mark.Length, 0);
            _unmarked.Write(rest[..start]);
            rest = rest[start..];
            if (!rest.StartsWith(Mark) || rest.IndexOf((byte)'\n') is not (>= 0 and var end))
            {
                break;
            }

            var line = Encoding.ASCII.GetString(rest[Mark.Length..end]);
            rest = rest[(end + 1)..];
            onLine(line);
        }

        _open = rest.Length <= LongestLine && _unmarked.Length <= Node.OutputLimit
            ? rest.ToArray()
            : throw new FormatException("The output is too large.");
    }

    public override ValueTask WriteAsync(ReadOnlyMemory<byte> buffer, CancellationToken cancellationToken = default)
    {
        Write(buffer.Span);
        return ValueTask.CompletedTask;
    }

    protected override void Dispose(bool disposing)
    {
        _unmarked.Dispose();
        base.Dispose(disposing);
    }
}
