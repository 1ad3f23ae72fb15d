using ZabbixDR.Engine.Checks.Trials;
using ZabbixDR.Engine.Etcd.Config;
using ZabbixDR.Engine.Nodes.Streams;

namespace ZabbixDR.Engine.Checks.Readiness.Etcd;

/// <summary>Each etcd member can connect to each other one. Their streams stay open for as long as both run.</summary>
internal sealed class EtcdPeers : LoginCheck
{
    public override string Id => "etcd.peers";

    public override string Title => "Each etcd member reaches the peer port of every other member";

    public override string Tries => "Sends a request from each member, with its peer certificate, to the peer URL of "
        + "every other member. With TLS, that needs python3 on the host.";

    public override string? NotApplicable(DrTopology topology) =>
        Sections.MissingEtcd(topology) ?? Sections.OnlyObserves(topology);

    protected override async Task<NodeFact<LoginTrial[]>[]> ReadAsync(
        CheckContext context, DeploymentState state, CancellationToken cancellation) => await NodeTrials.OnEachAsync(
        state,
        context.Deployment.Nodes.With(NodeRole.Etcd),
        "etcd's peer connections",
        node => FromAsync(state, node, cancellation)).ConfigureAwait(false);

    private static async Task<LoginTrial[]> FromAsync(DeploymentState state, INode node, CancellationToken cancellation)
    {
        const string Remedy = "Correct the peer certificates and their CA on both members. A certificate must name "
            + "the member's address.";
        if (state.Etcd.Members is not { } members)
        {
            return [new LoginTrial("etcd's connection to its peers", Remedy) { Down = "no member lists the cluster" }];
        }

        var own = await new SettingsReader(state.Topology, node, cancellation).EtcdAsync().ConfigureAwait(false);
        var trials =
            from member in members
            where member.Node != node.Name && member.Name != own["name"]
            from url in member.PeerUrls.Take(1)
            select (
                new LoginTrial($"the peer connection to etcd on {member.Node ?? member.Name} ({url.Authority})", Remedy)
                {
                    Down = member.Node is null ? null : NodeTrials.WhyDown(state, member.Node, NodeRole.Etcd),
                    Verifies = new(CapabilityKind.EtcdPeer, member.Node ?? member.Name),
                },
                Client(own, url));
        try
        {
            return await ServiceConnection.RunAsync(node, own.Unit.User, [.. trials], cancellation)
                .ConfigureAwait(false);
        }
        catch (DrException failure) when (NodeErrors.IsProgramMissing(failure))
        {
            return await Task.WhenAll(trials.Select(one => TryPortAsync(one.Item1, new Uri(one.Item2.Url))))
                .ConfigureAwait(false);
        }

        async Task<LoginTrial> TryPortAsync(LoginTrial trial, Uri peer)
        {
            trial = await trial.RunAsync(() => OpenAsync(node, peer, cancellation)).ConfigureAwait(false);
            return trial.IsAccepted && peer.Scheme == Uri.UriSchemeHttps
                ? trial with { Obstacle = $"the port is open, but to test the certificates, {node.Name} needs python3" }
                : trial;
        }
    }

    // With peer-auto-tls, members do not verify each other.
    private static ServiceConnection Client(EtcdStartup own, Uri peer) => new(ConnectionKind.EtcdPeer, peer.AbsoluteUri)
    {
        Verifies = own["peer-cert-file"] is not null,
        CaFile = own.PathOf("peer-trusted-ca-file"),
        CertFile = own.PathOf("peer-client-cert-file") ?? own.PathOf("peer-cert-file"),
        KeyFile = own.PathOf("peer-client-key-file") ?? own.PathOf("peer-key-file"),
    };

    private static async Task<LoginResult> OpenAsync(INode node, Uri peer, CancellationToken cancellation)
    {
        try
        {
            var stream = await SocketRelay.ConnectTcpAsync(node, peer.DnsSafeHost, peer.Port, cancellation)
                .ConfigureAwait(false);
            await stream.DisposeAsync().ConfigureAwait(false);
            return new LoginResult(LoginOutcome.Accepted, "");
        }
        catch (DrException failure) when (failure.Id.StartsWith("Socket", StringComparison.Ordinal))
        {
            return new LoginResult(LoginOutcome.Unreachable, failure.Finding);
        }
    }
}
