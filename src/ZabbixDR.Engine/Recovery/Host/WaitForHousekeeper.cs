using ZabbixDR.Engine.Deployment;
using ZabbixDR.Engine.Nodes;

namespace ZabbixDR.Engine.Recovery.Host;

/// <summary>
/// Waits while Zabbix's housekeeper deletes the values of deleted items. It reads all its tasks at the beginning. So it
/// would delete restored values again, although their tasks are gone.
/// </summary>
internal static class WaitForHousekeeper
{
    private static readonly TimeSpan s_pause = TimeSpan.FromSeconds(2);

    // The process shows what it does in its title (src/zabbix_server/housekeeper/housekeeper.c).
    private static readonly ObservingCommand s_isDeleting =
        new("pgrep", "-f", "^[^ ]*zabbix_server: housekeeper .removing deleted items data")
        {
            AcceptedExitCodes = [0, 1],
        };

    /// <summary>Waits. A server that does not answer is not waited for.</summary>
    public static async Task RunAsync(
        DeploymentSession deployment, IProgress<OperationProgress>? progress, CancellationToken cancellation)
    {
        var servers = deployment.Nodes.With(NodeRole.ZabbixServer);
        await Poll.UpTo(s_pause).UntilAsync(IsIdleAsync, cancellation).ConfigureAwait(false);

        async Task<bool> IsIdleAsync()
        {
            var isDeleting = await servers.AnyAsync(IsDeletingAsync, cancellation).ConfigureAwait(false);
            if (isDeleting)
            {
                progress?.Report(new OperationProgress("Waiting for Zabbix's housekeeper: it deletes values"));
            }

            return !isDeleting;
        }
    }

    private static async Task<bool> IsDeletingAsync(INode node, CancellationToken cancellation) =>
        (await node.RunAsync(s_isDeleting, cancellation).ConfigureAwait(false)).ExitCode == 0;
}
