namespace ZabbixDR.Engine.Recovery.Targets.Paths;

/// <summary>Tells where a time or a position lies that none of the followed windows covers.</summary>
internal sealed class ExplainUncoveredTarget(RecoveryWindows windows, IReadOnlyList<PgRecoveryWindow> followed)
{
    public string WhyNot(RecoveryTarget target) =>
        target.AsTime is { } time ? WhyNot(time) : WhyNot(target.AsLsn!.Value);

    private string WhyNot(PgLsn lsn)
    {
        if (followed.All(window => lsn < window.FromLsn))
        {
            var first = followed.Min(window => window.FromLsn);
            return $"no backup set had stopped by {lsn}: the first one stopped at {first}";
        }

        var archived = followed.Select(window => $"timeline {window.Timeline} from {window.FromLsn} to "
            + (window.UpperEdgeLsn?.ToString() ?? "an unknown position"));
        return $"{lsn} is not known to be in the archive: {string.Join("; ", archived)}";
    }

    private string WhyNot(DateTimeOffset time)
    {
        if (followed.FirstOrDefault(window => window.From <= time && time < window.UpperEdge) is { } unsure)
        {
            return $"it is unknown whether the archived WAL has a commit later than {TargetTime.Text(time)}: "
                + unsure.WhyBound;
        }

        if (followed.All(window => time < window.From))
        {
            var first = TargetTime.Text(followed.Min(window => window.From));
            return $"no backup set had stopped by {TargetTime.Text(time)}: "
                + $"the first one had certainly stopped at {first}";
        }

        var before = followed.Where(window => window.UpperEdge <= time).MaxBy(window => window.UpperEdge);
        var after = followed.Where(window => time < window.From).MinBy(window => window.From);
        var end = before is null ? "an unknown time" : TargetTime.Text(before.UpperEdge);
        var hole = before?.Hole is not { } segment ? ""
            : windows.Read.Unreadable is [] && before.Break is null ? $" ({segment} is missing)"
            : $", and {windows.Read.DescribeGap(segment)}";
        return after is null
            ? $"the last commit in the archived WAL is at {end}{hole}; PostgreSQL stops only at a commit that is "
                + "later than its target, so the recovery would end without reaching it"
            : $"it is in a WAL gap: the WAL ends with a commit at {end}{hole}, and the next backup set stopped at "
                + TargetTime.Text(after.From);
    }
}
