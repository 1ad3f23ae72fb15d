using ZabbixDR.Engine.Runs.Waits;

namespace ZabbixDR.Engine.Cluster;

/// <summary>Restarts a single server through its unit.</summary>
internal static class RestartServer
{
    private static readonly TimeSpan s_pause = TimeSpan.FromMilliseconds(500);

    /// <summary>Restarts it, and waits until it accepts writes.</summary>
    /// <exception cref="DrException"><c>ServerNotStarted</c>; those of <see cref="INode"/>.</exception>
    public static async Task RunAsync(
        DeploymentSession deployment, IChangingNode node, TimeSpan limit, CancellationToken cancellation)
    {
        var (topology, postgres) = (deployment.Topology, deployment.Topology.Postgres!);
        var paths = await new SettingsReader(topology, node, cancellation).PathsAsync().ConfigureAwait(false);
        var unit = paths.DatabaseUnit;

        // The checkpoint of the stop then has little to write, and Zabbix waits less.
        await (Psql.OnCluster(postgres, "CHECKPOINT") with { TimeLimit = limit }).RunAsync(node, cancellation)
            .ConfigureAwait(false);

        // systemd does not stop a server that was started with pg_ctl.
        if ((await UnitReport.ReadAsync(node, unit, cancellation).ConfigureAwait(false)).IsDown)
        {
            var (bin, data) = (paths.PostgresBinDirectory!, paths.PostgresDataDirectory!);
            await node.RunAsync(StandaloneServer.Stop(bin, data, postgres.User, "fast", limit), cancellation)
                .ConfigureAwait(false);
        }

        // Debian's unit does not report a failed start. So only the server's answer counts.
        var restart = new ChangingCommand("systemctl", "restart", unit)
        {
            User = "root",
            TimeLimit = limit,
            AcceptedExitCodes = [0, 1],
        };
        await node.RunAsync(restart, cancellation).ConfigureAwait(false);
        var read = () => ServerState.ReadAsync(deployment.Postgres, node, cancellation);
        var state = await Poll.UpTo(s_pause).For(limit).UntilAsync(read, one => !one.IsStarting, cancellation)
            .ConfigureAwait(false);
        if (!state.IsWritable)
        {
            var log = await ServiceLog.FindAsync(topology, node, NodeRole.Postgres, cancellation).ConfigureAwait(false);
            var error = await log.ReadErrorAsync(node, limit, isRestarting: false, cancellation).ConfigureAwait(false);
            throw ServerNotStarted(node, unit, $"PostgreSQL {state.Evidence}; last error: {error?.Line ?? "none"}");
        }
    }

    /// <error>PostgreSQL did not come up after its restart.</error>
    private static DrException ServerNotStarted(INode node, string unit, string finding) => DrException.Of(
        DrErrorKind.Precondition,
        node.Name,
        $"Restarting {unit}",
        finding,
        $"Zabbix has no database now. Fix the cause, and run systemctl start {unit} on that node.");
}
