using System.Buffers;

namespace ZabbixDR.Engine.Nodes.Streams;

/// <summary>
/// The output of a command, as bytes in several pieces. A single growing array would be copied again and again.
/// </summary>
internal sealed class CapturedOutput
{
    // Most commands print less than 4 KiB. Later pieces are just too small for the large object heap.
    private const int FirstPiece = 4 << 10;
    private const int LaterPieces = 64 << 10;
    private Piece? _first;
    private Piece? _last;

    /// <summary>The number of bytes.</summary>
    public long Length { get; private set; }

    /// <summary>The whole output.</summary>
    public ReadOnlySequence<byte> Bytes =>
        _first is null ? default : new ReadOnlySequence<byte>(_first, 0, _last!, _last!.Memory.Length);

    /// <summary>The whole output as text.</summary>
    public string Text => Encoding.UTF8.GetString(Bytes);

    /// <summary>The buffer for the next bytes; never empty.</summary>
    public Memory<byte> Room
    {
        get
        {
            if (_last is null || _last.Room.IsEmpty)
            {
                _last = new Piece(_last, _last is null ? FirstPiece : LaterPieces);
                _first ??= _last;
            }

            return _last.Room;
        }
    }

    /// <summary>Adds the bytes that were written to <see cref="Room"/>.</summary>
    public void Take(int count)
    {
        _last!.Take(count);
        Length += count;
    }

    /// <summary>Discards the output.</summary>
    public void Clear() => (_first, _last, Length) = (null, null, 0);

    private sealed class Piece : ReadOnlySequenceSegment<byte>
    {
        private readonly byte[] _bytes;

        public Piece(Piece? before, int size)
        {
            _bytes = new byte[size];
            if (before is not null)
            {
                before.Next = this;
                RunningIndex = before.RunningIndex + before.Memory.Length;
            }
        }

        public Memory<byte> Room => _bytes.AsMemory(Memory.Length);

        public void Take(int count) => Memory = _bytes.AsMemory(0, Memory.Length + count);
    }
}
