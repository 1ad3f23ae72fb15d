using Grpc.Core.Interceptors;
using ZabbixDR.Engine.Deployment;
using ZabbixDR.Engine.Etcd.Transport;
using ZabbixDR.Engine.Files;
using ZabbixDR.Engine.Nodes;
using ZabbixDR.Engine.Nodes.Local;
using ZabbixDR.Engine.Nodes.Ssh;
using ZabbixDR.Engine.Nodes.Sudo;
using ZabbixDR.Engine.Patroni.Rest;
using ZabbixDR.Engine.Postgres;
using ZabbixDR.Engine.Topology;

namespace ZabbixDR.TestCmdlets.Recording;

/// <summary>
/// A deployment that answers every question as it is, and takes no change: each one is recorded and refused.
/// </summary>
internal static class RecordedDeployment
{
    /// <summary>Opens it.</summary>
    /// <param name="topologyFile">The topology.</param>
    /// <param name="record">Is told the node of each change, and what it was.</param>
    public static DeploymentSession Open(string topologyFile, Action<string, string> record)
    {
        var topology = TopologyReader.Read(topologyFile).Require();
        var access = new SessionAccess();
        var password = new BecomePassword(topology.Access.BecomePassword, access.Secrets);
        var postgres = new PostgresClient(topology.Postgres!);
        return DeploymentSession.Of(
            topology, new DeploymentReach(MakeNode, MakeWire, MakePatroni, postgres, StateFiles.Runs));

        IChangingNode MakeNode(DrTopologyNode node) =>
            new RecordingNode(
                new Node(
                    node,
                    topology.Access,
                    node.IsLocal
                        ? new LocalTransport(node.Name)
                        : new SshTransport(() => SshRoute.To(node, topology.Access, access)),
                    password),
                record);

        EtcdWire MakeWire(EtcdTarget target)
        {
            var wire = EtcdWire.To(target);
            return new EtcdWire(wire.Calls.Intercept(new RecordingInterceptor(record)), wire.Web, wire.Tls, wire);
        }

        PatroniRest MakePatroni(INode node) => new(node, topology.Patroni!, new RecordingHandler(node.Name, record));
    }
}
