namespace ZabbixDR.Engine.Etcd.Snapshots;

/// <summary>
/// The folders of the live keys: each key up to its last slash. A key without a slash is its own folder.
/// </summary>
internal sealed class KeyFolders
{
    // An etcd for Patroni has a handful. Where other programs use it too, the first ones are enough to show that.
    private const int MostFolders = 4096;
    private const int LongestFolder = 1024;
    private const string Others = "(others)";
    private readonly Dictionary<string, long> _counts = new(StringComparer.Ordinal);

    /// <summary>Counts a key that was created (1) or deleted (-1).</summary>
    public void Count(ReadOnlySpan<byte> key, int change)
    {
        var slash = key.LastIndexOf((byte)'/');
        var folder = slash > 0 ? key[..slash] : key;
        var name = folder.Length > LongestFolder ? Others : SafeText.Of(Encoding.UTF8.GetString(folder));
        name = _counts.Count < MostFolders || _counts.ContainsKey(name) ? name : Others;
        _counts[name] = _counts.GetValueOrDefault(name) + change;
    }

    /// <summary>The sorted folders that have keys.</summary>
    public IReadOnlyList<string> Names() =>
        [.. _counts.Where(pair => pair.Value > 0).Select(pair => pair.Key).Order(StringComparer.Ordinal)];
}
