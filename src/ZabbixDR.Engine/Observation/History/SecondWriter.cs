using ZabbixDR.Engine.PgBackRest.Info;
using ZabbixDR.Engine.PgBackRest.Repository;
using ZabbixDR.Engine.PgBackRest.Wal;

namespace ZabbixDR.Engine.Observation.History;

/// <summary>
/// A backup or WAL that another server has written into the stanza, after the primary's timeline began and after the
/// primary's newest backup. <see cref="NewerTimeline"/> covers the WAL of higher timelines.
/// </summary>
/// <param name="Repository">The repository's number.</param>
/// <param name="Timeline">The other server's timeline.</param>
/// <param name="What">The backup set or the segment.</param>
/// <param name="At">When it was written.</param>
internal sealed record SecondWriter(int Repository, int Timeline, string What, DateTimeOffset At)
{
    public const string Stop = "Find that server, such as a replaced host that has booted again. Power it off, or stop "
        + "its PostgreSQL, its Zabbix and its jobs for good.";

    /// <summary>The segment that was written; null for a backup set.</summary>
    public string? Segment { get; init; }

    /// <summary>Whether the repository still has that timeline in service, as after a rebuild by hand.</summary>
    public bool IsRecorded { get; init; }

    public string Cause => $"repository {Repository} got {What} at {At:u}. It is on timeline {Timeline}, outside the "
        + "primary's history";

    /// <summary>The backup after which the other server's files are no longer the newest.</summary>
    public CmdletCall Backup => IsRecorded
        ? ReplacedServer.TakeOver(Repository)
        : new CmdletCall("Invoke-PgBackRestBackup").On("Full").With("Repository", Repository);

    /// <summary>Finds none if the state has no primary, or no sets.</summary>
    public static async Task<IReadOnlyList<SecondWriter>> FindAsync(
        DeploymentSession deployment,
        DeploymentState state,
        IReadOnlyList<RepositoryContent> listed,
        CancellationToken cancellation) =>
        state is { Primary: { Postgres.Status: { } status } primary, Backups.Value: { } content }
            ? await FindAsync(
                deployment,
                (deployment.Nodes.Get(primary.Name), status.Timeline, status.SystemIdentifier),
                content,
                listed,
                cancellation).ConfigureAwait(false)
            : [];

    /// <summary>Looks at the sets, and lists the ends of the lower timelines.</summary>
    /// <param name="content">The sets, as marked by <see cref="HistoryInService"/>.</param>
    /// <param name="listed">The listings, if they were read. Without them, the profile Observe sees no WAL.</param>
    public static async Task<IReadOnlyList<SecondWriter>> FindAsync(
        DeploymentSession deployment,
        (INode Node, int Timeline, string Database) primary,
        StanzaContent content,
        IReadOnlyList<RepositoryContent> listed,
        CancellationToken cancellation)
    {
        var (node, timeline, database) = primary;
        var own = content.BackupsOf(database).ToList();
        var path = content.PrimaryHistory ?? await HistoryInService
            .ReadPathAsync(deployment, node, timeline, own.LastOrDefault(), cancellation).ConfigureAwait(false);
        var repositories = HistoryRecord.Mark(own, path).GroupBy(set => set.Repository).Select(sets => sets.ToList());
        return [.. (await Task.WhenAll(repositories.Select(FindInAsync)).ConfigureAwait(false)).OfType<SecondWriter>()];

        async Task<SecondWriter?> FindInAsync(List<PgBackRestBackup> sets)
        {
            var (repository, archive) = (sets[0].Repository, $"{sets[0].DatabaseVersion}-{sets[0].DatabaseId}");
            var ends = listed.FirstOrDefault(one => one.Repository == repository)?.Ends.GetValueOrDefault(archive);
            ends ??= timeline == 1 || deployment.Topology.Postgres!.MonitorUser is not null
                ? new([])
                : await new RepositoryReader(deployment.PgBackRest.On(node), node)
                    .EndsAsync(repository, archive, timeline, cancellation).ConfigureAwait(false);
            foreach (var (writer, since) in Candidates(sets, path, ends))
            {
                if (await IsNewAsync(writer, since).ConfigureAwait(false))
                {
                    return writer;
                }
            }

            return null;
        }

        // A file's time can mislead. After a failover, the former primary archives its last WAL when it returns. And
        // the files of a repository that was moved to other storage may all be new.
        async Task<bool> IsNewAsync(SecondWriter writer, DateTimeOffset since)
        {
            if (writer.Segment is not { } segment)
            {
                return true;
            }

            var limit = deployment.Limits().Longer;
            var answer = await deployment.PgBackRest.FindInSegmentAsync(
                node, writer.Repository, new(segment, []), WalQuestion.LastCommit, limit, cancellation)
                .ConfigureAwait(false);
            return answer.Commits is [var last] ? last.Time > since.AddSeconds(1) : !deployment.Layout.HasPatroni;
        }
    }

    /// <summary>What a repository got from outside the primary's history, and since when that is wrong.</summary>
    internal static IEnumerable<(SecondWriter Writer, DateTimeOffset Since)> Candidates(
        IReadOnlyList<PgBackRestBackup> sets, TimelinePath primary, ArchiveEnds ends)
    {
        // Until the primary's timeline began, the history that it has left was in service.
        var own = sets.Where(set => !set.IsOutsideHistory).ToList();
        var hasBegun = primary.Timeline == 1 || own.Exists(set => set.Timeline == primary.Timeline);
        var begun = ends.Begin(primary.Timeline) ?? (hasBegun ? DateTimeOffset.MinValue : DateTimeOffset.MaxValue);
        var since = own.Select(set => set.StoppedAt).Append(begun).Max();
        var (repository, recorded) = (sets[0].Repository, HistoryRecord.In(sets, sets[0].Repository)?.Path?.Timeline);
        var ofSets = sets.Where(set => set.IsOutsideHistory).Reverse()
            .Select(set => new SecondWriter(repository, set.Timeline!.Value, $"the backup {set}", set.StoppedAt));
        var ofWal = ends.LastSegments.Where(last => last.Timeline < primary.Timeline).Select(
            last => new SecondWriter(repository, last.Timeline, $"the WAL segment {last.Name}", last.Time)
            {
                Segment = last.Name,
            });
        return ofSets.Concat(ofWal).Where(writer => writer.At > since).Select(
            one => (one with { IsRecorded = one.Timeline == recorded && recorded != primary.Timeline }, since));
    }
}
