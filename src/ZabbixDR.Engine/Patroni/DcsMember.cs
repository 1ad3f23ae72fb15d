namespace ZabbixDR.Engine.Patroni;

/// <summary>A member as it has registered itself in the DCS. Its key expires when its Patroni ends.</summary>
/// <param name="Host">The host in its connect_address; null if that is not known.</param>
/// <param name="NoFailover">Whether its tags forbid its promotion.</param>
internal sealed record DcsMember(string Name, string? Host, bool NoFailover = false)
{
    /// <summary>The setting site of its Patroni, from 5.0 on. It need not be the topology's name of the site.</summary>
    public string? Site { get; init; }

    /// <summary>Whether a server of the topology has its name or its address.</summary>
    public bool IsIn(DrTopology topology) => topology.NodesWith(NodeRole.Postgres).Any(IsNamedBy);

    public bool IsNamedBy(DrTopologyNode node) =>
        string.Equals(node.Name, Name, StringComparison.OrdinalIgnoreCase)
        || string.Equals(node.Address, Host, StringComparison.OrdinalIgnoreCase);

    public override string ToString() => Host is null ? Name : $"{Name} at {Host}";
}
