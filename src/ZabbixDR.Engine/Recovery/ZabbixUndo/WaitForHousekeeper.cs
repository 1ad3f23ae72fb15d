namespace ZabbixDR.Engine.Recovery.ZabbixUndo;

/// <summary>
/// Waits while Zabbix's housekeeper deletes the values of deleted items. It reads all its tasks at the beginning. So it
/// would delete restored values again, although their tasks are gone.
/// </summary>
internal static class WaitForHousekeeper
{
    private static readonly TimeSpan s_pause = TimeSpan.FromSeconds(2);

    /// <summary>Waits. A server that does not answer is not waited for.</summary>
    /// <param name="includesExpiry">
    /// Whether to wait while it deletes expired values too. It reads all storage periods at the beginning.
    /// </param>
    /// <param name="progress">Is told of the wait.</param>
    public static async Task RunAsync(
        DeploymentSession deployment, bool includesExpiry, IProgress<OperationProgress>? progress,
        CancellationToken cancellation)
    {
        // The process shows what it does in its title (src/zabbix_server/housekeeper/housekeeper.c).
        var work = includesExpiry ? "(deleted items data|old history and trends)" : "deleted items data";
        var search = new ObservingCommand("pgrep", "-f", $"^[^ ]*zabbix_server: housekeeper .removing {work}")
        {
            AcceptedExitCodes = [0, 1],
        };
        var servers = deployment.Nodes.With(NodeRole.ZabbixServer);
        await Poll.UpTo(s_pause).UntilAsync(IsIdleAsync, cancellation).ConfigureAwait(false);

        async Task<bool> IsIdleAsync()
        {
            var isDeleting = await servers.AnyAsync(IsDeletingAsync, cancellation).ConfigureAwait(false);
            if (isDeleting)
            {
                progress?.Report(new OperationProgress("Waiting for Zabbix's housekeeper, which is deleting values"));
            }

            return !isDeleting;
        }

        async Task<bool> IsDeletingAsync(INode node, CancellationToken stop) =>
            (await node.RunAsync(search, stop).ConfigureAwait(false)).ExitCode == 0;
    }
}
