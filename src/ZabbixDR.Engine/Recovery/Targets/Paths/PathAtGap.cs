namespace ZabbixDR.Engine.Recovery.Targets.Paths;

/// <summary>The verdicts for a window that ends at a WAL gap.</summary>
internal sealed class PathAtGap(RecoveryWindows windows, RecoverySearch search, FollowedWindows followed)
{
    private string BackUpFirst => windows.Read.Cluster.Primary is null
        ? ""
        : "Take a full backup first, so that a recovery can start from it: Invoke-PgBackRestBackup Full. ";

    // The set ends in the missing segment. A recovery up to the gap would replay the parent timeline's copy past the
    // fork. Its WAL would then contradict its history, and pg_rewind would damage the standbys.
    public RecoveryVerdict? OnlyEndOfSet(PgRecoveryWindow window)
    {
        var set = followed.SetsOf(window).Last();
        return window.Hole != window.LastSegment ? null : windows.Refused(
            $"{windows.Read.DescribeGap(window.Hole)} in repository {window.Repository}: {set.Label} restores only to "
                + $"its own end, {TargetTime.Text(set.StoppedAt)}",
            $"{BackUpFirst}To recover to the end of that set and lose the rest, replace the target with: "
                + $"-Immediate -BackupSet {set.Label}.",
            new OtherPath.EndOfSet(set));
    }

    // With a target, the recovery can run beside the service. A rebuild has no service.
    public RecoveryVerdict BeforeGap(PgRecoveryWindow window)
    {
        var set = followed.SetsOf(window).Last();
        var why = $"{set.Label} is the newest usable backup set, and its WAL ends before {window.Hole}";
        return RecoveryVerdict.Reached(new RecoveryPath(set, window.Timeline, why, NeedsMoreWal: false)
        {
            Gap = window,
            LastCommit = search.NewHost is null ? window.UpperEdgeLsn : null,
        });
    }

    public RecoveryVerdict EndsAtHole(PgRecoveryWindow window)
    {
        const string Accept = "To recover to the state before the gap and lose the rest";
        var age = window.UpperEdgeLsn is null ? "" : $" ({Ages.Text(Clock.Now - window.UpperEdge)} by now)";
        var sinceThen = windows.Read.Cluster.Primary is null || windows.Read.BreakAt(window.Hole) is not null
            ? ""
            : $"{age}. The primary still has all of it";
        var accept = window.UpperEdgeLsn switch
        {
            { } last => $"{Accept}, use -TargetLsn {last}. ",
            null when search.IsForCopy => "To restore the last backup before the gap, replace the target with: "
                + $"-Immediate -BackupSet {followed.SetsOf(window).Last().Label}. ",
            null => $"{Accept}, run Restore-PgPointInTime -Latest with -StopAtWalGap. ",
        };
        return windows.Refused(
            $"{windows.Read.DescribeGap(window.Hole!)} in repository {window.Repository}: "
                + $"the recovery would end at this WAL gap and lose {windows.LostAtGap(window)}{sinceThen}",
            search.GapRemedy ?? $"{BackUpFirst}{accept}Test-PgBackRestRepository shows details.",
            new OtherPath.UpToGap());
    }
}
