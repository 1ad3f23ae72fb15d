using System.IO.Compression;
using ZabbixDR.Engine.Nodes.Streams;

namespace ZabbixDR.Engine.Recovery.Copy;

/// <summary>
/// Rows of a copy, in the text format of COPY. They have passwords and keys, so this machine keeps them only in memory.
/// Compressed, the rows of a host with 50 items take a few KB.
/// </summary>
internal sealed class PackedRows
{
    private readonly byte[] _packed;

    private PackedRows(byte[] packed) => _packed = packed;

    public static PackedRows Of(ReadOnlySpan<byte> rows)
    {
        using var packer = new Packer();
        packer.Write(rows);
        packer.WriteByte(0);
        return packer.Outputs[0];
    }

    public Stream Open() => new DeflateStream(new MemoryStream(_packed), CompressionMode.Decompress);

    public IEnumerable<string> ReadLines()
    {
        using var reader = new StreamReader(Open());
        while (reader.ReadLine() is { } line)
        {
            yield return line;
        }
    }

    /// <summary>Receives several outputs. PostgreSQL's text has no NUL, which therefore ends each.</summary>
    internal sealed class Packer : WriteOnlyStream
    {
        private readonly MemoryStream _packed = new();
        private DeflateStream? _packing;

        public List<PackedRows> Outputs { get; } = [];

        public override void Write(ReadOnlySpan<byte> buffer)
        {
            while (true)
            {
                var end = buffer.IndexOf((byte)0);
                _packing ??= new DeflateStream(_packed, CompressionLevel.Fastest, leaveOpen: true);
                _packing.Write(end < 0 ? buffer : buffer[..end]);
                if (end < 0)
                {
                    return;
                }

                _packing.Dispose();
                _packing = null;
                Outputs.Add(new(_packed.ToArray()));
                _packed.SetLength(0);
                buffer = buffer[(end + 1)..];
            }
        }

        public override ValueTask WriteAsync(ReadOnlyMemory<byte> buffer, CancellationToken cancellationToken = default)
        {
            Write(buffer.Span);
            return ValueTask.CompletedTask;
        }

        protected override void Dispose(bool disposing)
        {
            if (disposing)
            {
                _packing?.Dispose();
                _packed.Dispose();
            }

            base.Dispose(disposing);
        }
    }
}
