using ZabbixDR.Engine.Zabbix;

namespace ZabbixDR.Engine.Status;

/// <summary>
/// A Zabbix server and its database have different versions. A newer server upgrades the schema at its start, and only
/// a recovery undoes that. So the start is a person's decision, and never the next command.
/// </summary>
internal static class ZabbixUpgrade
{
    /// <summary>
    /// During an upgrade, a server does not report, holds locks, and has no HANodeName. Other rules would take each of
    /// these for a fault, so this one comes first. But a server that fits the schema can end the outage.
    /// </summary>
    public static ScenarioDraft? Judge(Situation now)
    {
        var nodes = now.State.Nodes.Where(node => now.State.Primary is not null && ServiceOf(node) is not null)
            .OrderByDescending(node => FitOf(node)?.Program).ThenByDescending(node => StartOf(node) is not null)
            .ToList();
        if (nodes.Find(IsUpgrading) is { } upgrading)
        {
            var done = StartOf(upgrading) is { } start ? $"{start.Percent}% of the patches are done" : "see its log";
            var title = $"The Zabbix server on {upgrading} is upgrading the database: {done}";
            return now.Scenario(title, "Zabbix starts to monitor when the upgrade is complete", now.LossNow()) with
            {
                Decision = "Wait. Do not restart Zabbix or PostgreSQL.",
                Next = NextCommand.Scenario,
                Note = "One patch can take hours on a large table. pg_stat_activity shows whether it waits for a lock.",
            };
        }

        // A new host needs its configuration first.
        nodes.RemoveAll(node => now.Bare.Contains(node) && StartOf(node) is null && FitOf(node)?.IsHalfway is not true);
        return now.State.Zabbix.Active is not null || nodes.Exists(node => FitOf(node) is { Fits: true })
            ? null
            : nodes.Select(node => OfServer(now, node)).FirstOrDefault(found => found is not null);
    }

    /// <summary>Null if the node's server fits the schema, or if that is not known.</summary>
    public static ScenarioDraft? OfServer(Situation now, NodeReading node)
    {
        if (ServiceOf(node) is not { Fit.Value: { Fits: false } fit } service)
        {
            return null;
        }

        var title = fit.IsHalfway
            ? $"The upgrade of Zabbix's database has stopped halfway, at {fit.Schema}; {node} has {fit.Release}"
            : $"The Zabbix server on {node} has version {fit.Release}, but the database has {fit.Schema}";
        var isRetried = fit.IsHalfway && fit.Program > fit.Schema && !service.IsStopped && service.Restarts > 0;
        var alone = isRetried ? "systemd restarts Zabbix, which tries the upgrade again" : IfYouWait.NoRecovery;
        var warning = fit.Program > fit.Schema ? "Outside HA mode, a start or a reboot runs the upgrade. " : "";
        return now.Scenario(title, alone, now.LossNow()) with
        {
            Scenario = FailureScenario.ServerFailure,
            Since = now.State.Zabbix.Active is null ? now.LastWrite : null,
            Cause = Causes.Of(now.State, node.Name, NodeRole.ZabbixServer),
            Decision = fit.RemedyOn(node.Name, now.State.Readings.Zabbix.Count > 1),
            Next = NextCommand.Scenario,
            Note = $"{warning}After your decision, start it with: "
                + NextCommand.Systemctl(now.State, node.Name, service.Unit, "enable", "--now"),
        };
    }

    /// <summary>Other advice may start Zabbix too, such as Unblock-DrService or Resume-DrRun.</summary>
    public static ScenarioDraft WithWarning(Situation now, ScenarioDraft scenario)
    {
        var warnings = now.State.Nodes.Select(node => ServiceOf(node) switch
        {
            { Fit.Value: { Fits: false } fit } when fit.Program > fit.Schema && scenario.Next != NextCommand.Scenario =>
                $"Zabbix on {node} has version {fit.Release}, and the database has {fit.Schema}: outside HA mode, "
                + "its start upgrades the database. See zabbix-upgrade.md.",
            { Fit.Unknown: { } why } service when (scenario.Next as ProgramCall)?.StartedUnit == service.Unit =>
                $"If Zabbix on {node} is newer than the database, its start upgrades it. {why.Finding}.",
            _ => null,
        }).OfType<string>().ToList();
        return warnings is [] ? scenario : scenario with { Note = $"{warnings[0]} {scenario.Note}".TrimEnd() };
    }

    // Without the log, as with the profile Observe, only the schema shows an upgrade.
    private static bool IsUpgrading(NodeReading node) => ServiceOf(node) is { ActiveState: "active" } service
        && (StartOf(node) is { } start
            ? start.State == ZabbixStartState.Upgrading
            : service is { IsLooping: false, Error.Value: null, Fit.Value: { IsHalfway: true } fit }
                && fit.Program > fit.Schema);

    private static ServiceReading? ServiceOf(NodeReading node) => node.Service(NodeRole.ZabbixServer);

    private static SchemaFit? FitOf(NodeReading node) => ServiceOf(node)?.Fit.Value;

    private static ZabbixStartLog? StartOf(NodeReading node) =>
        (ServiceOf(node)!.Error.Value ?? ServiceOf(node)!.EarlierError)?.Start;
}
