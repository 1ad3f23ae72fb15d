using ZabbixDR.Engine.Cluster;
using ZabbixDR.Engine.Observation;
using ZabbixDR.Engine.Observation.History;
using ZabbixDR.Engine.PgBackRest;
using ZabbixDR.Engine.PgBackRest.Repository;
using ZabbixDR.Engine.PgBackRest.Wal;

namespace ZabbixDR.Engine.Backups;

/// <summary>Reads the file lists of the repositories. It works without a primary too.</summary>
internal static class ReadRepositories
{
    /// <summary>5 minutes for one list.</summary>
    public static readonly TimeSpan DefaultTimeLimit = TimeSpan.FromMinutes(5);

    /// <summary>Reads the lists.</summary>
    /// <param name="repository">The number of one repository; null for all.</param>
    /// <param name="timeLimit">The longest time for one list.</param>
    /// <param name="scope">The WAL to list; null for all.</param>
    /// <exception cref="DrException"><c>SectionMissing</c>, and those of <see cref="ReadBackups"/>.</exception>
    public static Task<RepositoriesRead> RunAsync(
        DeploymentSession deployment, int? repository, TimeSpan timeLimit, CancellationToken cancellation,
        WalScope? scope = null)
    {
        // The sudo rules of the profile Observe have only the whole listing.
        scope = deployment.Topology.Postgres?.MonitorUser is null ? scope : null;
        return SharedReads.ReadAsync(
            (typeof(ReadRepositories), deployment, repository, scope),
            stop => ReadAsync(deployment, repository, timeLimit, scope, stop),
            cancellation);
    }

    /// <summary>
    /// Does work with a listing of only some WAL. If it fails, it is repeated with the whole listing, so that no
    /// refusal rests on what was left out.
    /// </summary>
    /// <param name="scope">The WAL to list first; null for all.</param>
    /// <param name="list">Lists a scope.</param>
    /// <param name="work">The work. It must change nothing, and must fail if it needs WAL that was not listed.</param>
    /// <param name="suffices">Whether a result stands without the whole listing; null if each does.</param>
    public static async Task<T> InScopeAsync<T>(
        WalScope? scope, Func<WalScope?, Task<RepositoriesRead>> list, Func<RepositoriesRead, Task<T>> work,
        Predicate<T>? suffices = null)
        where T : class
    {
        var read = await list(scope).ConfigureAwait(false);
        if (!read.IsPartial)
        {
            return await work(read).ConfigureAwait(false);
        }

        var (result, _) = await DrException.TryAsync(() => work(read)).ConfigureAwait(false);
        return result is not null && suffices?.Invoke(result) is not false
            ? result
            : await work(await list(null).ConfigureAwait(false)).ConfigureAwait(false);
    }

    private static async Task<RepositoriesRead> ReadAsync(
        DeploymentSession deployment, int? repository, TimeSpan timeLimit, WalScope? scope,
        CancellationToken cancellation)
    {
        var limit = PgBackRestClient.Shorter(timeLimit);
        var backups = ReadBackups.WithNodeAsync(deployment, repository, limit, cancellation);
        var timeline = ReadClusterTimeline.RunAsync(deployment, cancellation);
        await Task.WhenAll(timeline, backups).ConfigureAwait(false);
        var cluster = await timeline.ConfigureAwait(false);
        var (node, content) = await backups.ConfigureAwait(false);
        if (node is null)
        {
            return new RepositoriesRead(null, [], content.Failures, null) { Cluster = cluster };
        }

        deployment.ListingFactor = WalScope.TimeFactor(content.Backups);
        content = await MissingFiles.TryAddAsync(deployment, cluster.Primary?.Node, content, cancellation)
            .ConfigureAwait(false);

        // The order matters: first the primary's position, then its waiting WAL, then the archive's list. WAL that is
        // archived in between is not taken for missing.
        var waiting = cluster.Primary is { } primary
            ? await WaitingAsync(deployment, primary.Node, cancellation).ConfigureAwait(false)
            : null;
        var (repositories, failures) = (new List<RepositoryContent>(), new List<DrException>(content.Failures));
        foreach (var key in content.Repositories)
        {
            var (read, failure) = await DrException.TryAsync(
                () => SharedReads.Anew(
                    () => deployment.PgBackRest.ListAsync(node, key, content, timeLimit, cancellation, scope)))
                .ConfigureAwait(false);
            if (read is not null)
            {
                repositories.Add(read);
            }
            else
            {
                failures.Add(failure!);
            }
        }

        var names = (waiting ?? []).Select(file => file.Name);
        (int, PgLsn, IEnumerable<string>)? writer = cluster.Primary is { } own ? (own.Timeline, own.Lsn, names) : null;
        var history = cluster.SystemIdentifier is { } database
            ? await ArchiveHistory
                .ReadAsync(deployment, cluster.Primary?.Node ?? node, repositories, database, writer, cancellation)
                .ConfigureAwait(false)
            : new(repositories, null, null);
        return new RepositoriesRead(node, history.Repositories, failures, waiting)
        {
            Cluster = cluster,
            Conflict = history.Conflict,
            Uncompared = history.Unread,
        };
    }

    private static async Task<IReadOnlyList<PgWaitingWal>?> WaitingAsync(
        DeploymentSession deployment, INode primary, CancellationToken cancellation) =>
        (await DrException.TryAsync(() => deployment.Postgres.GetWaitingWalAsync(primary, cancellation))
            .ConfigureAwait(false)).Value;
}
