using ZabbixDR.Engine.Deployment;
using ZabbixDR.Engine.Nodes;
using ZabbixDR.Engine.Patroni;

namespace ZabbixDR.Engine.Observation;

/// <summary>What a member of etcd answered.</summary>
/// <param name="Endpoint">Its state.</param>
/// <param name="Members">Its own list of members.</param>
/// <param name="Keys">Patroni's keys as it has them. Without a quorum, a login by password cannot read them.</param>
internal sealed record EtcdReading(EtcdEndpoint Endpoint, Fact<IReadOnlyList<EtcdMember>> Members, Fact<DcsKeys> Keys)
{
    public string Name => Endpoint.Name;

    public static async Task<EtcdReading> ReadAsync(DeploymentSession deployment, INode node, Deadline deadline)
    {
        var folder = deployment.Topology.Patroni is { } patroni ? DcsKeys.Folder(patroni) : null;
        var (view, failure) = await deadline
            .AskTwiceAsync(node.Name, "Asking etcd", stop => deployment.Etcd.ViewAsync(node.Name, folder, stop))
            .ConfigureAwait(false);
        if (view is not null)
        {
            var keys = view.Keys.Value is { } values ? DcsKeys.Parse(values) : null;
            return new EtcdReading(view.Endpoint, view.Members, new(keys, view.Keys.Unknown));
        }

        var isSilent = failure!.Kind is DrErrorKind.Timeout or DrErrorKind.Unreachable;
        var endpoint = new EtcdEndpoint
        {
            Name = node.Name,
            Site = node.Definition.Site,
            Endpoint = new UriBuilder("https", node.Definition.Address, deployment.Topology.Etcd!.ClientPort).Uri,
            State = isSilent ? EtcdEndpointState.Unreachable : EtcdEndpointState.Refused,
            Reason = failure.Message,
            Elapsed = default,
        };
        return new EtcdReading(endpoint, new(null, failure), new(null, failure));
    }

    public override string ToString() => Name;
}
