using ZabbixDR.Engine.Recovery.Steps.Postgres;

namespace ZabbixDR.Engine.Recovery.Steps.Examination;

/// <summary>Decides which of the actions that were pending at the target Zabbix may still carry out.</summary>
internal static class PendingActions
{
    // The housekeeper deletes a resolved problem from its table after a day.
    private const int ResolvedKept = 24 * 60 * 60;

    private const int RemoteCommand = 2;

    public static Holdbacks HoldActions(this Holdbacks held, ZabbixSurvey then, ZabbixSurvey? now, CutoverNotes chosen)
    {
        return (chosen, now) switch
        {
            ({ HoldAlerts: true }, _) => held with { AllAlerts = true },
            ({ GoesBack: false } or { ResendAlerts: true }, _) => held,
            (_, { Running: not null, OpenProblems: not null }) => Compare(held, then, now, chosen.Mistake),
            _ => HoldCommands(held, then),
        };
    }

    private static Holdbacks Compare(Holdbacks held, ZabbixSurvey then, ZabbixSurvey now, uint? mistake)
    {
        var running = now.Running!.ToDictionary(one => one.Identity());
        var (open, resolved) = (now.OpenProblems!.ToHashSet(), (now.ResolvedProblems ?? []).ToHashSet());
        var steps = (now.StepsDone ?? []).ToDictionary(one => (one.Action, one.Event), one => one.Step);
        var fates = (then.Running ?? []).Select(old => (Old: old, New: Continue(old))).ToList();
        held = held with
        {
            EndedEscalations = [.. fates.Where(one => one.New is null).Select(one => one.Old.Id)],
            AdvancedEscalations =
            [
                .. fates.Where(one => one.New is { } next && (next.Step, next.Status) != (one.Old.Step, one.Old.Status))
                    .Select(one => one.New!),
            ],
            HeldAlerts = [.. (then.UnsentAlerts ?? []).Except(now.UnsentAlerts ?? [])],
            ExpiredTasks = [.. (then.NewTasks ?? []).Except(now.NewTasks ?? []).Select(task => task.Id)],
        };
        var counted = ZabbixFindings.Count(
            (held.EndedEscalations.Count + held.AdvancedEscalations.Count, "escalation"),
            (held.HeldAlerts.Count, "alert"),
            (held.ExpiredTasks.Count, "task"));
        return counted is null ? held : held.With(
            [Findings.Of("alerts.done", $"not repeated, because Zabbix has done or ended them since: {counted}")]);

        // Zabbix also ends an escalation if its host is disabled or its trigger is deleted. That may be the mistake.
        Escalation? Continue(Escalation old)
        {
            if (running.TryGetValue(old.Identity(), out var same))
            {
                return same.IsResolved && !old.IsResolved ? null : same;
            }

            var wasDeleted = old.IsTouchedBy(mistake) && !resolved.Contains(old.Event) && then.Age < ResolvedKept;
            return old is { IsResolved: false, Update: 0 } && (open.Contains(old.Event) || wasDeleted)
                ? old with { Step = Math.Max(old.Step, steps.GetValueOrDefault((old.Action, old.Event))) }
                : null;
        }
    }

    // A message that is sent twice does little harm. A command may restart a host whose problem is long over.
    private static Holdbacks HoldCommands(Holdbacks held, ZabbixSurvey then)
    {
        held = held with
        {
            EndedEscalations = [.. (then.Running ?? []).Where(one => one.HasCommand).Select(one => one.Id)],
            ExpiredTasks =
            [
                .. (then.NewTasks ?? []).Where(one => one.Type == RemoteCommand || then.UpdatesRunCommands is true)
                    .Select(one => one.Id),
            ],
        };
        var commands = ZabbixFindings.Count(
            (held.EndedEscalations.Count, "escalation"), (held.ExpiredTasks.Count, "task"));
        var messages = ZabbixFindings.Count(
            (then.Running?.Count - held.EndedEscalations.Count, "escalation"), (then.Alerts, "unsent alert"));
        return held
            .With(
                commands is null ? [] : [Findings.Of("alerts.held", $"held back for a remote command: {commands}")],
                "Their problems stay open, and send no further message. Check them in Monitoring > Problems.")
            .With(messages is null
                ? []
                : [Findings.Of("alerts", $"may be sent a second time, unless held back (-HoldAlerts): {messages}")]);
    }
}

/// <summary>A row of Zabbix's table escalations.</summary>
/// <param name="Id">Its id. Zabbix uses it again after a restart.</param>
/// <param name="Action">The id of its action.</param>
/// <param name="Event">The id of its event.</param>
/// <param name="Step">The last step that has run.</param>
internal sealed record Escalation(long Id, long Action, long Event, int Step) : SurveyedRow
{
    /// <summary>The id of the problem's or service's update that it reports; 0 for none.</summary>
    public long Update { get; init; }

    /// <summary>The time of its next step.</summary>
    public long Next { get; init; }

    public int Status { get; init; }

    public bool IsResolved { get; init; }

    /// <summary>Whether one of its remaining operations is a remote command.</summary>
    public bool HasCommand { get; init; }

    public (long, long, long, long) Identity() => (Id, Action, Event, Update);
}

/// <summary>The last step of an action that has made an alert for an open problem.</summary>
internal sealed record DoneStep(long Action, long Event, int Step);

/// <summary>A remote command for a proxy, or a problem's update, that Zabbix has not begun yet.</summary>
internal sealed record PendingTask(long Id, int Type);
