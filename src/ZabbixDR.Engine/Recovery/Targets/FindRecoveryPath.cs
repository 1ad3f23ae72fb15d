using ZabbixDR.Engine.Backups;
using ZabbixDR.Engine.Observation.History;
using ZabbixDR.Engine.PgBackRest.Wal;
using ZabbixDR.Engine.Runs.Leftovers;

namespace ZabbixDR.Engine.Recovery.Targets;

/// <summary>Reads the repositories, and finds the backup set and the timeline that lead to a target.</summary>
internal static class FindRecoveryPath
{
    /// <summary>Finds the path to a target, and what the recovery loses.</summary>
    /// <exception cref="DrException">
    /// <c>RecoveryTargetUnreachable</c>, <c>RecoveryPathAmbiguous</c>, and those of the repositories.
    /// </exception>
    public static async Task<(RecoveryPath Path, RecoveryLoss Loss)> RunAsync(
        DeploymentSession deployment, RecoverySearch search, bool isArchiving, CancellationToken cancellation)
    {
        var (read, path) = await ReadRepositories.InScopeAsync(
            search.ScopeIn(deployment),
            scope => ListAsync(deployment, search, cancellation, scope),
            listing => ChooseAsync(deployment, search, listing, isArchiving, cancellation)).ConfigureAwait(false);
        var use = await StanzaUse.ReadAsync(deployment, search, read.Read, path, cancellation).ConfigureAwait(false);
        var conflict = await FindConflictAsync(deployment, read.Read, cancellation).ConfigureAwait(false);
        path = path with { Use = use, Conflict = conflict };
        var loss = (path.Gap, search) switch
        {
            ({ } gap, _) => new(LossAt(gap, read), gap.UpperEdge),
            (_, { NewHost: not null, Target.AsTime: { } time }) => LossAfter(time),
            (_, { NewHost: not null, Target.Kind: RecoveryTargetKind.Immediate }) => LossAfter(path.Set.StoppedAt),
            _ => await PathSelection.LossAsync(deployment, search, read, path, cancellation).ConfigureAwait(false),
        };
        if (conflict is not null)
        {
            var isLatest = search.Target.Kind == RecoveryTargetKind.Latest && path.Gap is null;
            var earlier = isLatest ? "what was never archived" : loss.Text;
            loss = loss with { Text = $"{conflict.OwnLoss}; and of the archive's history, {earlier}" };
        }

        if (read.Later is { } later && later.Number != path.Timeline)
        {
            loss = loss with { Text = $"{later.Loss}; and on timeline {path.Timeline}, {loss.Text}" };
        }

        var unread = read.Failures.Select(failure => failure.Finding).ToList();
        var more = $"A repository that could not be read may have more: {string.Join("; ", unread)}";
        return search.Target.Kind == RecoveryTargetKind.Latest && unread.Count > 0
            ? (path, loss with { Text = $"{loss.Text}. {more}" })
            : (path, loss);
    }

    public static async Task<RepositoriesRead> ListAsync(
        DeploymentSession deployment, RecoverySearch search, CancellationToken cancellation, WalScope? scope = null)
    {
        var read = await ReadRepositories
            .RunAsync(deployment, search.Repository, ReadRepositories.DefaultTimeLimit, cancellation, scope)
            .ConfigureAwait(false);
        read = await UnarchivedTimeline.AllowAsync(deployment, search, read, cancellation).ConfigureAwait(false);

        if (search.IgnoresUnknownDatabase && read.Cluster.SystemIdentifier is { } found
            && read.Repositories.All(content => content.ArchiveOf(found) is null))
        {
            read = read with { Cluster = new() { Why = "the host has another database" }, Waiting = null };
        }

        // A snapshot of a volume may be on a timeline that a recovery has given up since.
        if (search is { IgnoresUnknownDatabase: true, Timeline: null } && read.Cluster.Servers is [var old]
            && read.Repositories.SelectMany(content => content.Backups).Where(set => !set.IsOutsideHistory)
                .MaxBy(set => set.StoppedAt) is { } newest
            && newest.SystemIdentifier == old.Control?.SystemIdentifier && newest.Timeline > old.Timeline)
        {
            read = read with { Cluster = new() { Why = "the host's data is older than the newest backup" } };
        }

        // After a first attempt, that host has a data directory, and can read the WAL.
        return search.NewHost is { } host ? read with { Node = deployment.Nodes.Get(host) } : read;
    }

    // Only the recovery of a single server uses the WAL of a server that is stopped.
    private static async Task<ArchiveConflict?> FindConflictAsync(
        DeploymentSession deployment, RepositoriesRead read, CancellationToken cancellation)
    {
        if (read.Cluster.Servers is not [{ Control: { IsOfPrimary: true } control }]
            || deployment.Nodes.With(NodeRole.Postgres) is not [var node])
        {
            return read.OtherHistory;
        }

        var server = await ReadWalEnd.MeasureAsync(deployment, node, control, cancellation).ConfigureAwait(false);
        var archives = read.Repositories.Select(one => one.ArchiveOf(control.SystemIdentifier)).OfType<WalArchive>();
        var found = server.WasPrimary
            ? await ArchiveConflict.OfStoppedAsync(deployment, server, archives, cancellation).ConfigureAwait(false)
            : null;
        return found is null || await found.IsOwnEndAsync(deployment, archives, cancellation).ConfigureAwait(false)
            ? null
            : found;
    }

    // The operator should know where a recovery stops before agreeing to it. So its WAL is read first.
    private static async Task<FoundPath> ChooseAsync(
        DeploymentSession deployment,
        RecoverySearch search,
        RepositoriesRead listing,
        bool isArchiving,
        CancellationToken cancellation)
    {
        while (true)
        {
            var read = await ReadRecoveryWindows.ComputeAsync(deployment, listing, [], search.Set, cancellation)
                .ConfigureAwait(false);
            var path = await PathSelection.RequireAsync(deployment, search, read, isArchiving, cancellation)
                .ConfigureAwait(false);
            var unreadable = search.StopsAtGap && read.SpanOf(path) is { } span
                ? await new VerifySegments(deployment, listing.Node!, path.Set.Repository)
                    .FindFirstAsync(span.Archive, VerifySegments.Of(span, path, search.Target), cancellation)
                    .ConfigureAwait(false)
                : null;
            if (unreadable is not { IsDamaged: true })
            {
                return new(read, path);
            }

            listing = read.Read.Without(path.Set.Repository, unreadable);
        }
    }

    private static RecoveryLoss LossAfter(DateTimeOffset time) => new($"what was committed after {Text(time)}", time);

    private static string LossAt(PgRecoveryWindow gap, RecoveryWindows read) =>
        $"{read.LostAtGap(gap)}: {read.Read.DescribeGap(gap.Hole!)}";

    private static string Text(DateTimeOffset time) => TargetTime.Text(time);
}
