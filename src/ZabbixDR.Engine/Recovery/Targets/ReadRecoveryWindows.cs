using ZabbixDR.Engine.Backups;
using ZabbixDR.Engine.PgBackRest.Config;
using ZabbixDR.Engine.PgBackRest.Repository;
using ZabbixDR.Engine.PgBackRest.Wal;

namespace ZabbixDR.Engine.Recovery.Targets;

/// <summary>Reads the recovery windows. The upper edge of a window comes from the archived WAL itself.</summary>
public static class ReadRecoveryWindows
{
    // An idle database archives one segment without a commit per archive_timeout. 16 segments are about a quarter of an
    // hour.
    private const int MostSegmentsRead = 16;

    /// <summary>
    /// The time limit for reading one segment. The node reads 16 MiB, the usual size, in 2 s, and 1 GiB, the largest,
    /// in 2 min.
    /// </summary>
    internal static readonly TimeSpan SegmentTimeLimit = TimeSpan.FromMinutes(5);

    /// <summary>Reads the windows. Damaged backup sets do not count.</summary>
    /// <param name="repository">The number of one repository; null for all.</param>
    /// <param name="timeLimit">The time limit for each repository listing.</param>
    /// <exception cref="DrException"><c>SectionMissing</c>, and those of <see cref="ReadBackups"/>.</exception>
    public static Task<RecoveryWindows> RunAsync(
        DeploymentSession deployment, int? repository, TimeSpan timeLimit, CancellationToken cancellation) =>
        InScopeAsync(deployment, null, (repository, null), timeLimit, Task.FromResult, cancellation);

    /// <summary>Does work with the windows, as <see cref="ReadRepositories.InScopeAsync"/> does.</summary>
    internal static Task<T> InScopeAsync<T>(
        DeploymentSession deployment, WalScope? scope, (int? Repository, string? Set) source, TimeSpan timeLimit,
        Func<RecoveryWindows, Task<T>> work, CancellationToken cancellation, Predicate<T>? suffices = null)
        where T : class => ReadRepositories.InScopeAsync(
            scope,
            part => ReadRepositories.RunAsync(deployment, source.Repository, timeLimit, cancellation, part),
            async read => await work(await ComputeAsync(deployment, read, [], source.Set, cancellation)
                .ConfigureAwait(false)).ConfigureAwait(false),
            suffices);

    /// <summary>
    /// Reads the windows, and computes their expiry from pgBackRest's configuration instead of the topology. Only that
    /// has the retention of WAL. Where it has the guard of kept sets, the topology's retention of sets counts.
    /// </summary>
    public static async Task<RecoveryWindows> WithConfiguredRetentionAsync(
        DeploymentSession deployment, int? repository, TimeSpan timeLimit, CancellationToken cancellation)
    {
        var read = await ReadRepositories.RunAsync(deployment, repository, timeLimit, cancellation)
            .ConfigureAwait(false);
        var configured = new Dictionary<int, Retention>();
        foreach (var number in read.Repositories.Select(content => content.Repository))
        {
            var applied = await AppliedRetention.ReadAsync(deployment, read.Node!, number, cancellation)
                .ConfigureAwait(false);
            if (applied is [var ofExpire, ..])
            {
                configured[number] = ofExpire;
            }
        }

        return await ComputeAsync(deployment, read, configured, null, cancellation).ConfigureAwait(false);
    }

