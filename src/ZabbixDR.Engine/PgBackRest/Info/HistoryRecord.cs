using ZabbixDR.Engine.PgBackRest.Wal;

namespace ZabbixDR.Engine.PgBackRest.Info;

/// <summary>
/// The history that is in service, as a repository has recorded it. The archive cannot tell: a test restore archives a
/// higher timeline, and a replaced server goes on with a lower one. Each backup and each recovery annotates the newest
/// set, and the newest record counts. The scheduled jobs have the same rules in info-sets.awk and own-history.awk.
/// </summary>
/// <param name="Text">The timeline and its last forks, such as <c>version=1,timeline=2,1=0/5000000</c>.</param>
internal sealed partial record HistoryRecord(string Text)
{
    public const string Key = "zabbixdr-history";

    /// <summary>Every set has a copy, so the record must not grow with each failover.</summary>
    public const int MostForks = 20;

    /// <summary>Null for a damaged record, and for one of a later version. No server continues such a record.</summary>
    public TimelinePath? Path => Form().Match(Text) is { Success: true, Groups: var groups }
        ? TimelinePath.Parse(
            groups["forks"].Value.Replace(',', '\n').Replace('=', ' '),
            int.Parse(groups["timeline"].ValueSpan, CultureInfo.InvariantCulture))
        : null;

    public IReadOnlyList<(string Key, string Value)> Annotations => [(Key, Text)];

    public static HistoryRecord Of(TimelinePath path) => new(
        $"version=1,timeline={path.Timeline}"
        + string.Concat(path.Forks.TakeLast(MostForks).Select(fork => $",{fork.Parent}={fork.At}")));

    /// <summary>
    /// The record of a repository's newest database; null if it has none. The backup of a recovery names its timeline
    /// even without one, as after the runbook's procedure or a recovery by an earlier release.
    /// </summary>
    public static HistoryRecord? In(IEnumerable<PgBackRestBackup> sets, int repository) =>
        Candidates(sets, repository).Aggregate(default(HistoryRecord), (before, set) => set switch
        {
            _ when set.Annotations.TryGetValue(Key, out var text) => new(text),
            { Timeline: { } timeline } when set.Annotations.ContainsKey(BackupRequest.RunAnnotation)
                && timeline != before?.Path?.Timeline => Of(TimelinePath.Alone(timeline)),
            _ => before,
        });

    /// <summary>The set that takes a new record; null if the repository's newest database has none.</summary>
    public static PgBackRestBackup? HolderIn(IEnumerable<PgBackRestBackup> sets, int repository) =>
        Candidates(sets, repository).LastOrDefault();

    /// <summary>The record for a server's next backup; null if another server is in service.</summary>
    public static HistoryRecord? For(TimelinePath server, HistoryRecord? recorded) => (recorded, recorded?.Path) switch
    {
        (null, _) => Of(server),

        // Without its history file, as after pg_resetwal, only the number of the server's timeline is known.
        (_, { } path) when server.Fork is null && server.Timeline == path.Timeline => recorded,
        (_, { } path) when server.Fork is null && server.Timeline > path.Timeline => Of(server),
        (_, { } path) when server.Continues(path) => Of(server),
        _ => null,
    };

    /// <summary>The same sets, of which those outside the history in service are marked.</summary>
    /// <param name="sets">The sets of a stanza.</param>
    /// <param name="primary">The primary's history, which may be ahead of the records; null if it is unknown.</param>
    public static IReadOnlyList<PgBackRestBackup> Mark(IReadOnlyList<PgBackRestBackup> sets, TimelinePath? primary)
    {
        var paths = sets.Select(set => set.Repository).Distinct().ToDictionary(number => number, PathIn);
        return [.. sets.Select(set => IsOutside(set) is var isOutside && isOutside == set.IsOutsideHistory
            ? set
            : set with { IsOutsideHistory = isOutside })];

        TimelinePath? PathIn(int repository)
        {
            var recorded = In(sets, repository);
            return ((primary is null ? null : For(primary, recorded)) ?? recorded)?.Path;
        }

        // A record omits the oldest timelines, and says nothing about their sets.
        bool IsOutside(PgBackRestBackup set) => !set.IsOfEarlierDatabase && paths[set.Repository] is { } path
            && set.Timeline >= path.Timelines.First() && !path.Has(set);
    }

    public override string ToString() =>
        Path is { } path ? $"timeline {path.Timeline}" : $"the unreadable history '{SafeText.Of(Text)}'";

    private static IEnumerable<PgBackRestBackup> Candidates(IEnumerable<PgBackRestBackup> sets, int repository) =>
        sets.Where(set => set.Repository == repository && !set.IsOfEarlierDatabase)
            .OrderBy(set => set.Label, StringComparer.Ordinal);

    [GeneratedRegex(@"^version=1,timeline=(?<timeline>[1-9][0-9]{0,8})(?<forks>(,[1-9][0-9]*=[0-9A-F]+/[0-9A-F]+)*)\z")]
    private static partial Regex Form();
}
