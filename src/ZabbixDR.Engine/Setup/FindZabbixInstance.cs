namespace ZabbixDR.Engine.Setup;

/// <summary>Finds the PostgreSQL server that Zabbix uses, from Zabbix's host or from the database's.</summary>
/// <param name="ssh">The connections.</param>
/// <param name="zabbix">The Zabbix server of the first node; null if it has none.</param>
internal sealed class FindZabbixInstance(DiscoveredHosts ssh, InstalledZabbix? zabbix)
{
    /// <summary>The server and its host; null if the first node runs neither Zabbix nor PostgreSQL.</summary>
    /// <exception cref="DrException">
    /// <c>ZabbixDatabaseNotFound</c>, <c>ZabbixDatabaseUnclear</c>, and those of <see cref="INode"/>.
    /// </exception>
    public async Task<(INode Node, RunningInstance Instance)?> RunAsync(CancellationToken cancellation)
    {
        if (zabbix is null)
        {
            return await OnAsync(ssh.First, port: null, cancellation).ConfigureAwait(false);
        }

        // DBHost may list a standby beside the primary.
        DrException? failure = null;
        (INode, RunningInstance)? standby = null;
        foreach (var (host, port) in zabbix.Databases)
        {
            var (node, refusal) = await InstalledZabbix.IsOwnAsync(ssh.First, host, cancellation).ConfigureAwait(false)
                ? (ssh.First, null)
                : await ssh.FindAsync([host], _ => Task.FromResult(true), cancellation).ConfigureAwait(false);
            failure ??= refusal;
            if (node is not null && await OnAsync(node, port, cancellation).ConfigureAwait(false) is { } found)
            {
                if (!await IsStandbyAsync(node, found.Instance, cancellation).ConfigureAwait(false))
                {
                    return found;
                }

                standby ??= found;
            }
        }

        return standby ?? throw ZabbixDatabaseNotFound(zabbix, failure?.Finding ?? "no PostgreSQL server runs there");
    }

    /// <summary>Of several servers, the one to which Zabbix has reported last. A copy has older reports.</summary>
    internal static RunningInstance? Newest(IEnumerable<(RunningInstance Instance, DateTimeOffset? Report)> all) =>
        all.Where(one => one.Report is not null).OrderByDescending(one => one.Report).FirstOrDefault().Instance;

    private async Task<(INode Node, RunningInstance Instance)?> OnAsync(INode node, int? port, CancellationToken stop)
    {
        var all = await RunningInstance.ListAsync(node, stop).ConfigureAwait(false);
        if (all.FindAll(one => one.Settings.Port == port) is [var listening])
        {
            return (node, listening);
        }

        // The port may be a pooler's. A lone server counts only if Zabbix names no other port, whose server is down.
        if (all.Count == 0 || (all.Count == 1 && port is null))
        {
            return all is [var only] ? (node, only) : null;
        }

        var reports = await Task.WhenAll(all.Select(one => LastReportAsync(node, one, stop))).ConfigureAwait(false);
        return (node, Newest(all.Zip(reports)) ?? throw ZabbixDatabaseUnclear(node, all));
    }

    // A standby has the reports of its primary. Where Zabbix's port is known, an old report proves no connection.
    private async Task<DateTimeOffset?> LastReportAsync(INode node, RunningInstance one, CancellationToken stop)
    {
        var (servers, _) = await DrException.TryAsync(async () =>
            await IsStandbyAsync(node, one, stop).ConfigureAwait(false)
                ? []
                : await DiscoverZabbix.ReadServersAsync(node, one.Settings, zabbix?.Startup["DBName"], stop)
                    .ConfigureAwait(false)).ConfigureAwait(false);
        return servers?.Where(server => zabbix is null || server.Age < TimeSpan.FromMinutes(1))
            .Max(server => (DateTimeOffset?)server.LastAccess);
    }

    private static async Task<bool> IsStandbyAsync(INode node, RunningInstance instance, CancellationToken stop)
    {
        // pg_hba may lack the peer login.
        var server = instance.Settings;
        var query = Psql.OnCluster(server, "SELECT pg_is_in_recovery()") with { NeverAsksForPassword = true };
        var answer = await DrException.UnlessAbsentAsync(() => query.ReadAsync(node, stop)).ConfigureAwait(false);
        return answer is null
            ? await ServerSettings.IsStandbyAsync(node, server, stop).ConfigureAwait(false)
            : answer is ['t', ..];
    }

    /// <error>Zabbix's DBHost does not lead to a running PostgreSQL server that SSH reaches.</error>
    private DrException ZabbixDatabaseNotFound(InstalledZabbix installed, string finding) => DrException.Of(
        DrErrorKind.NotFound,
        ssh.First.Name,
        $"Looking for Zabbix's database at {string.Join(", ", installed.Databases)}",
        finding,
        "Start PostgreSQL, or name its host with -FromNode. PostgreSQL in a container or as a managed service, and a "
            + "Zabbix on MySQL, MariaDB or Oracle, are not supported.");

    /// <error>None of the PostgreSQL servers on the host is known to be Zabbix's.</error>
    private static DrException ZabbixDatabaseUnclear(INode node, List<RunningInstance> all) => DrException.Of(
        DrErrorKind.NotFound,
        node.Name,
        "Looking for Zabbix's database",
        "no running Zabbix server is registered in "
            + string.Join(" or ", all.Select(one => $"{one.Settings.DataDirectory} (port {one.Settings.Port})")),
        "Start Zabbix and its PostgreSQL server, and run the command again.");
}
