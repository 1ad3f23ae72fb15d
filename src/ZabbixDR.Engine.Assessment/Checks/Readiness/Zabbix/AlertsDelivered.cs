using ZabbixDR.Engine.Configuration.Compare;

namespace ZabbixDR.Engine.Checks.Readiness.Zabbix;

/// <summary>No media type has only failures among its recent alerts.</summary>
internal sealed class AlertsDelivered : Check<AlertReading?>
{
    public const string CheckId = "zabbix.alerts";

    private const string Expected = "alerts are sent";
    private const int Day = 24 * 60 * 60;

    // After a recent success, fewer failures may only mean that one recipient has a wrong address.
    private const int EventsInRow = 3;

    public override string Id => CheckId;

    public override string Title => "Each media type has delivered its recent alerts";

    public override string Tries => "Reads the status of the newest alerts from Zabbix's database. Sends none.";

    public override StateParts Parts => StateParts.Zabbix;

    public override string? NotApplicable(DrTopology topology) =>
        new ZabbixServers().NotApplicable(topology) ?? Sections.OnlyObserves(topology);

    public override IEnumerable<DrCheck> Evaluate(DeploymentState state, AlertReading? facts, CheckThresholds limits) =>
        facts is null
            ? [Verdict.Skipped(null, "there is no primary with Zabbix's database: see zabbix.servers")]
            : Of(facts, state.PrimaryTime).DefaultIfEmpty(Verdict.Skipped(null, "no alert was sent in 24 hours"));

    /// <summary>One result for each media type that was used in the last 24 hours.</summary>
    public static IEnumerable<DrCheck> Of(AlertReading alerts, DateTimeOffset at)
    {
        var (now, rebuilt) = (at.ToUnixTimeSeconds(), alerts.RebuiltAt?.ToUnixTimeSeconds());
        foreach (var media in alerts.Media.Where(media => now - media.LastAt < Day))
        {
            var name = SafeText.Of(media.MediaType);
            var isSinceRebuild = media.Events > 0 && media.SentAt < rebuilt && rebuilt <= media.LastAt;
            if (now - media.SentAt < Day && media.Events < EventsInRow && !isSinceRebuild)
            {
                var age = Ages.Text(TimeSpan.FromSeconds(Math.Max(0, now - media.SentAt!.Value)));
                yield return Verdict.Pass(null, Expected, $"{name} sent an alert {age} ago");
                continue;
            }

            // A fault from before the rebuild says nothing about the recovery, and must not stop a gate.
            var isNew = isSinceRebuild && rebuilt <= media.FirstFailedAt;
            var result = Verdict.Fail(
                null,
                Expected,
                $"Alerts of the media type {name} fail",
                $"all recent alerts of {name} have failed ({media.Failed}"
                    + $"{(isNew ? $", since the rebuild of {alerts.Node}" : "")}): {SecretText.Quote(media.Error!)}",
                $"Correct the cause{(isNew ? ": the new host may lack a file or a package" : "")}. This finding ends "
                    + "when a later alert succeeds, when you disable the media type, or 24 hours after the last "
                    + "failure. The frontend's Test button does not count, because Zabbix does not record it.");
            yield return isNew ? result : result with { Status = CheckStatus.Warn };
        }
    }

    protected override async Task<AlertReading?> ReadAsync(
        CheckContext context, DeploymentState state, CancellationToken cancellation) =>
        state.Primary?.HaNodes.Value is null
            ? null
            : await AlertReading.ReadAsync(context.Deployment, state, cancellation).ConfigureAwait(false);
}
