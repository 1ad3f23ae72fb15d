using ZabbixDR.Engine.Etcd.Transport;
using ZabbixDR.Engine.Patroni.Rest;

namespace ZabbixDR.Engine.Deployment;

/// <summary>
/// How a session reaches its nodes and services where that is not over the network
/// (docs/development/contributing.md).
/// </summary>
/// <param name="Node">Makes a node.</param>
/// <param name="Etcd">Makes the transport to a member of etcd.</param>
/// <param name="Patroni">Makes the client of a node's Patroni.</param>
/// <param name="Postgres">The client of the PostgreSQL servers.</param>
/// <param name="Journals">The journals of runs on this machine.</param>
internal sealed record DeploymentReach(
    Func<DrTopologyNode, IChangingNode> Node,
    Func<EtcdTarget, EtcdWire> Etcd,
    Func<INode, PatroniRest> Patroni,
    PostgresClient Postgres,
    ILineFiles Journals);
