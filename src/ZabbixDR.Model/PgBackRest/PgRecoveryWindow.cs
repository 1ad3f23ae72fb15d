using System.Text.Json.Serialization;

namespace ZabbixDR;

/// <summary>
/// A time range without a gap: the database can be restored to any time in it. It consists of backup sets and the WAL
/// that follows them, along one path through the timelines. Times are in UTC.
/// </summary>
[TypeData(nameof(From), nameof(UpperEdge), nameof(Timeline), nameof(Branch), nameof(Sets), SerializationDepth = 3)]
public sealed record PgRecoveryWindow
{
    /// <summary>The stanza.</summary>
    public required string Stanza { get; init; }

    /// <summary>The number of the repository.</summary>
    public required int Repository { get; init; }

    /// <summary>The timelines that a recovery in this range follows, in order.</summary>
    public required IReadOnlyList<int> Timelines { get => field.Listed(); init; }

    /// <summary>The timeline to give to a recovery: the last of <see cref="Timelines"/>.</summary>
    public int Timeline => Timelines[^1];

    /// <summary>
    /// How <see cref="Timeline"/> relates to the database. Without -TargetTimeline, a recovery follows only the current
    /// one.
    /// </summary>
    public required PgTimelineBranch Branch { get; init; }

    /// <summary>True if the database is on this timeline, and no WAL is missing up to now.</summary>
    public required bool IsCurrent { get; init; }

    /// <summary>
    /// The start of the range: the first time at which the first backup set was certainly complete. pgBackRest records
    /// the end of a backup in whole seconds, rounded down, so this is the next second.
    /// </summary>
    public required DateTimeOffset From { get; init; }

    /// <summary>The LSN at the end of the first backup set.</summary>
    public required PgLsn FromLsn { get; init; }

    /// <summary>
    /// The end of the range. A target time must be earlier, because PostgreSQL stops only at a commit or abort after
    /// its target.
    /// </summary>
    public required DateTimeOffset UpperEdge { get; init; }

    /// <summary>
    /// Exact if <see cref="UpperEdge"/> is the last commit. Bound if it is only known that no commit is later.
    /// </summary>
    public required PgWindowEdge UpperEdgeIs { get; init; }

    /// <summary>Why the end is not exact; null if it is.</summary>
    public string? WhyBound { get; init; }

    /// <summary>
    /// The LSN of the commit at <see cref="UpperEdge"/>; null if the end is not exact. A target position must not be
    /// later.
    /// </summary>
    public PgLsn? UpperEdgeLsn { get; init; }

    /// <summary>The LSN up to which the archive has no gap.</summary>
    public required PgLsn ToLsn { get; init; }

    /// <summary>The last WAL segment in the range.</summary>
    public required string LastSegment { get; init; }

    /// <summary>
    /// The first missing WAL segment. The range ends there, although the archive has later segments, or the primary
    /// reports that it archived this one. Null if the range ends with the archive.
    /// </summary>
    public string? Hole { get; init; }

    /// <summary>
    /// Why <see cref="Hole"/> does not continue the WAL before it, for example after pg_resetwal. Null if that segment
    /// is missing, or if there is no hole.
    /// </summary>
    public string? Break { get; init; }

    /// <summary>
    /// True if the range has only sets that were kept beyond the retention. The WAL after it has expired as intended,
    /// so <see cref="Hole"/> is not a fault.
    /// </summary>
    [JsonIgnore]
    public bool IsPastRetention { get; init; }

    /// <summary>The backup sets in the range, oldest first, without the damaged ones.</summary>
    public required IReadOnlyList<string> Sets { get => field.Listed(); init; }

    /// <summary>The backup sets that retention removes next; empty if none of them is in this range.</summary>
    public required IReadOnlyList<string> NextToExpire { get => field.Listed(); init; }

    /// <summary>When they are removed; null if this is not known, or if nothing is removed.</summary>
    public string? ExpiresWhen { get; init; }

    /// <summary>
    /// The start of the range after that; null if nothing is removed, or if nothing is left of the range.
    /// </summary>
    public DateTimeOffset? FromAfterExpiry { get; init; }

    /// <summary>The node whose pgBackRest reported this.</summary>
    public required string Source { get; init; }
}
