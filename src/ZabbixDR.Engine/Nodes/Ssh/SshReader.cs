using System.Buffers.Binary;

namespace ZabbixDR.Engine.Nodes.Ssh;

/// <summary>Reads the data types of SSH (RFC 4251, 5).</summary>
internal sealed class SshReader
{
    private readonly byte[] _data;
    private int _at;

    public SshReader(byte[] data) => _data = data;

    /// <summary>Reads a uint32.</summary>
    /// <exception cref="InvalidDataException">The data is too short. This holds for all methods.</exception>
    public uint Number() => BinaryPrimitives.ReadUInt32BigEndian(Take(4));

    /// <summary>Reads a string: its length and its bytes.</summary>
    public byte[] String() => Number() is var length && length <= int.MaxValue
        ? Take((int)length).ToArray()
        : throw new InvalidDataException("a length is out of range");

    /// <summary>Skips bytes.</summary>
    public void Skip(int count) => Take(count);

    private ReadOnlySpan<byte> Take(int count)
    {
        if (count > _data.Length - _at)
        {
            throw new InvalidDataException("the data is shorter than it says");
        }

        _at += count;
        return _data.AsSpan(_at - count, count);
    }
}
