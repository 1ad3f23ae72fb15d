namespace ZabbixDR.Engine.Recovery.Targets.Paths;

/// <summary>Tells why a search can follow no window, and which timeline it may have meant.</summary>
internal sealed class ExplainNoWindow(RecoveryWindows windows, RecoverySearch search, FollowedWindows followed)
{
    public RecoveryVerdict Refuse()
    {
        var others = windows.Windows.Where(window => search.Set is null || window.Sets.Contains(search.Set)).ToList();
        var meant = others.FindAll(window => window.Timelines.Contains(search.Timeline ?? window.Timeline)
            && window.Repository == (search.Repository ?? window.Repository));
        if (meant.Count > 0 && meant.TrueForAll(FollowedWindows.IsOfEarlierDatabase))
        {
            var named = meant.SelectMany(followed.SetsOf).FirstOrDefault(set => set.Label == search.Set);
            var version = named is null ? "" : $"; {named.Label} is from PostgreSQL {named.DatabaseVersion}";
            return windows.Refused(
                $"no backup set matches the database: {PathRefusals.BeforeUpgrade}{version}",
                windows.RemedyAfterUpgrade(named));
        }

        others.RemoveAll(FollowedWindows.IsOfEarlierDatabase);
        if (search.Timeline is { } timeline)
        {
            var child = windows.Windows.FirstOrDefault(window => !FollowedWindows.IsOfEarlierDatabase(window)
                && window.Timeline != timeline && window.Timelines.Contains(timeline));
            return child is null ? NoSet() : windows.Refused(
                $"a failover has left timeline {timeline}, and no later WAL of that timeline is archived; "
                + $"its state until the failover is reachable along timeline {child.Timeline}");
        }

        if (others.Count == 0)
        {
            return NoSet();
        }

        if (windows.Later is { } later)
        {
            return later.IsReachable ? OtherInService(later, others) : Unreachable(later, others);
        }

        if (others.Exists(window => window.Branch == PgTimelineBranch.Unknown))
        {
            return windows.Ambiguous(
                $"the database's current timeline is unknown ({windows.WhyUnknown}), and several are possible: "
                    + PathRefusals.Names(others),
                "Specify the right one with -TargetTimeline. "
                    + $"It is probably timeline {Likeliest(others).Number}: {Likeliest(others).Why}.",
                Likeliest(others));
        }

        if (windows.Read.Cluster.Primary?.Timeline is { } own && windows.Spans.LastOrDefault(
            span => !FollowedWindows.IsOfEarlierDatabase(span.Window) && span.Window.Timeline < own
                && !span.Archive.Histories.Contains(own)) is { } earlier)
        {
            return HistoryMissing(own, earlier.Window, others);
        }

        var subject = search.Set is null ? "no backup set can" : $"{search.Set} cannot";
        var current = windows.Read.Cluster.Primary is { } primary ? $" ({primary.Timeline})" : "";
        return windows.Ambiguous(
            $"{subject} be recovered along the database's current timeline{current}; there is "
                + PathRefusals.Names(others),
            PathRefusals.OtherTimeline,
            Likeliest(others));
    }

    private RecoveryVerdict OtherInService(LaterTimeline later, List<PgRecoveryWindow> others) => windows.Ambiguous(
        $"the repository has timeline {later.Number} in service, but the server's data is on timeline {later.Instead}; "
            + $"there is {PathRefusals.Names(others)}",
        $"Specify the one that you mean: -TargetTimeline {later.Number} or -TargetTimeline {later.Instead}.",
        new OtherPath.Timeline(later.Number, "the repository has recorded it as the one in service"));

    private RecoveryVerdict Unreachable(LaterTimeline later, List<PgRecoveryWindow> others) => windows.Ambiguous(
        $"the archive has the later timeline {later.Number}, and no backup set leads to it; there is only "
            + PathRefusals.Names(others),
        $"If the server of timeline {later.Number} or its disk still exists, use that. To lose {later.Loss}, add "
            + $"-TargetTimeline {later.Instead}.",
        new OtherPath.Timeline(later.Instead, $"no backup set leads to the later timeline {later.Number}"));

    private OtherPath.Timeline Likeliest(List<PgRecoveryWindow> candidates) =>
        OtherPath.Timeline.Likeliest(
            [.. windows.Spans.Where(span => candidates.Contains(span.Window))], windows.HasFailovers);

    private RecoveryVerdict HistoryMissing(int timeline, PgRecoveryWindow earlier, List<PgRecoveryWindow> others) =>
        windows.Ambiguous(
            $"{timeline:X8}.history is missing in repository {earlier.Repository}, so no older backup set can be "
                + $"recovered along the database's current timeline ({timeline}); there is "
                + PathRefusals.Names(others),
            "Take a full backup, or archive the file from the primary, as PostgreSQL's user: pgbackrest "
                + $"--stanza={earlier.Stanza} archive-push DATA/pg_wal/{timeline:X8}.history. "
                + PathRefusals.OtherTimeline,
            Likeliest(others));

    private RecoveryVerdict NoSet() => (windows.Failures, search.Set) switch
    {
        ([{ Kind: not DrErrorKind.NotFound }, ..], _) =>
            windows.Refused("a repository could not be read, so it is not known whether it has a backup"),
        (_, null) => windows.Refused("there is no backup set with all the WAL that it needs"),
        _ => windows.Refused($"the backup set {search.Set} does not exist, or WAL that it needs is missing"),
    };
}
