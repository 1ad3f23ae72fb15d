using ZabbixDR.Engine.Cluster;
using ZabbixDR.Engine.Observation.Drift;
using ZabbixDR.Engine.PgBackRest.Info;
using ZabbixDR.Engine.PgBackRest.Wal;

namespace ZabbixDR.Engine.Recovery.Targets;

/// <summary>
/// Chooses the backup set and the timeline of a recovery. If the search names no timeline, only the cluster's current
/// timeline is followed. A damaged backup set is in no window unless the search names it.
/// </summary>
/// <param name="windows">The recovery windows.</param>
/// <param name="search">The search.</param>
/// <param name="archiving">
/// The primary, if it archives its remaining WAL before the recovery starts; null if only the WAL that is already
/// archived counts.
/// </param>
internal sealed class ChooseRecoveryPath(RecoveryWindows windows, RecoverySearch search, PrimaryNode? archiving)
{
    private const string OtherTimeline = "To recover to another timeline anyway, specify it with -TargetTimeline.";
    private const string ByPosition = "-TargetXid and -TargetLsn do not depend on a clock.";
    private const string BeforeUpgrade =
        "they belong to another database, for example from before a major upgrade of PostgreSQL";
    private readonly IReadOnlyList<PgRecoveryWindow> _followed = Follow(windows, search);

    /// <summary>The windows that may be used, the best first.</summary>
    public IReadOnlyList<PgRecoveryWindow> Followed => _followed;

    /// <summary>The windows of other timelines.</summary>
    public IEnumerable<PgRecoveryWindow> Others => windows.Windows.Where(
        window => !IsOfEarlierDatabase(window) && _followed.All(followed => followed.Timeline != window.Timeline));

    private string BackUpFirst => windows.Read.Cluster.Primary is null
        ? ""
        : "Take a full backup first, so that a recovery can start from it: Invoke-PgBackRestBackup Full. ";

    private string RemedyAfterUpgrade(PgBackRestBackup? meant) =>
        "Invoke-PgRestoreDrill and Restore-PgTable restore such a set to its end, with -Immediate -BackupSet LABEL."
        + (windows.Windows.All(IsOfEarlierDatabase)
            ? " After an upgrade, run Initialize-PgBackRestStanza -Upgrade, and take a full backup."
            : "")
        + (meant is null ? "" : $" {WayBack.To(meant, windows.HasFailovers)}");

    /// <summary>
    /// Chooses the path to any target except a transaction or a restore point, which only the WAL can locate.
    /// </summary>
    public RecoveryVerdict Choose() => OrKeptEnd(_followed.Count == 0 ? NoWindow() : search.Target.Kind switch
    {
        RecoveryTargetKind.Time or RecoveryTargetKind.Lsn => Within(),
        RecoveryTargetKind.Immediate => Immediate(),
        _ => Latest(),
    });

    /// <summary>The verdict for a transaction ID that the primary has not assigned yet.</summary>
    /// <param name="next">The next transaction ID of the primary.</param>
    public static RecoveryVerdict NotAssigned(uint next) => RecoveryVerdict.Refused(
        $"the primary has not assigned this transaction ID yet; the next one is {next}",
        "Check the number: Find-PgRecoveryTarget lists transactions and what they changed. "
            + "For a transaction on a timeline that the cluster has left, add -TargetTimeline.");

    /// <summary>The verdict for a transaction or a restore point that the WAL does not contain.</summary>
    public RecoveryVerdict NotInWal() => OrKeptEnd(Refused(
        $"it is not in the archived WAL that follows the backup sets, since {Text(_followed.Min(one => one.From))}"
            + (windows.Windows.Any(IsOfEarlierDatabase) ? $"; older sets were not searched: {BeforeUpgrade}" : ""),
        "If it was committed in the last few minutes, the primary may not have archived it yet: wait, or run "
            + "Find-PgRecoveryTarget -After 5m -ArchiveWal. Get-PgRecoveryWindow shows what the archive has."));

