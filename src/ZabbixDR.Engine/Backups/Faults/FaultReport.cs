using ZabbixDR.Engine.PgBackRest.Repository;
using ZabbixDR.Engine.PgBackRest.Wal;

namespace ZabbixDR.Engine.Backups.Faults;

/// <summary>Makes the result for a fault of a repository, with the sets and the times that it loses.</summary>
internal sealed class FaultReport(string stanza, RepositoryContent content, bool hasPrimary)
{
    private const string TakeFullNow = "Take a full backup now: Invoke-PgBackRestBackup -Type Full. "
        + "Keep the older sets from expiring until it is complete.";
    private const string RecoverFirst = "No primary was found, so keep every backup set and the servers' data. "
        + "Get-PgRecoveryWindow shows the backups and WAL that are left, and Get-DrScenario the next step. "
        + "Take a full backup once a primary is running.";

    public IReadOnlyList<(WalArchive Archive, RecoverySpans Spans)> Archives { get; } =
        [.. content.Archives.Select(archive => (archive, new RecoverySpans(archive, content.Backups)))];

    public string TakeFull => hasPrimary ? TakeFullNow : RecoverFirst;

    public PgBackRestRepositoryCheck Check(string id, CheckStatus status, string finding) => new()
    {
        Stanza = stanza,
        Repository = content.Repository,
        Id = id,
        Status = status,
        Finding = finding,
        Node = content.Node,
    };

    // The loss by one damage: the spans without it, minus the spans with it.
    public PgBackRestRepositoryCheck Lost(
        string id, string file, PgBackRestFileState state, string finding, HypotheticalDamage damage)
    {
        var lost = content.Backups.Where(backup => damage.Sets.Contains(backup.Label)
            || Archives.Any(entry => Needs(entry.Archive, backup, damage.Segments))).ToList();
        var sets = lost.ConvertAll(backup => backup.Label);
        var isPast = lost.Count > 0 && lost.TrueForAll(backup => backup.IsPastRetention);
        var times = TimeRanges.Without(
            Ranges(damage with { Segments = new HashSet<WalSegment>(), Sets = new HashSet<string>() }),
            Ranges(damage with { Restored = new HashSet<WalSegment>() }));
        return Check(id, CheckStatus.Fail, finding) with
        {
            File = file,
            Files = 1,
            State = state,
            SetsLost = sets,
            TimeLost = times,
            Consequence = isPast
                ? $"Lost: {string.Join(", ", sets)}. That is past the retention, so no other set has its state."
                : Consequence(sets, times),
            Remediation = isPast || sets.Count + times.Count == 0 ? "Find out what damaged the storage." : TakeFull,
        };
    }

    public HashSet<string> WithDependants(string label)
    {
        var dependants = content.Backups.Where(backup => backup.Prior == label || backup.References.Contains(label));
        return [label, .. dependants.Select(backup => backup.Label)];
    }

    private static string Consequence(List<string> sets, IReadOnlyList<PgTimeRange> times)
    {
        var (labels, ranges) = (string.Join(", ", sets), string.Join(" and from ", times));
        return (sets.Count, times.Count) switch
        {
            (0, 0) => "No set and no point in time is lost.",
            (0, _) => $"No set is lost, but no point in time from {ranges} can be restored.",
            (_, 0) => $"Lost: {labels}. Every point in time can still be restored, from an older set.",
            _ => $"Lost: {labels}. No point in time from {ranges} can be restored.",
        };
    }

    private static bool Needs(WalArchive archive, PgBackRestBackup backup, IReadOnlySet<WalSegment> segments) =>
        segments.Count > 0
        && backup.DatabaseId == archive.DatabaseId
        && archive.NeededBy(backup) is (var first, var last)
        && segments.Any(segment => segment.Timeline == first.Timeline
            && segment.Number >= first.Number && segment.Number <= last.Number);

    private List<PgTimeRange> Ranges(HypotheticalDamage damage) =>
        [.. Archives.SelectMany(entry => entry.Spans.Find(damage).Select(span => Range(entry.Archive, span)))];

    private static PgTimeRange Range(WalArchive archive, RecoverySpan span)
    {
        var from = span.Backups.Min(RecoverySpan.SurelyStopped);
        var to = archive.Segments.TryGetValue(span.Last, out var last) ? last.Time : from;
        return new PgTimeRange(from, to > from ? to : from);
    }
}
