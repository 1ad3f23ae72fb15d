namespace ZabbixDR.Engine.Recovery.Steps.Hosts;

/// <summary>
/// The nodes that the operator has fenced: they are off, or disconnected, and stay so. Evidence against the operator's
/// word is an error.
/// </summary>
internal static class FencedNodes
{
    /// <summary>Finds the nodes that the operator names, and verifies that none of them is on.</summary>
    /// <param name="fenced">The names of nodes and sites.</param>
    /// <exception cref="DrException"><c>FencedUnknown</c>, <c>FencedNodeAnswers</c>.</exception>
    public static async Task<IReadOnlyList<INode>> RequireOffAsync(
        DeploymentSession deployment, IReadOnlyCollection<string> fenced, CancellationToken cancellation)
    {
        var nodes = Named(deployment, fenced);
        if (nodes.Count == 0)
        {
            return nodes;
        }

        // This machine may reach a node that the others do not reach, and the other way round.
        var probing = FencedMember.FindAnswerAsync(deployment, Members(deployment, nodes), cancellation);
        var reached = await FindReachedAsync(deployment, nodes, cancellation).ConfigureAwait(false);
        await ((Task)probing).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        if (reached is var (node, failure))
        {
            throw FencedNodeAnswers(node, DescribeReached(failure));
        }

        var answer = await probing.ConfigureAwait(false);
        return answer is var (name, seen) ? throw FencedNodeAnswers(name, seen) : nodes;
    }

    /// <summary>The evidence that a node is on, from a command that has not failed as on a host that is off.</summary>
    /// <exception cref="DrException">The failure itself, if it shows nothing about the node.</exception>
    public static string DescribeReached(DrException? failure) => failure switch
    {
        { IsOfRoute: true } or { Kind: DrErrorKind.InvalidInput or DrErrorKind.Precondition } => throw failure,
        { IsAway: true } => failure.Message,
        _ => "the management host reaches it",
    };

    /// <summary>The nodes, with the ports that would answer if they were on.</summary>
    public static IReadOnlyList<FencedMember> Members(DeploymentSession deployment, IEnumerable<INode> nodes) =>
        [.. nodes.Select(node => FencedMember.Of(deployment.Topology, node.Definition, null))];

    /// <summary>Whether a name is that of a site or a node.</summary>
    public static bool IsKnown(DrTopology topology, string name) => Names(topology).Any(known => IsSame(known, name));

    /// <exception cref="DrException"><c>FencedUnknown</c>.</exception>
    public static void RequireKnown(DrTopology topology, IEnumerable<string> fenced)
    {
        if (fenced.FirstOrDefault(name => !IsKnown(topology, name)) is { } unknown)
        {
            throw FencedUnknown(unknown, Names(topology));
        }
    }

    private static IEnumerable<string> Names(DrTopology topology) =>
        topology.Sites.Select(site => site.Name).Concat(topology.Nodes.Select(node => node.Name));

    private static List<INode> Named(DeploymentSession deployment, IReadOnlyCollection<string> fenced)
    {
        var all = deployment.Nodes.All;
        RequireKnown(deployment.Topology, fenced);
        return
        [
            .. all.Where(node => fenced.Any(name => IsSame(name, node.Name) || IsSame(name, node.Definition.Site))),
        ];
    }

    private static async Task<(string Node, DrException? Failure)?> FindReachedAsync(
        DeploymentSession deployment, IEnumerable<INode> nodes, CancellationToken cancellation)
    {
        var outcomes = nodes.ForEachAsync(
            (node, stop) => node.RunAsync(new ObservingCommand("true"), stop),
            NodeFanOut.DefaultThrottleLimit,
            cancellation);
        (string, DrException?)? reached = null;
        await foreach (var outcome in outcomes.ConfigureAwait(false))
        {
            // A node that refuses our login, or is slow to let us in, is on, too.
            if (outcome.Failure is not { MayBeOff: true })
            {
                reached ??= (outcome.Node.Name, outcome.Failure);
            }
            else if (outcome.Failure.DeadJumpHost is not null
                && await AnswersDirectlyAsync(deployment, outcome.Node, cancellation).ConfigureAwait(false))
            {
                reached ??= (outcome.Node.Name, null);
            }
        }

        return reached;
    }

    // Patroni's REST API may need no jump host.
    private static async Task<bool> AnswersDirectlyAsync(
        DeploymentSession deployment, INode node, CancellationToken stop) =>
        deployment.Topology.Patroni is not null && node.Definition.Roles.Contains(NodeRole.Postgres)
        && await DrException.TryAsync(() => deployment.Patroni.GetStatusAsync(node, stop)).ConfigureAwait(false)
            is (not null, _);

    private static bool IsSame(string one, string other) =>
        string.Equals(one, other, StringComparison.OrdinalIgnoreCase);

    /// <error>-Fenced names an unknown site, node or member.</error>
    public static DrException FencedUnknown(string name, IEnumerable<string> known) => DrException.Of(
        DrErrorKind.InvalidInput,
        null,
        "Checking what is fenced",
        $"-Fenced {name} is neither a site nor a node that can be fenced",
        $"Known names: {string.Join(", ", known)}.");

    /// <summary>The error for a node that is on although the operator has fenced it.</summary>
    /// <error>A node that -Fenced names is still running.</error>
    public static DrException FencedNodeAnswers(string node, string seen) => DrException.Refusal(
        DrErrorKind.Precondition,
        node,
        "Checking what is fenced",
        $"-Fenced names {node}, but it is on: {seen}",
        "If what you named is healthy, omit -Fenced. If it is lost, power off each of its hosts or disconnect them "
            + "from all others.");
}
