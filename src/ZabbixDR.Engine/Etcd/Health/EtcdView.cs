namespace ZabbixDR.Engine.Etcd.Health;

/// <summary>What one member says of itself and of its cluster. It need not have a quorum.</summary>
/// <param name="Endpoint">Its state.</param>
/// <param name="Members">Its own list of members.</param>
/// <param name="Keys">The keys of a folder as it has them, by their path within the folder.</param>
internal sealed record EtcdView(
    EtcdEndpoint Endpoint, Fact<IReadOnlyList<EtcdMember>> Members, Fact<IReadOnlyDictionary<string, string>> Keys);
