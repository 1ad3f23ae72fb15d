using ZabbixDR.Engine.Cluster;
using ZabbixDR.Engine.Observation;
using ZabbixDR.Engine.PgBackRest.Repository;
using ZabbixDR.Engine.PgBackRest.Wal;

namespace ZabbixDR.Engine.Recovery.ForeignTimeline;

/// <summary>A timeline in the archive of a repository.</summary>
/// <param name="Repository">The repository's number.</param>
/// <param name="Archive">The archive's folder in the repository.</param>
internal sealed record ArchivedTimeline(int Number, int Repository, string Archive)
{
    /// <summary>The number as the names of WAL files have it.</summary>
    public string Digits => Number.ToString("X8", CultureInfo.InvariantCulture);

    /// <summary>The name of its history file.</summary>
    public string History => $"{Digits}.history";

    /// <summary>The timelines in the cluster's archive in a repository that have a history file.</summary>
    public static IEnumerable<ArchivedTimeline> In(RepositoryContent content, string stanza, string? database) =>
        content.ArchiveOf(database) is { } archive
            ? archive.Histories.Order().Select(
                number => new ArchivedTimeline(number, content.Repository, $"archive/{stanza}/{archive.Id}"))
            : [];

    /// <summary>
    /// Throws if the cluster has reached the timeline. A run may be resumed hours later, and after a failover the
    /// number may be the cluster's own.
    /// </summary>
    /// <exception cref="DrException"><c>TimelineInUse</c>, <c>PrimariesDisagree</c>.</exception>
    public static async Task RequireForeignAsync(
        DeploymentSession deployment, int number, CancellationToken cancellation)
    {
        var cluster = await ReadClusterTimeline.RunAsync(deployment, cancellation).ConfigureAwait(false);
        RequireForeign(cluster, number);
    }

    /// <summary>Does the same with the cluster's timeline that was already read.</summary>
    public static void RequireForeign(ClusterTimeline cluster, int number)
    {
        if (cluster.IsSplit)
        {
            throw PrimariesDisagree(cluster.Why);
        }

        if (cluster.Primary is { } primary && primary.Timeline >= number)
        {
            throw TimelineInUse(primary.Node.Name, number, $"the primary is on timeline {primary.Timeline}");
        }

        if (cluster.Servers is [var first, ..] && cluster.Servers.All(server => server.Timeline >= number))
        {
            throw TimelineInUse(first.Node, number, $"each server that answers has reached it ({cluster.Why})");
        }
    }

    /// <summary>
    /// Throws without evidence that the timeline is foreign. That is a primary on an older one, or else a server with
    /// WAL of an older one that is not in its history. A server that is only behind can follow it.
    /// </summary>
    /// <exception cref="DrException">Those above, and <c>TimelineNotProvenForeign</c>.</exception>
    public static void RequireForeign(ClusterTimeline cluster, WalArchive archive, int number)
    {
        RequireForeign(cluster, number);
        var path = archive.Ways[number];
        var diverged = cluster.Servers.Select(server => server.Control).OfType<ControlFile>()
            .Where(control => control.End.Timeline < number && StandbyDivergence.Between(control, path) is not null);
        if (cluster.Primary is null && !diverged.Any())
        {
            throw TimelineNotProvenForeign(cluster.Why, number);
        }
    }

    /// <error>Several servers accept writes, so the database's timeline is unknown.</error>
    private static DrException PrimariesDisagree(string why) => DrException.Refusal(
        DrErrorKind.Precondition,
        null,
        "Looking for the database's timeline",
        why,
        "Stop Patroni on all but the right one first.");

    /// <error>The database needs the timeline that should be removed.</error>
    private static DrException TimelineInUse(string node, int number, string found) => DrException.Refusal(
        DrErrorKind.Precondition,
        node,
        $"Removing timeline {number}",
        $"{found}: its recovery needs timeline {number}",
        "Only a timeline newer than the database's can be divergent.");

    /// <error>Nothing shows that the timeline is divergent. It may be the database's own.</error>
    private static DrException TimelineNotProvenForeign(string why, int number) => DrException.Refusal(
        DrErrorKind.Precondition,
        null,
        $"Removing timeline {number}",
        $"no server has data that contradicts it, so it may be the database's own ({why})",
        "Start the server that was most recently the primary, and check Get-DrScenario.");
}
