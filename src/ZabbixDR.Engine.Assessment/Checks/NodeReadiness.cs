using System.Runtime.CompilerServices;
using ZabbixDR.Engine.Checks.Readiness.Nodes;
using ZabbixDR.Engine.Nodes.Probes;

namespace ZabbixDR.Engine.Checks;

/// <summary>Checks the nodes themselves: the connection, and what work on a node needs. Changes nothing.</summary>
public static class NodeReadiness
{
    private const string ReachableId = "node.reachable";
    private const string ReachableTitle = "The node can be reached";
    private const string Reachable = "reachable";

    /// <summary>All checks with what they verify and try, for the manual.</summary>
    public static IEnumerable<(string Id, string Title, string Tries)> Titles =>
        With(Enum.GetValues<DrRightsProfile>(), LayoutAdvice.Cluster)
            .Select(check => (check.Id, check.Title, check.Tries))
            .Prepend((ReachableId, ReachableTitle, "Logs in to each node, and runs a command."));

    /// <summary>Runs all checks on the nodes. The results have the order of the nodes.</summary>
    /// <param name="profiles">The rights that the login user should have.</param>
    /// <param name="thresholds">The limits.</param>
    /// <param name="throttleLimit">The number of nodes to ask in parallel.</param>
    /// <param name="cancellation">Ends all checks.</param>
    public static async IAsyncEnumerable<DrCheck> RunAsync(
        DeploymentSession deployment,
        IEnumerable<INode> nodes,
        IReadOnlyCollection<DrRightsProfile> profiles,
        CheckThresholds thresholds,
        int throttleLimit,
        [EnumeratorCancellation] CancellationToken cancellation)
    {
        var context = new CheckContext(deployment, thresholds, cancellation);
        var checks = With(profiles, LayoutAdvice.Of(deployment.Topology));
        var outcomes = nodes.ForEachAsync(
            (node, stop) => CheckAsync(context, node, checks, stop), throttleLimit, cancellation);
        await foreach (var outcome in outcomes.ConfigureAwait(false))
        {
            // Without a value, the way to the node is not even known: its ssh_config or key cannot be used.
            foreach (var result in outcome.Value ?? [Reached(Verdict.Unknown(outcome.Failure!), outcome.Node)])
            {
                yield return result;
            }
        }
    }

    private static NodeCheck[] With(IEnumerable<DrRightsProfile> profiles, LayoutAdvice advice) =>
    [
        new NodeLogin(),
        new NodeMachine(),
        new NodeClockSkew(),
        new NodeProgramsPresent(advice),
        new NodeDiskSpace(),
        .. profiles.Select(profile => new NodePrivileges(profile)),
    ];

    private static async Task<IReadOnlyList<DrCheck>> CheckAsync(
        CheckContext context, INode node, IReadOnlyList<NodeCheck> checks, CancellationToken cancellation)
    {
        var found = await NodeProbe.LookAsync(node, cancellation).ConfigureAwait(false);
        var isReached = found.State == NodeState.Reachable;
        var state = found.State.ToString().ToLowerInvariant();
        var reached = isReached
            ? Verdict.Pass(node.Name, Reachable, $"{found.OperatingSystem}, as {found.HostName}")
            : Verdict.Fail(node.Name, Reachable, state, found.Reason!, "Correct the cause, then run Get-DrNode.")
                .Because(CheckCauses.Of(found.State), node.Name);
        var results = new List<DrCheck> { Reached(reached, node) with { Duration = found.Elapsed } };
        foreach (var check in checks)
        {
            var clock = ElapsedTimer.StartNew();
            var result = isReached
                ? await AskAsync(context, check, node, cancellation).ConfigureAwait(false)
                : Verdict.Unknown(node.Name, "the node cannot be reached", "See node.reachable.")
                    .Because(CheckCause.NotTried, node.Name);
            results.Add(CheckRun.Complete(result, check, clock.Elapsed));
        }

        return results;
    }

    internal static async Task<DrCheck> AskAsync(
        CheckContext context, NodeCheck check, INode node, CancellationToken cancellation)
    {
        try
        {
            return await check.AskAsync(context, node, cancellation).ConfigureAwait(false);
        }
        catch (DrException failure)
        {
            return Verdict.Unknown(failure) with { Node = node.Name };
        }
        catch (Exception error) when (NodeErrors.IsUnexpected(error))
        {
            // The node has answered, and its other checks still count.
            return Verdict.Unknown(NodeErrors.Unexpected(node.Name, error));
        }
    }

    private static DrCheck Reached(DrCheck result, INode node) =>
        result with { Id = ReachableId, Title = ReachableTitle, Node = node.Name, Expected = Reachable };
}
