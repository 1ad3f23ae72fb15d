using ZabbixDR.Engine.Observation.Drift;
using ZabbixDR.Engine.PgBackRest.Info;

namespace ZabbixDR.Engine.Recovery.Targets.Paths;

/// <summary>What the refusals of all kinds of targets share.</summary>
internal static class PathRefusals
{
    public const string OtherTimeline = "To recover to another timeline anyway, specify it with -TargetTimeline.";
    public const string BeforeUpgrade =
        "they belong to another database, for example from before a major upgrade of PostgreSQL";

    // Also names the backup sets that were excluded because they are damaged.
    public static RecoveryVerdict Refused(
        this RecoveryWindows windows, string reason, string? remedy = null, OtherPath? instead = null)
    {
        var verdict = RecoveryVerdict.Refused(reason, remedy) with { Instead = instead };
        var damaged = windows.Backups.Where(set => set.IsDamaged)
            .Where(set => windows.Windows.All(window => !window.Sets.Contains(set.Label)))
            .Select(set => $"{set.Label}, which {SetDamage.Describe(set)}")
            .Distinct().ToList();
        return damaged.Count == 0 ? verdict : verdict with
        {
            Reason = $"{reason}; excluded: {string.Join("; ", damaged)}",
            Remedy = $"{verdict.Remedy} A damaged backup set is restored only if -BackupSet names it.",
        };
    }

    public static RecoveryVerdict Ambiguous(
        this RecoveryWindows windows, string reason, string remedy, OtherPath? instead = null) =>
        windows.Refused(reason, remedy, instead) with { IsAmbiguous = true };

    public static string RemedyAfterUpgrade(this RecoveryWindows windows, PgBackRestBackup? meant) =>
        "Invoke-PgRestoreDrill and Restore-PgTable restore such a set to its end, with -Immediate -BackupSet LABEL."
        + (windows.Windows.All(FollowedWindows.IsOfEarlierDatabase)
            ? " After an upgrade, run Initialize-PgBackRestStanza -Upgrade, and take a full backup."
            : "")
        + (meant is null ? "" : $" {DowngradeAdvice.To(meant, windows.ServerUnit, windows.PostgresVersion)}");

    public static string Names(IEnumerable<PgRecoveryWindow> windows) =>
        string.Join(", ", windows.GroupBy(window => window.Timeline).OrderBy(timeline => timeline.Key).Select(Name));

    private static string Name(IGrouping<int, PgRecoveryWindow> timeline)
    {
        var isStray = timeline.Any(window => window.Branch == PgTimelineBranch.Stray);
        return $"timeline {timeline.Key} up to {TargetTime.Text(timeline.Max(window => window.UpperEdge))}"
            + (isStray ? ", which is not in the database's history" : "");
    }
}
