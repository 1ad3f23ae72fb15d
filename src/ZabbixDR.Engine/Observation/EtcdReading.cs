using ZabbixDR.Engine.Etcd.Members;
using ZabbixDR.Engine.Patroni;

namespace ZabbixDR.Engine.Observation;

/// <summary>What a member of etcd answered.</summary>
/// <param name="Endpoint">Its state.</param>
/// <param name="Members">Its own list of members.</param>
/// <param name="Keys">Patroni's keys as it has them. Without a quorum, a login by password cannot read them.</param>
internal sealed record EtcdReading(EtcdEndpoint Endpoint, Fact<IReadOnlyList<EtcdMember>> Members, Fact<DcsKeys> Keys)
{
    private static readonly TimeSpan s_pause = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan s_settling = TimeSpan.FromSeconds(15);

    public string Name => Endpoint.Name;

    /// <summary>
    /// Reads all members before a change, each with the client's own time limit. Members are read again while their
    /// answers contradict each other.
    /// </summary>
    public static async Task<EtcdReading[]> ReadSettledAsync(
        DeploymentSession deployment, CancellationToken cancellation)
    {
        var nodes = deployment.Topology.Etcd is null ? [] : deployment.Nodes.With(NodeRole.Etcd);
        var members = await Task.WhenAll(nodes.Select(ReadOneAsync)).ConfigureAwait(false);

        // The time counts from here: the first answers may be old once the members that are off have timed out.
        if (AreUnsettled(members))
        {
            await Poll.UpTo(s_pause).For(s_settling).UntilAsync(HasSettledAsync, cancellation).ConfigureAwait(false);
        }

        return members;

        async Task<bool> HasSettledAsync()
        {
            members = await Task.WhenAll(members.Select(ReadAgainAsync)).ConfigureAwait(false);
            return !AreUnsettled(members);
        }

        Task<EtcdReading> ReadAgainAsync(EtcdReading member) => member.Endpoint.Version is null
            ? Task.FromResult(member)
            : ReadOneAsync(deployment.Nodes.Get(member.Name));

        async Task<EtcdReading> ReadOneAsync(INode node)
        {
            var (reading, failure) = await DrException.TryAsync(() => AskAsync(deployment, node.Name, cancellation))
                .ConfigureAwait(false);
            return reading ?? Failed(deployment, node, failure!);
        }
    }

    /// <summary>
    /// Whether the answers contradict each other, so that a plan would use a stale state. A member that has lost its
    /// majority still reports a leader for an election timeout. And if an election ends between two answers, one member
    /// proves a quorum, while another member that this quorum needs looks unhealthy. A majority without a
    /// leader is usually in the midst of an election.
    /// </summary>
    public static bool AreUnsettled(IReadOnlyList<EtcdReading> members)
    {
        // A refused login proves no quorum either, and does not heal.
        var proving = members.Where(one => QuorumRules.IsProvenBy(one.Endpoint)).ToList();
        var others = members.Except(proving).Select(one => one.Endpoint)
            .Where(one => one.State != EtcdEndpointState.Refused).ToList();
        if (proving.Count == 0) return others.Exists(one => one.HasLeader is true) || members.Any(IsOfMajority);

        return proving.GroupBy(one => one.Endpoint.ClusterId).Any(cluster =>
            cluster.Count() <= cluster.First().Members.Value?.Count(member => !member.IsLearner) / 2
            && others.Exists(one => one.IsLearner is false && one.ClusterId == cluster.Key));

        bool IsOfMajority(EtcdReading reading) =>
            others.Count(one => one.IsLearner is false && one.ClusterId == reading.Endpoint.ClusterId)
                > reading.Members.Value?.Count(member => !member.IsLearner) / 2;
    }

    /// <summary>
    /// Reads all members. An election may have ended while a late one was awaited. If the answers then contradict each
    /// other, the members that proved no quorum are asked again.
    /// </summary>
    public static async Task<EtcdReading[]> ReadAllAsync(DeploymentSession deployment, Deadline deadline)
    {
        var nodes = deployment.Topology.Etcd is null ? [] : deployment.Nodes.With(NodeRole.Etcd);
        var members = await Task.WhenAll(nodes.Select(node => ReadAsync(deployment, node, deadline)))
            .ConfigureAwait(false);
        return deadline.HasPassed && AreUnsettled(members) && await deadline.IsExtendedAsync().ConfigureAwait(false)
            ? await Task.WhenAll(members.Zip(nodes, ReadAgainAsync)).ConfigureAwait(false)
            : members;

        async Task<EtcdReading> ReadAgainAsync(EtcdReading member, INode node) =>
            member.Endpoint.Version is not null && !QuorumRules.IsProvenBy(member.Endpoint)
            && await ReadAsync(deployment, node, deadline).ConfigureAwait(false) is { Endpoint.Version: not null } again
                ? again
                : member;
    }

    public static async Task<EtcdReading> ReadAsync(DeploymentSession deployment, INode node, Deadline deadline)
    {
        var (reading, failure) = await deadline
            .AskTwiceAsync(node.Name, "Asking etcd", stop => AskAsync(deployment, node.Name, stop), IsWhole)
            .ConfigureAwait(false);
        return reading ?? Failed(deployment, node, failure!);

        static bool IsWhole(EtcdReading answer) =>
            answer is { Endpoint.State: EtcdEndpointState.Healthy, Members.Unknown: null, Keys.Unknown: null };
    }

    public override string ToString() => Name;

    private static EtcdReading Failed(DeploymentSession deployment, INode node, DrException failure)
    {
        var isSilent = failure.Kind is DrErrorKind.Timeout or DrErrorKind.Unreachable;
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

    private static async Task<EtcdReading> AskAsync(
        DeploymentSession deployment, string member, CancellationToken cancellation)
    {
        var folder = deployment.Topology.Patroni is { } patroni ? DcsKeys.Folder(patroni) : null;
        var view = await deployment.Etcd.ViewAsync(member, folder, cancellation).ConfigureAwait(false);
        var keys = view.Keys.Value is { } values ? DcsKeys.Parse(values) : null;
        return new EtcdReading(view.Endpoint, view.Members, new(keys, view.Keys.Unknown));
    }
}
