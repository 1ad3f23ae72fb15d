using System.Runtime.CompilerServices;

namespace ZabbixDR.Engine.Checks.Settings;

/// <summary>Compares the topology file with the real deployment. Changes nothing.</summary>
public static class CompareTopology
{
    /// <summary>
    /// Compares each node, in the order of the file, and then the members of Patroni and etcd. A node that cannot be
    /// asked is an Error and hides no other result.
    /// </summary>
    /// <param name="throttleLimit">The number of nodes to ask in parallel.</param>
    public static async IAsyncEnumerable<DrCheck> RunAsync(
        DeploymentSession deployment, int throttleLimit, [EnumeratorCancellation] CancellationToken cancellation)
    {
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(cancellation);
        var members = MemberComparison.RunAsync(deployment, stop.Token);
        try
        {
            var outcomes = deployment.Nodes.All.ForEachAsync(
                (node, token) => OnNodeAsync(deployment, node, token), throttleLimit, stop.Token);
            await foreach (var outcome in outcomes.ConfigureAwait(false))
            {
                var node = outcome.Node.Name;
                foreach (var check in outcome.Value ?? [Verdict.Unknown("node.reachable", node, outcome.Failure!)])
                {
                    yield return check;
                }
            }

            var frontends = await LoginTrials.AtFrontendsAsync(deployment, stop.Token).ConfigureAwait(false);
            var compared = await members.ConfigureAwait(false);

            // On slow hosts, the SSH logins and the comparison of the nodes can use up the members' time limit. That
            // must not make a healthy cluster an Error, so it is asked once more, now that nothing competes with it.
            if (compared.Any(check => check.Status == CheckStatus.Error))
            {
                compared = await MemberComparison.RunAsync(deployment, stop.Token).ConfigureAwait(false);
            }

            foreach (var check in compared.Concat(frontends))
            {
                yield return check;
            }
        }
        finally
        {
            await stop.CancelAsync().ConfigureAwait(false);
            await ((Task)members).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    private static async Task<IReadOnlyList<DrCheck>> OnNodeAsync(
        DeploymentSession deployment, INode node, CancellationToken cancellation)
    {
        var checks = await new NodeComparison(deployment.Topology).RunAsync(node, cancellation).ConfigureAwait(false);
        var file = checks.FirstOrDefault(
            check => check is { Id: NodeComparison.PgBackRestFileId, Status: CheckStatus.Pass });
        var secrets = file is null
            ? []
            : await ComparePgBackRestConfiguration
                .CompareSecretsAndVariablesAsync(deployment, node, file.Actual!, cancellation).ConfigureAwait(false);
        var logins = await LoginTrials.OnAsync(deployment, node, cancellation).ConfigureAwait(false);
        return [.. checks, .. secrets, .. logins];
    }
}
