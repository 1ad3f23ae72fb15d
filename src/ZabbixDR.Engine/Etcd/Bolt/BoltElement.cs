namespace ZabbixDR.Engine.Etcd.Bolt;

/// <summary>One element of a page: a key with its value or with a child page. Its data is inside its page.</summary>
/// <param name="IsBucket">True where the value is a bucket.</param>
/// <param name="KeyOffset">The key's position in the file. The value follows the key.</param>
/// <param name="ValueSize">The value's size; 0 on a branch page.</param>
/// <param name="Child">The child page; 0 on a leaf page.</param>
internal readonly record struct BoltElement(bool IsBucket, long KeyOffset, int KeySize, long ValueSize, ulong Child)
{
    public long ValueOffset => KeyOffset + KeySize;

    public long End => ValueOffset + ValueSize;
}
