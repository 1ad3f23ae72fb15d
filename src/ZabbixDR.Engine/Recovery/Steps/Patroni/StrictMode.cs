using ZabbixDR.Engine.Patroni.Documents;
using ZabbixDR.Engine.Runs.Locks;

namespace ZabbixDR.Engine.Recovery.Steps.Patroni;

/// <summary>
/// With synchronous_mode_strict, a primary whose standbys are all fenced accepts no commit. A run that waited for one
/// would keep the lock that the remedy needs. So such a wait is incomplete at once, and the operator decides.
/// </summary>
internal static class StrictMode
{
    /// <returns>The result of a step that needs a commit; null if commits may work.</returns>
    public static async Task<StepState?> FindBlockedCommitsAsync(
        DeploymentSession deployment, RunNodes nodes, CancellationToken cancellation)
    {
        var servers = deployment.Nodes.With(NodeRole.Postgres).Select(node => node.Name).ToList();
        if (servers.Count < 2 || nodes.Unfenced(servers) is not [var only])
        {
            return null;
        }

        return await IsOnAsync(deployment, nodes.Observe(only), cancellation).ConfigureAwait(false)
            ? StepState.Incomplete($"{only} has no synchronous standby, and cannot commit. Run Get-DrScenario")
            : null;
    }

    public static async Task<bool> IsOnAsync(DeploymentSession deployment, INode server, CancellationToken stop)
    {
        var (settings, _) = await DrException.TryAsync(() => deployment.Patroni.GetConfigurationAsync(server, stop))
            .ConfigureAwait(false);
        var mode = settings?["synchronous_mode"]?.ToString();
        return (PatroniWords.IsTrue(mode) || mode == "quorum")
            && PatroniWords.IsTrue(settings!["synchronous_mode_strict"]?.ToString());
    }
}
