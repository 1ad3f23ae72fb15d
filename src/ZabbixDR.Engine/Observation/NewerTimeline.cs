using ZabbixDR.Engine.PgBackRest.Info;
using ZabbixDR.Engine.PgBackRest.Repository;

namespace ZabbixDR.Engine.Observation;

/// <summary>
/// An archived timeline that is newer than the cluster's current one. A copy of the database has archived it. A standby
/// looks at its start for the newest history above its own timeline (findNewestTimeLine in timeline.c), and refuses to
/// start if that timeline is not a child of its own.
/// </summary>
/// <param name="Timeline">The timeline's number.</param>
/// <param name="File">The path of its history file in the repository.</param>
/// <param name="Repository">The repository's number.</param>
internal sealed record NewerTimeline(int Timeline, string File, int Repository)
{
    public override string ToString() => $"{File} in repository {Repository}";

    /// <summary>Finds those that are newer than the primary's; none if the archive was not listed.</summary>
    public static IReadOnlyList<NewerTimeline> In(DeploymentState state) =>
        state is { Readings.Archives.Value: { } repositories, Primary.Facts.Value.Status: { } primary }
            ? Above(repositories, state.Topology.PgBackRest!.Stanza, primary.SystemIdentifier, primary.Timeline)
            : [];

    /// <summary>Whether the newest archived WAL is of a newer timeline. That is known without a listing.</summary>
    public static bool IsLastArchived(DeploymentState state) =>
        state is { Backups.Value: { } content, Primary.Facts.Value.Status: { } primary }
        && content.Databases.Any(one => one.SystemIdentifier == primary.SystemIdentifier
            && InfoReader.TimelineOf(one.LastSegment) > primary.Timeline);

    /// <summary>Whether there may be one, and the archive could not be listed.</summary>
    public static bool IsSuspected(DeploymentState state) =>
        state.Readings.Archives.Unknown is not null && IsLastArchived(state);

    /// <summary>Finds the newer timelines of one database.</summary>
    public static IReadOnlyList<NewerTimeline> Above(
        IEnumerable<RepositoryContent> repositories, string stanza, string? database, int timeline) =>
    [
        .. from content in repositories
           let archive = content.ArchiveOf(database)
           where archive is not null
           from history in archive.Histories
           where history > timeline
           orderby history
           let file = $"archive/{stanza}/{archive.Id}/{history:X8}.history"
           select new NewerTimeline(history, file, content.Repository),
    ];
}
