using ZabbixDR.Engine.Cluster;
using ZabbixDR.Engine.Zabbix;

namespace ZabbixDR.Engine.Monitoring;

/// <summary>
/// Delivers a report to Zabbix. The server refuses a value until it has loaded the host and the discovered item into
/// its cache, which it does every CacheUpdateFrequency seconds. So after a refusal this waits, and sends again.
/// </summary>
internal sealed class SendToZabbix
{
    private static readonly TimeSpan s_pause = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan s_databaseLimit = TimeSpan.FromSeconds(20);
    private readonly DeploymentSession _deployment;
    private readonly ZabbixSender _sender;
    private readonly MetricReport _report;
    private readonly string _host;
    private readonly List<SenderValue> _discovery;
    private readonly List<SenderValue> _values;

    /// <exception cref="DrException">Those of <see cref="SenderTls"/>.</exception>
    public SendToZabbix(DeploymentSession deployment, MetricReport report, CancellationToken cancellation)
    {
        var settings = SettingsOf(deployment.Topology);
        var tls = new SenderTls(settings, deployment.Secrets, cancellation);
        _sender = new ZabbixSender(deployment.Nodes.With(NodeRole.ZabbixServer), settings, tls);
        (_deployment, _report, _host) = (deployment, report, HostOf(deployment.Topology));
        (_discovery, _values) = ([.. ZabbixValues.Discovery(report)], [.. ZabbixValues.Items(report)]);
    }

    public static ZabbixReceiverSettings SettingsOf(DrTopology topology) => topology.Monitoring?.Zabbix ?? new();

    public static string HostOf(DrTopology topology) => MonitoringSection.HostOf(topology);

    /// <summary>Whether a server answers, and has the host with the template.</summary>
    public async Task<bool> IsInstalledAsync(CancellationToken cancellation)
    {
        try
        {
            return await _sender.SendAsync(_host, _discovery, cancellation).ConfigureAwait(false) < _discovery.Count;
        }
        catch (DrException)
        {
            return false;
        }
    }

    /// <exception cref="DrException">
    /// <c>MonitoringNotInstalled</c>, <c>MetricsRefused</c>, <c>ZabbixServersSilent</c>.
    /// </exception>
    public async Task<DrMetricDelivery> RunAsync(
        TimeSpan timeLimit, IProgress<OperationProgress>? progress, CancellationToken cancellation)
    {
        List<SenderValue> all = [.. _discovery, .. _values];
        var refused = await SendFirstAsync(all, timeLimit, progress, cancellation).ConfigureAwait(false);
        if (refused == all.Count && await LacksHostAsync(cancellation).ConfigureAwait(false))
        {
            throw MonitoringNotInstalled();
        }

        if (refused > 0)
        {
            await WaitForItemsAsync(refused < all.Count, timeLimit, progress, cancellation).ConfigureAwait(false);
            refused = await _sender.SendAsync(_host, all, cancellation).ConfigureAwait(false);
        }

        // An administrator may disable single items.
        return refused > 0 && refused * 2 >= _values.Count
            ? throw MetricsRefused(refused, all.Count, timeLimit)
            : _report.Delivered(DrMetricReceiver.Zabbix, _sender.Active!.Name) with
            {
                ValueCount = all.Count - refused,
                RefusedCount = refused,
            };
    }

    /// <summary>Sends one more value. It does not wait for its item.</summary>
    /// <exception cref="DrException"><c>ZabbixServersSilent</c>.</exception>
    public Task SendAsync(SenderValue value, CancellationToken cancellation) =>
        _sender.SendAsync(_host, [value], cancellation);

    // A pre-shared key is in the cache too. Until then, the handshake fails.
    private async Task<int> SendFirstAsync(
        List<SenderValue> all,
        TimeSpan timeLimit,
        IProgress<OperationProgress>? progress,
        CancellationToken cancellation)
    {
        var (clock, isFirst) = (ElapsedTimer.StartNew(), true);
        return (await Poll.UpTo(s_pause).UntilAsync(TrySendAsync, refused => refused is not null, cancellation)
            .ConfigureAwait(false))!.Value;

        async Task<int?> TrySendAsync()
        {
            try
            {
                return await _sender.SendAsync(_host, all, cancellation).ConfigureAwait(false);
            }
            catch (DrException) when (_sender.WasKeyRefused && clock.Elapsed < timeLimit)
            {
                if (isFirst && await LacksHostAsync(cancellation).ConfigureAwait(false))
                {
                    throw MonitoringNotInstalled();
                }
            }

            progress?.Report(new OperationProgress("Waiting until Zabbix has loaded the key of Install-DrMonitoring"));
            isFirst = false;
            return null;
        }
    }

    // The server answers alike for a host that does not exist, and for one that it has not loaded yet.
    private async Task<bool> LacksHostAsync(CancellationToken cancellation)
    {
        using var deadline = new Deadline(s_databaseLimit, cancellation);
        var hosts = await deadline.AskAsync(null, "Reading Zabbix's hosts", async stop =>
        {
            var primary = await FindPrimary.RunAsync(_deployment, stop).ConfigureAwait(false);
            var session = await _deployment.Postgres.OpenAsync(primary.Node, null, stop).ConfigureAwait(false);
            await using (session.ConfigureAwait(false))
            {
                return await ZabbixDatabase.ReadHostNamesAsync(session, primary.Node.Name, stop).ConfigureAwait(false);
            }
        }).ConfigureAwait(false);
        return hosts.Value?.Contains(_host) is false;
    }

    private async Task WaitForItemsAsync(
        bool isHostKnown, TimeSpan timeLimit, IProgress<OperationProgress>? progress, CancellationToken cancellation)
    {
        List<SenderValue> empty = [.. _values.Select(value => new SenderValue(value.Key, null))];
        if (timeLimit > TimeSpan.Zero)
        {
            await Poll.Every(s_pause).For(timeLimit).UntilAsync(AreLoadedAsync, cancellation).ConfigureAwait(false);
        }

        async Task<bool> AreLoadedAsync()
        {
            var awaited = isHostKnown ? $"the items of '{_host}'" : $"'{_host}', the host of Install-DrMonitoring";
            progress?.Report(new OperationProgress($"Waiting until Zabbix has loaded {awaited}"));
            var sent = isHostKnown ? empty : _discovery;
            var refused = await _sender.SendAsync(_host, sent, cancellation).ConfigureAwait(false);
            var areLoaded = isHostKnown && refused == 0;
            isHostKnown |= refused < sent.Count;
            return areLoaded;
        }
    }

    /// <error>Zabbix does not have the host that receives the results.</error>
    private DrException MonitoringNotInstalled() => DrException.Of(
        DrErrorKind.Precondition,
        null,
        $"Sending to the Zabbix host '{_host}'",
        "Zabbix has no host of this name",
        "Run Install-DrMonitoring.");

    /// <error>The Zabbix server answers, but refuses most values.</error>
    private DrException MetricsRefused(int refused, int count, TimeSpan waited) => DrException.Of(
        DrErrorKind.Remote,
        _sender.Active!.Name,
        $"Sending to the Zabbix host '{_host}'",
        $"the server still refused {refused} of {count} values after {Ages.Text(waited)}",
        "Run Install-DrMonitoring. The host must be enabled, be monitored by the server and not by a proxy, and accept "
            + $"the encryption in monitoring.zabbix of the topology. Its macro {AllowedSenders.Macro} must have the "
            + "sender's address. The server's log may name the reason.");
}
