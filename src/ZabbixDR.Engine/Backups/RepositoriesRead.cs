using ZabbixDR.Engine.Cluster;
using ZabbixDR.Engine.Observation.History;
using ZabbixDR.Engine.PgBackRest.Repository;
using ZabbixDR.Engine.PgBackRest.Wal;

namespace ZabbixDR.Engine.Backups;

/// <summary>The content of the repositories, and the state of the primary that archives into them.</summary>
/// <param name="Node">The node whose pgBackRest answered; null where none did.</param>
/// <param name="Repositories">The repositories that could be read.</param>
/// <param name="Failures">One for each unreadable repository, or for each node where none answered.</param>
/// <param name="Waiting">The WAL that the primary has not archived yet; null where no primary could be asked.</param>
internal sealed record RepositoriesRead(
    INode? Node,
    IReadOnlyList<RepositoryContent> Repositories,
    IReadOnlyList<DrException> Failures,
    IReadOnlyList<PgWaitingWal>? Waiting)
{
    /// <summary>The timeline of the cluster.</summary>
    public ClusterTimeline Cluster { get; init; } = new();

    /// <summary>The first segment in which the archive differs from the primary.</summary>
    public ArchiveConflict? Conflict { get; init; }

    /// <summary>The same, unless it is on an earlier timeline: the primary then has another history.</summary>
    public ArchiveConflict? OtherHistory => Conflict?.Timeline == Cluster.Primary?.Timeline ? Conflict : null;

    /// <summary>Why a break or a conflict may have been missed.</summary>
    public DrException? Uncompared { get; init; }

    /// <summary>The segments that count as missing, because they were found damaged.</summary>
    public IReadOnlyList<UnreadableSegment> Unreadable { get; init; } = [];

    /// <summary>Whether a <see cref="WalScope"/> has left out some WAL.</summary>
    public bool IsPartial => Repositories.Any(content => content.Archives.Any(archive => archive.Unlisted.Count > 0));

    /// <summary>This listing, with a gap in the place of a segment of one repository.</summary>
    public RepositoriesRead Without(int repository, UnreadableSegment segment) => this with
    {
        Unreadable = [.. Unreadable, segment],
        Repositories =
        [
            .. Repositories.Select(content => content.Repository == repository
                ? content with { Archives = [.. content.Archives.Select(archive => archive.Without(segment.Name))] }
                : content),
        ],
    };

    public string DescribeGap(string segment) =>
        Unreadable.LastOrDefault(one => one.Name == segment)?.ToString()
            ?? BreakAt(segment)?.ToString() ?? $"the WAL segment {segment} is missing";

    public WalBreak? BreakAt(string? segment) => Repositories.SelectMany(content => content.Archives)
        .SelectMany(archive => archive.Breaks.Values).FirstOrDefault(one => one.Segment == segment);
}