    /// <summary>
    /// The newest backup set of the best window, for a target that may be in WAL which the primary has not archived
    /// yet.
    /// </summary>
    public RecoveryVerdict SearchAgain()
    {
        const string Why = "the search is repeated after the primary has archived its remaining WAL";
        return _followed[0].Hole is null && new KeptSetEnds(windows).Of(_followed[0]) is null
            ? Reached(_followed[0], Why, needsMoreWal: true)
            : NotInWal();
    }

    // The usual advice at a gap is to repair it or to accept it. This gap is intended, and -Immediate avoids it.
    private RecoveryVerdict OrKeptEnd(RecoveryVerdict verdict)
    {
        // Another timeline, or a repository that could not be read, may reach the target.
        var mayBeElsewhere = search.Set is null
            && (windows.Failures.Count > 0 || (verdict.IsAmbiguous && search.Target.AsTime is not null));
        if (verdict.Path is { Gap: null } || mayBeElsewhere || search.Target.Kind == RecoveryTargetKind.Immediate
            || new KeptSetEnds(windows).MeantBy(search) is not { } set)
        {
            return verdict;
        }

        return Refused(
            $"{set.Label} was kept beyond the retention, and the WAL after it has expired: it restores only to its own "
                + $"end, {Text(set.StoppedAt)}",
            $"To recover to that end, replace the target with: -Immediate -BackupSet {set.Label} -Repository "
                + $"{set.Repository}. Get-PgRecoveryWindow shows what the other sets reach.",
            new OtherPath.EndOfSet(set));
    }

    private static IReadOnlyList<PgRecoveryWindow> Follow(RecoveryWindows windows, RecoverySearch search)
    {
        var followed = windows.Windows.Where(window => IsFollowed(windows, window, search))
            .Where(window => search.Repository is null || search.Repository == window.Repository)
            .Where(window => search.Target.Kind != RecoveryTargetKind.Latest
                || new KeptSetEnds(windows).Of(window) is null);
        if (search.Set is { } label)
        {
            followed = followed.Where(window => window.Sets.Contains(label))
                .Select(window => From(window, windows.SetsOf(window).First(set => set.Label == label)));
        }

        // An earlier database has timelines with the same numbers, and only its own major version can recover it. So
        // it is followed only if nothing else can be meant, and the topology has that version.
        var byDatabase = followed.ToLookup(IsOfEarlierDatabase);
        var takesAnyVersion = search is { IsForCopy: true, Set: not null };
        followed = byDatabase.Contains(false) ? byDatabase[false] : byDatabase[true].Where(window => takesAnyVersion
            || windows.SetsOf(window).All(set => set.DatabaseVersion == $"{windows.PostgresVersion}"));
        return
        [
            .. followed.OrderByDescending(window => window.IsCurrent)
                .ThenByDescending(window => window.ToLsn)
                .ThenBy(window => window.Repository),
        ];
    }

    private static bool IsFollowed(RecoveryWindows windows, PgRecoveryWindow window, RecoverySearch search)
    {
        if (search.Timeline is { } timeline)
        {
            return window.Timeline == timeline;
        }

        // The end of a backup set is the same state on every timeline. So a set of a timeline that the cluster has left
        // needs only its label. That of a kept set may look foreign, because the history files have expired.
        var isEndOfSet = search is { Set: not null, Target.Kind: RecoveryTargetKind.Immediate };
        var isOwn = window.Branch is PgTimelineBranch.Left or PgTimelineBranch.EarlierDatabase
            || windows.SetsOf(window).Any(set => set.Label == search.Set && (set.IsKept || set.IsPastRetention));
        return window.Branch == PgTimelineBranch.Current || (isOwn && isEndOfSet);
    }

    private static bool IsOfEarlierDatabase(PgRecoveryWindow window) =>
        window.Branch == PgTimelineBranch.EarlierDatabase;

