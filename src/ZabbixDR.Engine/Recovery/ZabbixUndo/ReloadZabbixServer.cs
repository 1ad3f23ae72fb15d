namespace ZabbixDR.Engine.Recovery.ZabbixUndo;

/// <summary>
/// Makes the active Zabbix server read its configuration from the database now. By itself, it does so once in
/// CacheUpdateFrequency, which can be an hour.
/// </summary>
internal static class ReloadZabbixServer
{
    private static readonly TimeSpan s_limit = TimeSpan.FromSeconds(10);

    /// <summary>Tells it. Returns whether a server has taken the command; it does not say when it is done.</summary>
    public static Task<bool> RunAsync(
        DeploymentSession deployment, ChangePermit permit, CancellationToken cancellation)
    {
        return deployment.Nodes.With(NodeRole.ZabbixServer).AnyAsync(ReloadAsync, cancellation);

        // A standby refuses it, also with exit code 0.
        async Task<bool> ReloadAsync(INode node, CancellationToken stop)
        {
            var paths = await deployment.SettingsOf(node, stop).PathsAsync().ConfigureAwait(false);
            var file = paths.ZabbixServerConfigFile;
            var reload = new ChangingCommand("zabbix_server", "-c", file, "-R", "config_cache_reload")
            {
                User = "zabbix",
                TimeLimit = s_limit,
            };
            var server = await deployment.Nodes.ChangingAsync(node, permit, stop).ConfigureAwait(false);
            var answer = await server.RunAsync(reload, stop).ConfigureAwait(false);
            return answer.Output.Contains("success", StringComparison.Ordinal);
        }
    }
}
