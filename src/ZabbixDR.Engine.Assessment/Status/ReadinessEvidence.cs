using ZabbixDR.Engine.Checks;

namespace ZabbixDR.Engine.Status;

/// <summary>
/// The results of the readiness checks that try what the nodes must do after a loss. The state shows only what works
/// over connections that are open already. An accepted failure counts too: it stops the service all the same.
/// </summary>
internal sealed class ReadinessEvidence(IReadOnlyList<DrCheck> results)
{
    private const string LoadBalancerCheck = "zabbix.load-balancer";

    private static readonly string[] s_checks =
    [
        "zabbix.database-path", "cluster.logins", "patroni.connections", "etcd.peers", "service.programs",
        LoadBalancerCheck,
    ];

    public static ReadinessEvidence None { get; } = new([]);

    public static async Task<ReadinessEvidence> ReadAsync(
        DeploymentSession deployment, DeploymentState state, CancellationToken cancellation)
    {
        var found = new List<DrCheck>();
        var scope = new CheckScope(deployment, CheckThresholds.Of(state.Topology), StateParts.All, cancellation);
        await using (scope.ConfigureAwait(false))
        {
            scope.Context.KnownState = state;
            await foreach (var result in CheckRun.ResultsAsync(scope, s_checks, cancellation).ConfigureAwait(false))
            {
                // It asks every node, and most of them need no load balancer.
                found.Add(result with { LeavesNoDoubt = result.LeavesNoDoubt || result.Id == LoadBalancerCheck });
            }
        }

        return new(found);
    }

    public static string Quote(DrCheck failure) => $"{failure.Id} fails on {failure.Node} ({failure.Finding})";

    /// <summary>The outcome of a loss after which a failed check stops the service.</summary>
    public static Outcome Down(string effect, DrCheck failure) =>
        Outcome.Down($"{effect}: {Quote(failure)}.", failure.Remediation!);

    /// <summary>The nodes on which HAProxy runs for the primary.</summary>
    public IReadOnlyList<string> LoadBalancers =>
    [
        .. results.Where(one => one.Verifies?.Kind == CapabilityKind.LoadBalancing).Select(one => one.Node!).Distinct(),
    ];

    /// <summary>The failed check that keeps a node from doing something; null if there is none.</summary>
    public DrCheck? Against(string node, CapabilityKind kind, string? peer = null) => Of(node, kind)
        .FirstOrDefault(one => one.Status == CheckStatus.Fail && (one.Verifies!.Peer ?? peer) == peer);

    /// <summary>Why a server's Patroni can log in to no etcd member that is left; null if it may.</summary>
    public DrCheck? AgainstEtcdLogin(string server, Func<string, bool> isLeft)
    {
        var logins = Of(server, CapabilityKind.EtcdLogin)
            .Where(one => one.Verifies!.Peer is not { } member || isLeft(member)).ToList();
        return logins.Exists(one => one.Status == CheckStatus.Pass)
            ? null
            : logins.Find(one => one.Status is CheckStatus.Fail or CheckStatus.Warn);
    }

    /// <summary>Why none of these etcd members can get the votes of a majority; null if one may.</summary>
    public DrCheck? AgainstElection(IReadOnlyList<string> members, int voters)
    {
        var broken = members.Select(one => members.Select(other => Between(one, other)).OfType<DrCheck>().ToList());
        var fewest = broken.MinBy(links => links.Count) ?? [];
        return members.Count - fewest.Count > voters / 2 ? null : fewest.FirstOrDefault();

        // One direction is enough: a member sends over the stream that its peer has opened, or with a request.
        DrCheck? Between(string one, string other) =>
            Against(other, CapabilityKind.EtcdPeer, one) is null ? null : Against(one, CapabilityKind.EtcdPeer, other);
    }

    /// <summary>
    /// Why no loss with these survivors can pass; null if one can. A check may have given no answer. The profile
    /// Observe has only the management host's record, which does not say which losses a failure concerns.
    /// </summary>
    public Outcome? Doubt(DeploymentState state, Func<string, bool> isLeft)
    {
        var result = results.FirstOrDefault(one => state.Topology.Postgres?.MonitorUser is null
            ? one.Status == CheckStatus.Error && (one.Node is null || IsOpen(one, one.Node))
            : one is { Status: CheckStatus.Fail, Verifies: null, Node: { } node } && isLeft(node));
        return result is null ? null : Outcome.Unknown(
            $"It is not known whether Zabbix can continue: {result}.", $"See Test-DrReadiness {result.Id}.");

        bool IsOpen(DrCheck error, string node) => !error.LeavesNoDoubt && Survives(node)
            && (error.Verifies?.Peer is not { } peer || Survives(peer))
            && !Acceptances.Apply(error, state.Topology.Readiness, state.At).IsAccepted;

        // The prediction already does without a host that is down, or that has nothing of its services.
        bool Survives(string name) => state.Nodes.Any(
            node => node.Name == name && isLeft(name) && node.Node.Roles.Any(role => state.Has(name, role)));
    }

    private IEnumerable<DrCheck> Of(string node, CapabilityKind kind) =>
        results.Where(one => one.Node == node && one.Verifies?.Kind == kind);
}
