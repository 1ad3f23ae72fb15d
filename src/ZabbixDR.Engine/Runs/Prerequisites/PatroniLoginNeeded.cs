namespace ZabbixDR.Engine.Runs.Prerequisites;

/// <summary>
/// A node's Patroni accepts changes from this machine. If it does not run, its configuration is compared instead.
/// </summary>
internal sealed record PatroniLoginNeeded(string Node) : Prerequisite(Node)
{
    public override async Task TryAsync(DeploymentSession deployment, CancellationToken cancellation)
    {
        var node = deployment.Nodes.Get(Node!);
        try
        {
            await deployment.Patroni.TryLoginAsync(node, cancellation).ConfigureAwait(false);
        }
        catch (DrException silent) when (silent.Kind is DrErrorKind.Unreachable or DrErrorKind.Timeout)
        {
            if (silent.Kind == DrErrorKind.Unreachable
                && await ListensAsync(node, deployment.Patroni.Settings.RestPort, cancellation).ConfigureAwait(false))
            {
                // It has started just now, or a firewall is in the way.
                await deployment.Patroni.TryLoginAsync(node, cancellation).ConfigureAwait(false);
            }
            else if (await deployment.SettingsOf(node, cancellation).PatroniAsync().ConfigureAwait(false)
                is { } configuration)
            {
                deployment.Patroni.RequireLoginOf(node, configuration, cancellation);
            }
        }
    }

    // 0A is the state LISTEN.
    private static async Task<bool> ListensAsync(INode node, int port, CancellationToken cancellation)
    {
        var find = new ObservingCommand("grep", "-qsE", $":{port:X4} 0+:0000 0A", "/proc/net/tcp", "/proc/net/tcp6")
        {
            AcceptedExitCodes = [0, 1, 2],
        };
        return (await node.RunAsync(find, cancellation).ConfigureAwait(false)).ExitCode == 0;
    }
}
