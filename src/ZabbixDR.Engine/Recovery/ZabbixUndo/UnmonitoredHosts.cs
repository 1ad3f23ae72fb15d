using ZabbixDR.Engine.Recovery.Copy;

namespace ZabbixDR.Engine.Recovery.ZabbixUndo;

/// <summary>Tells after an undo which of its hosts get no values.</summary>
internal static class UnmonitoredHosts
{
    // The server's proxy group manager assigns hosts every few seconds.
    private static readonly TimeSpan s_patience = TimeSpan.FromSeconds(30);
    private static readonly TimeSpan s_pause = TimeSpan.FromSeconds(3);

    public static async Task ReportAsync(
        ZabbixWriter writer, IReadOnlyList<long> hosts, Operation operation, CancellationToken cancellation)
    {
        if (hosts.Count == 0)
        {
            return;
        }

        var schema = writer.Schema.Quoted;
        var ofHosts = $"FROM {schema}.hosts WHERE hostid = ANY ('{{{string.Join(',', hosts)}}}') AND flags & 2 = 0";
        try
        {
            // Zabbix 6.0 has no monitored_by, and no tables for the state of proxies.
            var kinds = (await SelectAsync(
                $"SELECT concat(status, coalesce(to_jsonb(hosts.*)->>'monitored_by', '0'), host) {ofHosts}")
                .ConfigureAwait(false)).ToList();
            Report(kinds.Where(line => line[0] == '1').Select(line => line[2..]), "disabled, as before. Enable them.");
            if (kinds.Exists(line => line is ['0', '1', ..]))
            {
                var offline = $"SELECT host::text {ofHosts} AND status = 0 AND monitored_by = 1 "
                    + $"AND proxyid IN (SELECT proxyid FROM {schema}.proxy_rtdata WHERE state <> 2)";
                Report(await SelectAsync(offline).ConfigureAwait(false), "their proxy is not online. Start it.");
            }

            if (kinds.Exists(line => line is ['0', '2', ..]))
            {
                await AwaitProxiesAsync().ConfigureAwait(false);
            }
        }
        catch (DrException failure)
        {
            operation.Warn($"Check in Zabbix that the hosts are monitored. {failure.Finding}.");
        }

        async Task AwaitProxiesAsync()
        {
            operation.Show("Waiting until the hosts of a proxy group have a proxy");
            var query = $"SELECT host::text {ofHosts} AND status = 0 AND monitored_by = 2 AND NOT EXISTS ("
                + $"SELECT FROM {schema}.host_proxy link WHERE link.hostid = hosts.hostid)";
            var waited = ElapsedTimer.StartNew();
            var left = await Poll.UpTo(s_pause)
                .UntilAsync(() => SelectAsync(query), names => names is [] || waited.Elapsed > s_patience, cancellation)
                .ConfigureAwait(false);
            const string Cure = "Zabbix has not assigned them a proxy from their group. If the group is online, "
                + "restart the active Zabbix server. Otherwise start its proxies.";
            Report(left, Cure, isWarning: true);
        }

        Task<IReadOnlyList<string>> SelectAsync(string query) => writer.SelectAsync(query, cancellation);

        void Report(IEnumerable<string> names, string why, bool isWarning = false)
        {
            if (NameList.Of(names, most: 10) is [_, ..] list)
            {
                var text = SafeText.Of($"Hosts that are not monitored ({list}): {why}");
                operation.Messages?.Report(new OperationMessage(isWarning, text) { IsNotice = !isWarning });
            }
        }
    }
}
