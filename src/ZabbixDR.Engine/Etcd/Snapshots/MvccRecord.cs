namespace ZabbixDR.Engine.Etcd.Snapshots;

/// <summary>
/// Reads etcd's stored KeyValue (api/mvccpb/kv.proto: key is field 1, value field 5) without a copy: there is one for
/// each revision, and only few of the values are needed.
/// </summary>
internal static class MvccRecord
{
    private const int KeyField = 1;
    private const int ValueField = 5;
    private const int VarintType = 0;
    private const int BytesType = 2;

    /// <summary>Reads key and value. The value may be empty where the end of the record is missing.</summary>
    /// <returns>False where the record has another format, or has no key.</returns>
    public static bool TryRead(ReadOnlySpan<byte> record, out ReadOnlySpan<byte> key, out ReadOnlySpan<byte> value)
    {
        key = default;
        value = default;
        var hasKey = false;
        while (record.Length > 0)
        {
            if (!TryVarint(ref record, out var tag) || !TryVarint(ref record, out var number))
            {
                return hasKey;
            }

            switch (tag & 7)
            {
                case VarintType:
                    continue;
                case BytesType when number <= (ulong)record.Length:
                    var bytes = record[..(int)number];
                    record = record[(int)number..];
                    key = tag >> 3 == KeyField ? bytes : key;
                    hasKey |= tag >> 3 == KeyField;
                    value = tag >> 3 == ValueField ? bytes : value;
                    continue;
                default:
                    return hasKey;
            }
        }

        return hasKey;
    }

    private static bool TryVarint(ref ReadOnlySpan<byte> bytes, out ulong number)
    {
        number = 0;
        for (var index = 0; index < bytes.Length && index < 10; index++)
        {
            number |= (ulong)(bytes[index] & 0x7f) << (7 * index);
            if (bytes[index] < 0x80)
            {
                bytes = bytes[(index + 1)..];
                return true;
            }
        }

        return false;
    }
}
