using ZabbixDR.Engine.Nodes.Probes;

namespace ZabbixDR.Engine.Nodes;

/// <summary>
/// A dead jump host says nothing about the node behind it. Taken for off, a primary that still serves would be failed
/// over. So the node may be off only if other nodes have tried its ports in vain.
/// </summary>
/// <param name="all">All nodes of the session.</param>
internal sealed class PeerEvidence(DrTopology topology, IEnumerable<Node> all)
{
    private static readonly TimeSpan s_grace = TimeSpan.FromSeconds(2.5);

    // The commands that have waited for one login fail together, and share one probe.
    private static readonly TimeSpan s_lifetime = TimeSpan.FromSeconds(5);

    private readonly Dictionary<Node, (ElapsedTimer Age, Task<string[]?> Found)> _probes = [];

    /// <summary>The failure of a jump host, with what the other nodes know.</summary>
    public async Task<DrException> AddToAsync(Node node, DrException failure, CancellationToken cancellation)
    {
        var (name, jump) = (node.Definition.Name, failure.DeadJumpHost!);
        return await Shared(node, jump).WaitAsync(cancellation).ConfigureAwait(false) switch
        {
            null => failure.With($"The state of {name} is not known: no other node could test it.").AfterConnecting(),
            [] => failure.With($"The other nodes cannot reach {name} either."),
            [var seen, ..] => failure.With($"{name} itself is up: {seen}.").AfterConnecting()
                .BehindJumpHost(jump, isReachedOtherwise: true),
        };
    }

    private Task<string[]?> Shared(Node node, string jump)
    {
        lock (_probes)
        {
            if (!_probes.TryGetValue(node, out var last) || (last.Found.IsCompleted && last.Age.Elapsed > s_lifetime))
            {
                _probes[node] = last = (ElapsedTimer.StartNew(), Task.Run(() => ProbeAsync(node, jump)));
            }

            return last.Found;
        }
    }

    private async Task<string[]?> ProbeAsync(Node node, string jump)
    {
        // A jump host may forward to its own loopback address, which on another node would be that node.
        var own = node.Hops[^1];
        var host = new UriBuilder("ssh", own.Address).Uri.IsLoopback ? node.Hops[^2].Address : own.Address;
        int?[] ports = [own.Port, topology.Etcd?.ClientPort, topology.Patroni?.RestPort, topology.Postgres?.Port];
        var probe = PortProbe.Command(ports.OfType<int>().Select(port => $"{host}:{port}"), node.Limits);
        INode[] peers = [.. all.Where(peer => peer.Hops.All(hop => hop.Address != jump))];
        var outcomes = await FirstAnswer.AskAsync(peers, AskAsync, _ => true, s_grace, CancellationToken.None)
            .ConfigureAwait(false);
        return outcomes.All(one => one.Value is null) ? null : [.. outcomes.SelectMany(one => one.Value ?? [])];

        // Read by lines, the command shares no shell, whose start could wait for such a probe itself.
        async Task<List<string>> AskAsync(INode peer, CancellationToken stop)
        {
            List<string> seen = [];
            await peer.RunAsync(probe with { IsForPeer = true }, door => seen.Add($"{peer.Name} reaches {door}"), stop)
                .ConfigureAwait(false);
            return seen;
        }
    }
}
