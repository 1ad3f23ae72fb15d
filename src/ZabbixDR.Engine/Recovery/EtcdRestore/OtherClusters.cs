namespace ZabbixDR.Engine.Recovery.EtcdRestore;

/// <summary>The other Patroni clusters that use this etcd. A restore sets their keys back too.</summary>
internal static class OtherClusters
{
    /// <summary>The loss, from the folders of the snapshot's clusters and the keys in etcd.</summary>
    internal static string? Loss(string? own, IEnumerable<string> inSnapshot, IEnumerable<string> keys)
    {
        const string Mark = "/initialize";
        var live = keys.Where(key => key.EndsWith(Mark, StringComparison.Ordinal)).Select(key => key[..^Mark.Length]);
        var others = inSnapshot.Union(live).Where(folder => folder != own).Order(StringComparer.Ordinal).ToList();
        return others.Count == 0
            ? null
            : $"the current keys of the other Patroni clusters in this etcd ({SafeText.Of(string.Join(", ", others))})."
                + " A primary that finds an old leader key demotes itself. Pause those clusters and stop their Patroni"
                + " first; afterwards delete their leader and sync keys, and start Patroni on each primary first";
    }
}