    private static PgRecoveryWindow From(PgRecoveryWindow window, PgBackRestBackup set) =>
        window with { Sets = [set.Label], From = RecoverySpan.SurelyStopped(set), FromLsn = StopOf(set) };

    private RecoveryVerdict NoWindow()
    {
        var others = windows.Windows.Where(window => search.Set is null || window.Sets.Contains(search.Set)).ToList();
        var meant = others.FindAll(window => window.Timelines.Contains(search.Timeline ?? window.Timeline)
            && window.Repository == (search.Repository ?? window.Repository));
        if (meant.Count > 0 && meant.TrueForAll(IsOfEarlierDatabase))
        {
            var named = meant.SelectMany(SetsOf).FirstOrDefault(set => set.Label == search.Set);
            var version = named is null ? "" : $"; {named.Label} is from PostgreSQL {named.DatabaseVersion}";
            return Refused($"no backup set matches the cluster: {BeforeUpgrade}{version}", RemedyAfterUpgrade(named));
        }

        others.RemoveAll(IsOfEarlierDatabase);
        if (search.Timeline is { } timeline)
        {
            var child = windows.Windows.FirstOrDefault(window => !IsOfEarlierDatabase(window)
                && window.Timeline != timeline && window.Timelines.Contains(timeline));
            return child is null ? NoSet() : Refused(
                $"a failover has left timeline {timeline}, and no later WAL of that timeline is archived; "
                + $"its state until the failover is reachable along timeline {child.Timeline}");
        }

        if (others.Count == 0)
        {
            return NoSet();
        }

        if (others.Exists(window => window.Branch == PgTimelineBranch.Unknown))
        {
            return Ambiguous(
                $"the cluster's current timeline is unknown ({windows.WhyUnknown}), and several are possible: "
                    + Names(others),
                "Specify the right one with -TargetTimeline. "
                    + $"It is probably timeline {Likeliest(others).Number}: {Likeliest(others).Why}.",
                Likeliest(others));
        }

        if (windows.Read.Cluster.Primary?.Timeline is { } own && windows.Spans.LastOrDefault(
            span => !IsOfEarlierDatabase(span.Window) && span.Window.Timeline < own
                && !span.Archive.Histories.Contains(own)) is { } earlier)
        {
            return HistoryMissing(own, earlier.Window, others);
        }

        var subject = search.Set is null ? "no backup set can" : $"{search.Set} cannot";
        var current = windows.Read.Cluster.Primary is { } primary ? $" ({primary.Timeline})" : "";
        return Ambiguous(
            $"{subject} be recovered along the cluster's current timeline{current}; there is {Names(others)}",
            OtherTimeline,
            Likeliest(others));
    }

    private OtherPath.Timeline Likeliest(List<PgRecoveryWindow> candidates) =>
        OtherPath.Timeline.Likeliest(
            [.. windows.Spans.Where(span => candidates.Contains(span.Window))], windows.HasFailovers);

    private RecoveryVerdict HistoryMissing(int timeline, PgRecoveryWindow earlier, List<PgRecoveryWindow> others) =>
        Ambiguous(
            $"{timeline:X8}.history is missing in repository {earlier.Repository}, so no older backup set can be "
                + $"recovered along the cluster's current timeline ({timeline}); there is {Names(others)}",
            "Take a full backup, or archive the file from the primary, as PostgreSQL's user: pgbackrest "
                + $"--stanza={earlier.Stanza} archive-push DATA/pg_wal/{timeline:X8}.history. {OtherTimeline}",
            Likeliest(others));

    private RecoveryVerdict NoSet() => (windows.Failures, search.Set) switch
    {
        ([{ Kind: not DrErrorKind.NotFound }, ..], _) =>
            Refused("a repository could not be read, so it is not known whether it has a backup"),
        (_, null) => Refused("there is no backup set with all the WAL that it needs"),
        _ => Refused($"the backup set {search.Set} does not exist, or WAL that it needs is missing"),
    };

