using ZabbixDR.Engine.Files;
using ZabbixDR.Engine.Zabbix;

namespace ZabbixDR.Engine.Checks.Readiness.Zabbix;

/// <summary>Somebody would get an alert about a failed backup.</summary>
internal sealed class FailuresReported : Check<FailuresReported.Facts>
{
    private const string Expected = "a receiver of the results";
    private const string Nobody = "nobody would get an alert about a failed backup";
    private const string Others = "Or set monitoring.hook in the topology file.";

    public override string Id => "monitoring.receiver";

    public override string Title => "A failed backup raises an alert";

    public override string Tries => "Looks for a hook, a Prometheus file or a heartbeat with {code} in the topology, "
        + "and in Zabbix for the host of Install-DrMonitoring and an enabled trigger action with a recipient. It does "
        + "not evaluate the conditions of that action, and sends nothing.";

    public override StateParts Parts => StateParts.Zabbix;

    public override string? NotApplicable(DrTopology topology) => Sections.MissingPostgres(topology);

    public override IEnumerable<DrCheck> Evaluate(DeploymentState state, Facts facts, CheckThresholds limits)
    {
        var settings = state.Topology.Monitoring;
        string?[] receivers =
        [
            facts.Host is { HasAction: true } ? "Zabbix" : null,
            settings?.Hook is null ? null : "the hook",
            settings?.PrometheusFile is null ? null : "Prometheus",
            facts.HasHeartbeat ? "the heartbeat" : null,
        ];
        yield return (string.Join(", ", receivers.OfType<string>()), facts) switch
        {
            ([_, ..] names, _) => Verdict.Pass(null, Expected, names),
            (_, { IsRead: false }) =>
                Verdict.Skipped(null, "there is no primary with Zabbix's database: see zabbix.servers"),
            (_, { Host: null }) => Verdict.Warn(
                null, Expected, "none", $"{Nobody}: the results are sent nowhere",
                $"Run Install-DrMonitoring, and enable a trigger action in Zabbix. {Others}"),
            _ => Verdict.Warn(
                null, Expected, "none", $"{Nobody}: Zabbix has no enabled trigger action with a recipient",
                $"Enable a trigger action in Zabbix, for a user with media of an enabled media type. {Others}"),
        };

        if (facts.Host?.Senders?.Split(',').Any(one => one.Trim().EndsWith("/0", StringComparison.Ordinal)) is true)
        {
            yield return Verdict.Warn(
                null,
                "results only from their sender",
                "from any address",
                "Zabbix accepts the results from any address, so anybody can close a problem",
                "Run Install-DrMonitoring. If you have set {$ZABBIXDR.SENDERS} on the host, delete it first.");
        }
    }

    protected override async Task<Facts> ReadAsync(
        CheckContext context, DeploymentState state, CancellationToken cancellation)
    {
        // Without {code}, the heartbeat is the same after a failed backup.
        var hasHeartbeat = state.Topology.Monitoring?.Heartbeat is { } place
            && context.Deployment.Secrets.Read(place, "the heartbeat URL", cancellation).Reveal()
                .Contains("{code}", StringComparison.Ordinal);
        if (state.Primary?.HaNodes.Value is null)
        {
            return new(hasHeartbeat, IsRead: false, null);
        }

        var query = EmbeddedText.Read("find-receiver.sql", typeof(FailuresReported))
            .Replace("@host", SqlText.Literal(MonitoringSection.HostOf(state.Topology)), StringComparison.Ordinal);
        var hosts = await OwnerQuery.ReadAsync<ReceivingHost>(
            context.Deployment.Nodes.Get(state.Primary.Name), state.Topology.Postgres!, query, cancellation)
            .ConfigureAwait(false);
        return new(hasHeartbeat, IsRead: true, hosts.FirstOrDefault());
    }

    /// <param name="HasHeartbeat">Whether the heartbeat gets the verdict.</param>
    /// <param name="IsRead">Whether Zabbix's database was read.</param>
    /// <param name="Host">The host of Install-DrMonitoring; null if it is missing or disabled.</param>
    internal sealed record Facts(bool HasHeartbeat, bool IsRead, ReceivingHost? Host);

    /// <summary>A row of find-receiver.sql.</summary>
    internal sealed record ReceivingHost(bool HasAction, string? Senders);
}
