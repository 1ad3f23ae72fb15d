namespace ZabbixDR.Engine.Checks;

/// <summary>Marks the findings that the topology accepts. The status stays what the check has found.</summary>
internal static class Acceptances
{
    /// <summary>The result with its acceptance. If an acceptance does not count, the finding says why.</summary>
    public static DrCheck Apply(DrCheck check, ReadinessSettings? settings, DateTimeOffset now)
    {
        var accepted = settings?.Accepted.FirstOrDefault(
            one => one.Id == check.Id && (one.Nodes.Count == 0 || one.Nodes.Contains(check.Node ?? "")));
        if (accepted is null || check.Status is CheckStatus.Pass or CheckStatus.Skipped)
        {
            return check;
        }

        // Who accepts a warning has not accepted that the same check fails, or that nobody knows.
        if (check.Status != accepted.Status && (check.Status, accepted.Status) != (CheckStatus.Warn, CheckStatus.Fail))
        {
            return check with { Finding = $"{check.Finding} (the topology accepts only {accepted.Status})" };
        }

        var marked = check with { AcceptedReason = SafeText.Of(accepted.Reason), AcceptedUntil = accepted.Until };
        var day = ReadinessSection.DayOf(accepted.Until);
        return now - accepted.Until < TimeSpan.FromSeconds(1)
            ? marked with { IsAccepted = true }
            : marked with { Finding = $"{check.Finding} (its acceptance expired on {day}: {marked.AcceptedReason})" };
    }
}