    private static string Names(IEnumerable<PgRecoveryWindow> windows) =>
        string.Join(", ", windows.GroupBy(window => window.Timeline).OrderBy(timeline => timeline.Key).Select(Name));

    private static string Name(IGrouping<int, PgRecoveryWindow> timeline)
    {
        var isStray = timeline.Any(window => window.Branch == PgTimelineBranch.Stray);
        return $"timeline {timeline.Key} up to {Text(timeline.Max(window => window.UpperEdge))}"
            + (isStray ? ", which is not in the cluster's history" : "");
    }

    private RecoveryVerdict Within()
    {
        // Only a commit from a wrong clock lets a window reach a time that has not come yet.
        if (ClockSkew.IsInFuture(search.Target.AsTime, Clock.Now) && _followed.Any(Covers))
        {
            return Refused($"it is in the future. {WrongClock(_followed.First(Covers))}", ByPosition);
        }

        if (Within(_followed) is { } archived)
        {
            return RecoveryVerdict.Reached(archived);
        }

        if (archiving is not null && Within([.. _followed.Select(Extend)]) is { } path)
        {
            var why = $"{path.Set.Label} had stopped by then, and the primary has yet to archive its newest WAL";
            return RecoveryVerdict.Reached(path with { Why = why, NeedsMoreWal = true });
        }

        if (windows.Windows.Where(IsOfEarlierDatabase).LastOrDefault(MayCover) is { } earlier)
        {
            var last = SetsOf(earlier).LastOrDefault(HadStopped);
            return Refused($"{WhyNot()}; older backup sets reach it, but {BeforeUpgrade}", RemedyAfterUpgrade(last));
        }

        var elsewhere = search.Timeline is null ? Others.Where(Covers).ToList() : [];
        var before = _followed.Where(window => window.UpperEdge <= search.Target.AsTime
            || window.UpperEdgeLsn < search.Target.AsLsn).MaxBy(window => window.ToLsn);
        if (elsewhere.Count == 0 && before?.Hole is not null && search.StopsAtGap)
        {
            return OnlyEndOfSet(before) ?? BeforeGap(before);
        }

        var remedy = before switch
        {
            { Hole: not null } => search.GapRemedy,
            not null when search.NewHost is not null => "Omit -TargetTime: everything in the archive is earlier.",
            _ => null,
        };
        return elsewhere.Count == 0
            ? Refused(WhyNot(), remedy)
            : Ambiguous($"{WhyNot()}; another timeline reaches it: {Names(elsewhere)}", OtherTimeline);
    }

    // Extends the primary's own window to its current time and position, which are beyond the archived WAL.
    private PgRecoveryWindow Extend(PgRecoveryWindow window)
    {
        var (now, exact) = (Clock.Now, PgWindowEdge.Exact);
        return window.IsCurrent && window.Timeline == archiving!.Timeline && new KeptSetEnds(windows).Of(window) is null
            ? window with { UpperEdge = now, UpperEdgeIs = exact, UpperEdgeLsn = archiving.Lsn }
            : window;
    }

    /// <summary>Whether a window is certain to reach the target time or position.</summary>
    public bool Covers(PgRecoveryWindow window)
    {
        if (search.Target.AsTime is { } time)
        {
            return window.From <= time && time < window.UpperEdge
                && (window.UpperEdgeIs == PgWindowEdge.Exact || search.NewHost is not null);
        }

        return search.Target.AsLsn is { } lsn && window.FromLsn <= lsn && lsn <= window.UpperEdgeLsn;
    }

    // The last commit of an earlier database is not known, only the end of its archive.
    private bool MayCover(PgRecoveryWindow window) => search.Target.AsTime is { } time
        ? window.From <= time && time <= window.UpperEdge
        : window.FromLsn <= search.Target.AsLsn && search.Target.AsLsn < window.ToLsn;

