namespace ZabbixDR.Engine.Patroni.Config;

/// <summary>
/// The recoveries read and change Patroni's keys through etcd's API v3, directly below the scope. With these settings
/// of patroni.yml, the keys are elsewhere.
/// </summary>
internal static class UnsupportedSettings
{
    // The modules of patroni/dcs.
    private static readonly string[] s_otherStores = ["consul", "zookeeper", "exhibitor", "kubernetes", "raft"];

    /// <summary>What is not supported, as a clause; null if there is nothing.</summary>
    /// <param name="hasSection">Whether Patroni's configuration has a section.</param>
    public static string? Find(Func<string, bool> hasSection) => s_otherStores.FirstOrDefault(hasSection) switch
    {
        _ when hasSection("citus") => "Patroni manages a group of a Citus cluster",
        _ when hasSection("etcd3") => null,
        { } store => $"Patroni's DCS is {store}, and not etcd",
        _ when hasSection("etcd") =>
            "Patroni uses etcd's API v2 (section etcd, not etcd3), whose keys are in no snapshot",
        _ => null,
    };
}