    /// <summary>Computes the windows of a listing. A damaged segment at an upper edge counts as a gap.</summary>
    internal static async Task<RecoveryWindows> ComputeAsync(
        DeploymentSession deployment,
        RepositoriesRead read,
        Dictionary<int, Retention> configured,
        string? set,
        CancellationToken cancellation)
    {
        var stated = deployment.Topology.PgBackRest!.Repositories.ToDictionary(one => one.Number, Retention.Of);
        Retention RetentionOf(int number) =>
            configured.GetValueOrDefault(number) ?? stated.GetValueOrDefault(number) ?? new(null, null, null);
        var known = read;
        var windows = await new FindRecoveryWindows(read, RetentionOf, set).RunAsync(ReadAsync).ConfigureAwait(false);
        return known.Unreadable.Count > read.Unreadable.Count && known.Unreadable.Count <= MostSegmentsRead
            ? await ComputeAsync(deployment, known, configured, set, cancellation).ConfigureAwait(false)
            : windows with
            {
                PostgresVersion = deployment.Topology.Postgres?.Version,
                ServerUnit = deployment.Layout.ServerUnit,
                HasFailovers = deployment.Layout.HasPatroni,
            };

        async Task<WindowEdge> ReadAsync(RepositoryContent content, WalArchive archive, RecoverySpan span)
        {
            var edge = await EdgeAsync(deployment, read, content, archive, span, cancellation).ConfigureAwait(false);
            known = edge.Unreadable is { IsDamaged: true } segment ? known.Without(content.Repository, segment) : known;
            return edge;
        }
    }

    /// <summary>Searches an archived segment.</summary>
    /// <exception cref="DrException"><c>SegmentUnreadable</c>, and those of <see cref="Nodes.INode"/>.</exception>
    internal static Task<WalAnswer> FindAsync(
        DeploymentSession deployment, RepositoriesRead read, int repository, SegmentToSearch segment,
        WalQuestion question, CancellationToken cancellation) => deployment.PgBackRest.FindInSegmentAsync(
            read.Node!, repository, segment, question, SegmentTimeLimit, cancellation);

    // Searches backwards from the end, at most to the first backup set: that set contains everything that was committed
    // before it stopped.
    private static async Task<WindowEdge> EdgeAsync(
        DeploymentSession deployment, RepositoriesRead read, RepositoryContent content, WalArchive archive,
        RecoverySpan span, CancellationToken cancellation)
    {
        var set = span.Backups[0];
        var first = archive.NeededBy(set)!.Value.Last.Number;
        var least = Math.Max(first, span.Last.Number - MostSegmentsRead + 1);
        var stopped = RecoverySpan.SurelyStopped(set);

        // A repository can keep dozens of such sets, and each search takes seconds.
        if (span is { IsPastRetention: true, Backups.Count: 1 } && span.Last.Number == first)
        {
            return new WindowEdge(stopped, null, $"the WAL after {set.Label} has expired");
        }

        if (archive.IsUnlisted(span.Last))
        {
            return new WindowEdge(stopped, null, $"the WAL after {set.Label} was not listed");
        }

        // archive-get serves only the database that is in the node's data directory.
        if (read.Cluster.SystemIdentifier is { } own && set.SystemIdentifier != own)
        {
            return new WindowEdge(TimeOf(span.Last), null, "the WAL of an earlier database is not read");
        }

        var quiet = new WindowEdge(stopped, null, $"the WAL has no commit since {set.Label} stopped");
        for (var number = span.Last.Number; number >= least; number--)
        {
            var segment = span.Way.At(number, archive.SegmentSize);
            var searched = SegmentToSearch.On(archive, span, number);
            try
            {
                var answer = await FindAsync(
                    deployment, read, content.Repository, searched, WalQuestion.LastCommit, cancellation)
                    .ConfigureAwait(false);
                if (answer.Commits is [var last])
                {
                    return last.Time < stopped ? quiet : new WindowEdge(last.Time, last.Lsn, null);
                }
            }
            catch (DrException failure)
            {
                return new WindowEdge(TimeOf(segment), null, $"{searched.Name} could not be read: {failure.Message}")
                {
                    Unreadable = new(searched.Name, failure.CameBack.ReplaceLineEndings(" ")),
                };
            }
        }

        if (least == first)
        {
            return quiet;
        }

        var time = TimeOf(span.Way.At(least, archive.SegmentSize));
        return new WindowEdge(
            time, null, $"the last {MostSegmentsRead} segments have no commit, and earlier ones were not read");

        // The segment can be missing: a copy that was promoted right after the backup archives its history file before
        // the segment with both positions.
        DateTimeOffset TimeOf(WalSegment segment) =>
            archive.Segments.TryGetValue(segment, out var file) ? file.Time : stopped;
    }
}