    private RecoveryPath? Within(IReadOnlyList<PgRecoveryWindow> candidates)
    {
        if (candidates.FirstOrDefault(Covers) is not { } window)
        {
            return null;
        }

        var set = SetsOf(window).Last(HadStopped);
        var wal = search.Target.AsTime is null
            ? $"the archived WAL has a record at {window.UpperEdgeLsn}, which is not earlier"
            : $"the WAL has a commit at {Text(window.UpperEdge)}, which is later";
        var why = search.Target.AsTime is not null && ClockSkew.IsInFuture(window.UpperEdge, Clock.Now)
            ? $"{set.Label} had stopped by then. {WrongClock(window)}. If the target is later than the clock's jump, "
                + $"the recovery stops too early, at that jump. {ByPosition.TrimEnd('.')}"
            : $"{set.Label} had stopped by then, and {wal}";
        return new RecoveryPath(set, window.Timeline, why, NeedsMoreWal: false);
    }

    private static string WrongClock(PgRecoveryWindow window) =>
        $"The primary's clock is or was ahead: the last archived commit is dated {Text(window.UpperEdge)}";

    private bool HadStopped(PgBackRestBackup set) => search.Target.AsTime is { } time
        ? RecoverySpan.SurelyStopped(set) <= time
        : StopOf(set) <= search.Target.AsLsn;

    private RecoveryVerdict Immediate()
    {
        var set = _followed.SelectMany(SetsOf).MaxBy(StopOf)!;
        var why = search.Set is null
            ? $"{set.Label} is the newest intact backup set"
            : $"{set.Label} exists, with the WAL that it needs";
        return RecoveryVerdict.Reached(new RecoveryPath(set, set.Timeline!.Value, why, NeedsMoreWal: false));
    }

    private RecoveryVerdict Latest()
    {
        // In each repository only the window that reaches furthest counts: a window that ends at a hole is not the
        // latest state. Without a primary, a repository without a hole may just be days behind.
        var window = _followed.GroupBy(window => window.Repository)
            .Select(repository => repository.MaxBy(window => window.ToLsn)!)
            .OrderBy(window => window.Hole is not null && windows.Read.Cluster.Primary is not null)
            .ThenByDescending(window => window.ToLsn)
            .ThenBy(window => window.Hole is not null)
            .ThenBy(window => window.Repository)
            .First();
        var newest = $"{SetsOf(window).Last().Label} is the newest usable backup set";
        if (window.Hole is null)
        {
            return Reached(window, $"{newest}, and no WAL after it is missing", archiving is not null);
        }

        return OnlyEndOfSet(window) ?? (search.StopsAtGap ? BeforeGap(window) : EndsAtHole(window));
    }

    // The set ends in the missing segment. A recovery up to the gap would replay the parent timeline's copy past the
    // fork. Its WAL would then contradict its history, and pg_rewind would damage the standbys.
    private RecoveryVerdict? OnlyEndOfSet(PgRecoveryWindow window)
    {
        var set = SetsOf(window).Last();
        return window.Hole != window.LastSegment ? null : Refused(
            $"{windows.Read.DescribeGap(window.Hole)} in repository {window.Repository}: {set.Label} restores only to "
                + $"its own end, {Text(set.StoppedAt)}",
            $"{BackUpFirst}To recover to the end of that set and lose the rest, replace the target with: "
                + $"-Immediate -BackupSet {set.Label}.",
            new OtherPath.EndOfSet(set));
    }

    // With a target, the recovery can run beside the service. A rebuild has no service.
    private RecoveryVerdict BeforeGap(PgRecoveryWindow window)
    {
        var set = SetsOf(window).Last();
        var why = $"{set.Label} is the newest usable backup set, and its WAL ends before {window.Hole}";
        return RecoveryVerdict.Reached(new RecoveryPath(set, window.Timeline, why, NeedsMoreWal: false)
        {
            Gap = window,
            LastCommit = search.NewHost is null ? window.UpperEdgeLsn : null,
        });
    }

