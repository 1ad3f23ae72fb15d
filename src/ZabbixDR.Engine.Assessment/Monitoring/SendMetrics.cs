namespace ZabbixDR.Engine.Monitoring;

/// <summary>Tells the receivers. One that fails keeps nothing from the others.</summary>
/// <param name="report">What they are told.</param>
public sealed class SendMetrics(DeploymentSession deployment, MetricReport report)
{
    /// <summary>The wait for new items. Zabbix 6.0 needs up to a minute for the host, and one for its items.</summary>
    public static readonly TimeSpan DefaultTimeLimit = TimeSpan.FromMinutes(3);

    private readonly List<DrMetricDelivery> _deliveries = [];
    private readonly List<DrException> _failures = [];

    /// <summary>The receivers that took the report.</summary>
    public IReadOnlyList<DrMetricDelivery> Deliveries => _deliveries;

    /// <summary>The failures of the others.</summary>
    public IReadOnlyList<DrException> Failures => _failures;

    /// <summary>The receivers, for the question to the user.</summary>
    public static string Describe(DrTopology topology, bool isForAll)
    {
        var others = isForAll ? topology.Monitoring : null;
        string?[] receivers =
        [
            $"the Zabbix host '{SendToZabbix.HostOf(topology)}'",
            others?.PrometheusFile,
            others?.Heartbeat is null ? null : "the heartbeat URL",
            others?.Hook,
        ];
        return string.Join(", ", receivers.OfType<string>());
    }

    /// <summary>Tells Zabbix, or all receivers of the topology.</summary>
    /// <param name="isForAll">
    /// Whether to tell all. Zabbix is then left out if it lacks the host and the topology has no monitoring.zabbix.
    /// </param>
    /// <param name="timeLimit">The longest wait until Zabbix has the items.</param>
    /// <param name="progress">Receives what it waits for.</param>
    public async Task RunAsync(
        bool isForAll, TimeSpan timeLimit, IProgress<OperationProgress>? progress, CancellationToken cancellation)
    {
        var settings = deployment.Topology.Monitoring ?? new MonitoringSettings();
        SendToZabbix? zabbix = null;
        await TryAsync(async () =>
        {
            zabbix = new SendToZabbix(deployment, report, cancellation);
            var isWanted = !isForAll || settings.Zabbix is not null
                || await zabbix.IsInstalledAsync(cancellation).ConfigureAwait(false);
            return isWanted ? await zabbix.RunAsync(timeLimit, progress, cancellation).ConfigureAwait(false) : null;
        }).ConfigureAwait(false);
        if (!isForAll)
        {
            return;
        }

        var isInZabbix = _deliveries.Count > 0;
        await TellOthersAsync(settings, isInZabbix, cancellation).ConfigureAwait(false);

        // A broken hook must be known before the day on which Zabbix is down.
        if (isInZabbix && report.Summary is not null)
        {
            await TryAsync(async () =>
            {
                await zabbix!.SendAsync(ZabbixValues.Receivers(_failures), cancellation).ConfigureAwait(false);
                return null;
            }).ConfigureAwait(false);
        }
    }

    private async Task TellOthersAsync(MonitoringSettings settings, bool isInZabbix, CancellationToken cancellation)
    {
        var undelivered = _failures.FirstOrDefault();
        if (settings.PrometheusFile is { } file)
        {
            await TryAsync(() => Task.FromResult<DrMetricDelivery?>(PrometheusFile.Write(report, file)))
                .ConfigureAwait(false);
        }

        if (settings.Heartbeat is { } place && report.Summary is { } summary)
        {
            await TryAsync(async () =>
            {
                var url = deployment.Secrets.Read(place, "the heartbeat URL", cancellation);
                await Heartbeat.CallAsync(url, place, summary.IsReady && undelivered is null, cancellation)
                    .ConfigureAwait(false);
                return report.Delivered(DrMetricReceiver.Heartbeat, $"{place}");
            }).ConfigureAwait(false);
        }

        if (settings.Hook is { } command && report.Summary is not null)
        {
            var hook = new VerdictHook(command, VerdictHook.StateFileOf(deployment.Topology));
            await TryAsync(async () =>
                await hook.TellAsync(report, isInZabbix, undelivered, cancellation).ConfigureAwait(false)
                    ? report.Delivered(DrMetricReceiver.Hook, command)
                    : null).ConfigureAwait(false);
        }
    }

    private async Task TryAsync(Func<Task<DrMetricDelivery?>> deliver)
    {
        var (delivery, failure) = await DrException.TryAsync(deliver).ConfigureAwait(false);
        _deliveries.AddRange(delivery is null ? [] : [delivery]);
        _failures.AddRange(failure is null ? [] : [failure]);
    }
}
