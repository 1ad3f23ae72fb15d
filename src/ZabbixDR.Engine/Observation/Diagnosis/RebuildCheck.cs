using ZabbixDR.Engine.Observation.History;
using ZabbixDR.Engine.Patroni.Config;
using ZabbixDR.Engine.PgBackRest;
using ZabbixDR.Engine.PgBackRest.Repository;
using ZabbixDR.Engine.PgBackRest.Wal;

namespace ZabbixDR.Engine.Observation.Diagnosis;

/// <summary>Whether the rebuild of a standby can end in streaming, and what it would destroy.</summary>
/// <param name="Divergence">The evidence that the standby has left the primary's history; null if it has not.</param>
/// <param name="BackupFault">Why a standby from the newest backup could not follow; null if it could.</param>
/// <param name="UniqueWal">The WAL that neither the primary nor the archive has; null if there is none.</param>
internal sealed record RebuildCheck(string? Divergence, string? BackupFault, string? UniqueWal)
{
    /// <summary>Whether the two differ where their timelines say that they are the same.</summary>
    public bool HasOtherRecords { get; init; }

    /// <summary>Reads both servers and the archive. The state must have a primary that has answered.</summary>
    /// <exception cref="DrException">Those of <see cref="INode"/>.</exception>
    public static async Task<RebuildCheck> ReadAsync(
        DeploymentSession deployment, DeploymentState state, ServerReading server, CancellationToken cancellation)
    {
        var (standby, primary) = (deployment.Nodes.Get(server.Name), deployment.Nodes.Get(state.Primary!.Name));
        var facts = state.Primary.Facts.Value!;
        var own = await ListWalAsync(standby).ConfigureAwait(false);

        // Before the archive: a segment that the primary removes meanwhile is then in the listing.
        var kept = await ListWalAsync(primary).ConfigureAwait(false);
        var history = await ListArchivesAsync(deployment, state, primary, cancellation).ConfigureAwait(false);
        var archives = history.Repositories.Select(one => one.ArchiveOf(facts.Status.SystemIdentifier))
            .OfType<WalArchive>().ToList();
        var path = await StandbyDivergence.ReadHistoryAsync(deployment, primary, facts.Status.Timeline, cancellation)
            .ConfigureAwait(false);

        // Who empties pg_wal for pg_resetwal deletes the history files too.
        path ??= archives.Select(one => one.Ways.GetValueOrDefault(facts.Status.Timeline)).FirstOrDefault();
        var wal = new ClusterWal(facts.SegmentSize, path ?? TimelinePath.Alone(facts.Status.Timeline), kept, archives)
        {
            IsComplete = archives.Count == RepositoryRules.In(state.Topology).Count,
        };
        var control = await StandbyDivergence.ReadControlAsync(deployment, standby, cancellation).ConfigureAwait(false);
        var isFromBackup = await UsesBackupAsync(deployment, standby, primary, cancellation).ConfigureAwait(false);

        // A standby notes its position in the control file only when it writes a page.
        if (control is not null && server.Facts.Value?.Status is { IsInRecovery: true, Lsn: { } replayed }
            && replayed > control.End.Lsn && own.TrueForAll(one => one.Timeline <= control.End.Timeline))
        {
            control = control with { MinimumTimeline = control.End.Timeline, Minimum = replayed };
        }

        var check = Of(state, wal, own, control, isFromBackup).With(state, wal, history, control, isFromBackup);
        var other = control is { End: var end } && control.SystemIdentifier == facts.Status.SystemIdentifier
            && wal.Path.Passes(end.Timeline, end.Lsn)
                ? await StandbyRecords.CompareAsync(deployment, server, control, primary, wal, cancellation)
                    .ConfigureAwait(false)
                : null;
        return other is null
            ? check
            : check with { Divergence = other, UniqueWal = "WAL that the primary lacks", HasOtherRecords = true };

        async Task<List<WalSegment>> ListWalAsync(INode node)
        {
            var paths = await new SettingsReader(state.Topology, node, cancellation).PathsAsync().ConfigureAwait(false);
            var folder = $"{paths.PostgresDataDirectory}/pg_wal/";

            // ls ends with 2 if the standby has no data.
            var list = new ObservingCommand("ls", "-U", "--", folder)
            {
                User = state.Topology.Postgres!.User,
                AcceptedExitCodes = node == primary ? [0] : [0, 2],
            };
            var names = (await node.RunAsync(list, cancellation).ConfigureAwait(false)).Lines;
            return [.. names.Select(name => WalSegment.Parse(name, facts.SegmentSize)).OfType<WalSegment>()];
        }
    }

