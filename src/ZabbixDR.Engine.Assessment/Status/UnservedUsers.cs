using ZabbixDR.Engine.Checks;
using ZabbixDR.Engine.Checks.Readiness.Zabbix;

namespace ZabbixDR.Engine.Status;

/// <summary>All services run, but users see no frontend or get no alerts. The rules are those of readiness.</summary>
internal static class UnservedUsers
{
    public static ScenarioDraft? Evaluate(Situation now)
    {
        var open = Findings(now.State).Where(one => one.Status != CheckStatus.Skipped && !one.IsAccepted).ToList();
        if (open is not [var first, ..])
        {
            return null;
        }

        var (title, alone) = first switch
        {
            { Id: AlertsDelivered.CheckId } => (first.Actual!, "Zabbix does not send the failed alerts again"),
            { Status: CheckStatus.Error } => ($"The frontend on {first.Node} answers late", IfYouWait.Unknown),
            _ => ($"The frontend on {first.Node} does not work", IfYouWait.NoRecovery),
        };
        return now.Scenario(title, alone, now.LossNow()) with
        {
            Cause = string.Join("; ", open.Select(one => one.Finding)),
            Decision = first.Remediation,
            Next = NextCommand.Readiness(first.Id),
        };
    }

    /// <summary>A sentence for each finding that is accepted or not certain. "Everything runs" excludes it.</summary>
    public static string Note(DeploymentState state) => string.Concat(Findings(state).Select(
        one => one.IsAccepted ? $"The topology accepts that {one.Finding}. " : $"On {one.Node}, {one.Finding}. "));

    private static IEnumerable<DrCheck> Findings(DeploymentState state)
    {
        var frontends = state.Nodes.Where(node => node.Frontend.Value is not null)
            .SelectMany(node => FrontendServed.Of(node.Node, node.Frontend.Value!, node.Companions.Value))
            .Select(one => one with { Id = FrontendServed.CheckId });
        var alerts = AlertsDelivered.Of(state.Readings.Alerts.Value ?? new([], null, null), state.PrimaryTime)
            .Select(one => one with { Id = AlertsDelivered.CheckId });
        return frontends.Concat(alerts).Where(one => one.Status != CheckStatus.Pass)
            .Select(one => Acceptances.Apply(one, state.Topology.Readiness, state.At));
    }
}