    private RecoveryVerdict EndsAtHole(PgRecoveryWindow window)
    {
        var sinceThen = windows.Read.Cluster.Primary is null || windows.Read.BreakAt(window.Hole) is not null
            ? ""
            : $" ({Ages.Text(Clock.Now - window.UpperEdge)} by now). The primary still has all of it";
        var accept = window.UpperEdgeLsn is { } last
            ? $"To recover to the state before the gap and lose the rest, use -TargetLsn {last}. "
            : "";
        return Refused(
            $"{windows.Read.DescribeGap(window.Hole!)} in repository {window.Repository}: "
                + "the recovery would end at this WAL gap and lose what was committed after "
                + $"{Text(window.UpperEdge)}{sinceThen}",
            search.GapRemedy ?? $"{BackUpFirst}{accept}Test-PgBackRestRepository shows details.",
            new OtherPath.UpToGap());
    }

    private RecoveryVerdict Reached(PgRecoveryWindow window, string why, bool needsMoreWal) =>
        RecoveryVerdict.Reached(new RecoveryPath(SetsOf(window).Last(), window.Timeline, why, needsMoreWal));

    private IEnumerable<PgBackRestBackup> SetsOf(PgRecoveryWindow window) => windows.SetsOf(window).OrderBy(StopOf);

    private static string Text(DateTimeOffset time) => TargetTime.Text(time);

    private static PgLsn StopOf(PgBackRestBackup set) => PgLsn.Parse(set.LsnStop!);

    private RecoveryVerdict Ambiguous(string reason, string remedy, OtherPath? instead = null) =>
        Refused(reason, remedy, instead) with { IsAmbiguous = true };

    // Also names the backup sets that were excluded because they are damaged.
    private RecoveryVerdict Refused(string reason, string? remedy = null, OtherPath? instead = null)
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

    private string WhyNot() => search.Target.AsTime is { } time ? WhyNot(time) : WhyNot(search.Target.AsLsn!.Value);

    private string WhyNot(PgLsn lsn)
    {
        if (_followed.All(window => lsn < window.FromLsn))
        {
            var first = _followed.Min(window => window.FromLsn);
            return $"no backup set had stopped by {lsn}: the first one stopped at {first}";
        }

        var archived = _followed.Select(window => $"timeline {window.Timeline} from {window.FromLsn} to "
            + (window.UpperEdgeLsn?.ToString() ?? "an unknown position"));
        return $"{lsn} is not known to be in the archive: {string.Join("; ", archived)}";
    }

    private string WhyNot(DateTimeOffset time)
    {
        if (_followed.FirstOrDefault(window => window.From <= time && time < window.UpperEdge) is { } unsure)
        {
            return $"it is unknown whether the archived WAL has a commit later than {Text(time)}: {unsure.WhyBound}";
        }

        if (_followed.All(window => time < window.From))
        {
            var first = Text(_followed.Min(window => window.From));
            return $"no backup set had stopped by {Text(time)}: the first one had certainly stopped at {first}";
        }

        var before = _followed.Where(window => window.UpperEdge <= time).MaxBy(window => window.UpperEdge);
        var after = _followed.Where(window => time < window.From).MinBy(window => window.From);
        var end = before is null ? "an unknown time" : Text(before.UpperEdge);
        var hole = before?.Hole is not { } segment ? ""
            : windows.Read.Unreadable is [] && before.Break is null ? $" ({segment} is missing)"
            : $", and {windows.Read.DescribeGap(segment)}";
        return after is null
            ? $"the last commit in the archived WAL is at {end}{hole}; PostgreSQL stops only at a commit that is "
                + "later than its target, so the recovery would end without reaching it"
            : $"it is in a WAL gap: the WAL ends with a commit at {end}{hole}, and the next backup set stopped at "
                + Text(after.From);
    }
}
