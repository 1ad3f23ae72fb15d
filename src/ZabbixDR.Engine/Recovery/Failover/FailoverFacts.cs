using ZabbixDR.Engine.Recovery.Steps.Etcd.Quorum;

namespace ZabbixDR.Engine.Recovery.Failover;

/// <summary>What a failover needs to know beyond the state.</summary>
/// <param name="Off">The nodes that the operator has fenced, and that are proven to be off.</param>
/// <param name="Quorum">etcd's hosts and, if there is no quorum, the facts about its survivor.</param>
internal sealed record FailoverFacts(IReadOnlyList<INode> Off, QuorumFacts Quorum);