    /// <param name="wal">What the primary and the archive have.</param>
    /// <param name="own">The segments in the standby's pg_wal.</param>
    /// <param name="control">Its control file; null if it has no valid one.</param>
    /// <param name="isFromBackup">Whether Patroni would restore a backup, instead of copying the primary.</param>
    internal static RebuildCheck Of(
        DeploymentState state, ClusterWal wal, IEnumerable<WalSegment> own, ControlFile? control, bool isFromBackup)
    {
        var database = state.Primary!.Facts.Value!.Status.SystemIdentifier;
        var sets = state.Backups.Value?.BackupsOf(database).ToList() ?? [];
        var divergence = control is null || control.End.Timeline == wal.Path.Timeline
            ? null
            : StandbyDivergence.Between(control, wal.Path);

        // WAL from before the oldest backup within the retention has expired in the archive, and no recovery needs it.
        // After a rollback to a kept set, all WAL since that set is needed until the next backup.
        var last = sets.Where(wal.Path.Has).MaxBy(set => set.StoppedAt);
        var oldest = sets.Where(set => !set.IsPastRetention || set == last).Min(wal.FirstOf);
        var needed = RepositoryRules.Unread(state).Any() ? 0 : oldest ?? long.MaxValue;
        var lacking = own.Where(one => one.Number >= needed && wal.Lacks(one)).Order().ToList();
        var unique = control switch
        {
            { SystemIdentifier: { } other } when other != database => $"another database, {other}",
            not null when divergence is not null && !wal.IsArchived(control.End.Timeline, control.End.Lsn) =>
                $"WAL that was never archived: {divergence}",

            // After a crash, the control file has only the last checkpoint. The WAL goes on behind it.
            { State: "in production" or "in crash recovery" } when control.Timeline != wal.Path.Timeline =>
                $"the WAL that it may have written last as the primary of timeline {control.Timeline}",
            _ when lacking is [var first, ..] =>
                $"{lacking.Count} WAL segments from {first.Name(wal.SegmentSize)} on, which the archive lacks",
            _ => null,
        };
        return new(divergence, isFromBackup ? wal.WhyNoStandby(sets) : null, unique);
    }

    // No standby can replay past a break: neither this one, nor a new one from an earlier backup.
    private RebuildCheck With(
        DeploymentState state, ClusterWal wal, ArchiveHistory history, ControlFile? control, bool isFromBackup)
    {
        var status = state.Primary!.Facts.Value!.Status;
        var (segment, last) = wal.Archives.SelectMany(archive => archive.Breaks)
            .Where(one => one.Key == wal.Path.At(one.Key.Number, wal.SegmentSize))
            .DefaultIfEmpty().MaxBy(one => one.Key);
        var set = ReplicaBackup.Among(state.Backups.Value?.BackupsOf(status.SystemIdentifier) ?? []);
        var fault = (history.Conflict, last) switch
        {
            ({ } conflict, _) when conflict.Timeline == status.Timeline =>
                $"{conflict}, so no backup can complete (Get-DrScenario shows the choices)",
            (_, not null) when set is not null && wal.FirstOf(set) < segment.Number =>
                $"it cannot replay the WAL after the newest backup, {set.Label}: {last}",
            _ => null,
        };
        var isBefore = last is not null && control?.End.Lsn.Position <= segment.Number * wal.SegmentSize;
        return this with
        {
            Divergence = Divergence ?? (isBefore ? $"{last}, and the standby cannot replay past that" : null),
            BackupFault = BackupFault ?? (isFromBackup ? fault : null),
        };
    }

    // A repository that cannot be listed has no segment on which anybody can count.
    private static async Task<ArchiveHistory> ListArchivesAsync(
        DeploymentSession deployment, DeploymentState state, INode node, CancellationToken cancellation)
    {
        var (content, limit) = (state.Backups.Value, PgBackRestClient.DefaultTimeLimit);
        var listed = await Task.WhenAll((content?.Repositories ?? []).Select(number => DrException.TryAsync(
            () => deployment.PgBackRest.ListAsync(node, number, content!, limit, cancellation)))).ConfigureAwait(false);
        var waiting = await deployment.Postgres.GetWaitingWalAsync(node, cancellation).ConfigureAwait(false);
        var (_, timeline, lsn, database) = state.Primary!.Facts.Value!.Status;
        var writer = (timeline, lsn ?? default, waiting.Select(file => file.Name));
        var repositories = listed.Select(one => one.Value).OfType<RepositoryContent>().ToList();
        return await ArchiveHistory.ReadAsync(deployment, node, repositories, database, writer, cancellation)
            .ConfigureAwait(false);
    }

    // Patroni goes on to its next method only if the restore itself fails (bootstrap.py, create_replica).
    internal static async Task<bool> UsesBackupAsync(
        DeploymentSession deployment, INode standby, INode primary, CancellationToken cancellation)
    {
        var own = await deployment.SettingsOf(standby, cancellation).PatroniAsync().ConfigureAwait(false);
        var (shared, _) = await DrException
            .TryAsync(() => deployment.Patroni.GetConfigurationAsync(primary, cancellation)).ConfigureAwait(false);
        var methods = new ReplicaMethods(shared, own);
        return methods.InEffect is [var first, ..] && methods.UsesPgBackRest(first);
    }
}
