using ZabbixDR.Engine.Backups.Keeping;
using ZabbixDR.Engine.Cluster;
using ZabbixDR.Engine.Observation;
using ZabbixDR.Engine.Observation.History;
using ZabbixDR.Engine.PgBackRest;
using ZabbixDR.Engine.PgBackRest.Repository;
using ZabbixDR.Engine.Runs.Locks;

namespace ZabbixDR.Engine.Backups;

/// <summary>
/// Takes a backup on the primary, or on the repository's host if there is one: pgBackRest refuses to work elsewhere.
/// Prepared first, so that the question to the user names the real node and the exact command.
/// </summary>
public sealed class TakeBackup
{
    private readonly DeploymentSession _deployment;
    private readonly BackupRequest _request;
    private readonly PrimaryNode _primary;
    private readonly ConcurrentBackupCheck _concurrent;
    private readonly BackupSpaceEstimate? _space;

    private TakeBackup(
        DeploymentSession deployment,
        BackupRequest request,
        PrimaryNode primary,
        INode node,
        ConcurrentBackupCheck concurrent,
        BackupSpaceEstimate? space)
    {
        _deployment = deployment;
        _request = request;
        _primary = primary;
        Node = node;
        _concurrent = concurrent;
        _space = space;
        Command = deployment.PgBackRest.BackupCommand(node, WithoutExpiry);
    }

    // The expiry follows when the new set is known: pgBackRest would replace the last sound set with a damaged one.
    private BackupRequest WithoutExpiry => _request with { KeepsAll = true };

    private IReadOnlyList<string> Warnings { get; init; } = [];

    /// <summary>The node that runs the backup.</summary>
    public INode Node { get; }

    public string Stanza => _deployment.PgBackRest.Stanza;

    /// <summary>The command that takes the backup.</summary>
    public ChangingCommand Command { get; }

    /// <summary>The work on the node, for the question to the user.</summary>
    public string Action => _concurrent.Running is [var other, ..]
        ? $"Wait up to {_request.WaitLimit} for {other}; then back up with: {Command}"
        : $"Back up with: {Command}";

    /// <summary>
    /// Finds the primary. Verifies on the node that will run the backup that the repository is the one of the topology,
    /// that it has enough space, and that no other pgBackRest works on it. Changes nothing.
    /// </summary>
    /// <exception cref="DrException">
    /// <c>SectionMissing</c>, <c>RepositoryUnknown</c>, those of <see cref="FindPrimary"/> and
    /// <see cref="RepositoryGuard"/>, <c>RunHoldsNode</c>; <c>LockHeld</c>, unless the request allows to wait;
    /// <c>ServerReplaced</c> and <c>TimelineStillWritten</c>, unless the request takes over;
    /// <c>BackupRoomMissing</c>, unless the request skips this check. For a set that is to be kept, also those of
    /// <see cref="RetentionGuard.RequireAsync"/>.
    /// </exception>
    public static async Task<TakeBackup> PrepareAsync(
        DeploymentSession deployment, BackupRequest request, CancellationToken cancellation)
    {
        // Throws before any node is asked if the deployment has no pgBackRest.
        _ = deployment.PgBackRest;

        // Without a number, pgBackRest backs up into the first repository.
        var number = request.Repository ?? deployment.Topology.PgBackRest!.Repository.Number;
        var repository = RepositoryHost.Demand(deployment.Topology, number);
        var warnings = request.Keep is null
            ? []
            : await RetentionGuard.RequireAsync(deployment, repository, cancellation).ConfigureAwait(false);
        var primary = await FindPrimary.RunAsync(deployment, cancellation).ConfigureAwait(false);
        var node = RepositoryHost.Of(deployment, repository) ?? primary.Node;
        await RepositoryGuard.DemandAsync(node, repository, cancellation).ConfigureAwait(false);
        var tried = $"Backing up the stanza {deployment.PgBackRest.Stanza}";
        foreach (var involved in new[] { node, primary.Node }.Distinct())
        {
            await SharedNode.DemandFreeAsync(involved, tried, cancellation).ConfigureAwait(false);
        }

        var concurrent = await ConcurrentBackupCheck.ReadAsync(deployment, cancellation).ConfigureAwait(false);
        if (request.WaitLimit is null)
        {
            concurrent.RequireNone(tried);
        }

        // pgBackRest reports a fault of the repository itself. If it works after all, the record stays as it is.
        var (content, _) = await DrException.TryAsync(
            () => deployment.PgBackRest.ReadWithinAsync(node, null, deployment.Limits().Usual, cancellation))
            .ConfigureAwait(false);
        if (content is { Repositories: [_, ..] })
        {
            var history = RequireInService
                .ForBackupAsync(deployment, primary, content, number, request.TakesOver, tried, cancellation);
            var record = await history.ConfigureAwait(false);
            request = request with { History = content.Repositories.Contains(number) ? record : null };
        }

        var space = await BackupSpaceEstimate.ReadAsync(deployment, node, request, cancellation).ConfigureAwait(false);
        return space is null || space.Estimate <= space.Free || request.SkipSpaceCheck
            ? new TakeBackup(deployment, request, primary, node, concurrent, space) { Warnings = warnings }
            : throw PgBackRestErrors.BackupRoomMissing(node.Name, deployment.PgBackRest.Stanza, $"{space}");
    }

    /// <summary>
    /// Takes the backup, reads the new set back, and verifies that it is of this database. Only then removes the sets
    /// beyond the retention, unless the new set is damaged.
    /// </summary>
    /// <param name="messages">Receives pgBackRest's messages.</param>
    /// <param name="cancellation">Ends pgBackRest, on the node too.</param>
    /// <exception cref="DrException">
    /// <c>RunHoldsNode</c>, <c>LockHeld</c>; those of <see cref="PgBackRestWork.BackUpAsync"/> and
    /// <see cref="PgBackRestClient.ProveAsync"/>; <c>OtherDatabaseBackedUp</c>, <c>BackupLacksFiles</c>.
    /// </exception>
    public async Task<PgBackRestBackup> RunAsync(
        ChangePermit permit,
        IProgress<OperationProgress>? progress,
        IProgress<OperationMessage>? messages,
        CancellationToken cancellation)
    {
        ReportUnknown(messages);
        if (_request.WaitLimit is { } limit)
        {
            var tried = $"Backing up the stanza {Stanza}";
            await ConcurrentBackupCheck.WaitAsync(_deployment, tried, limit, progress, cancellation)
                .ConfigureAwait(false);
        }

        var client = _deployment.PgBackRest.AtMost(_request.TimeLimit);
        var changing = await _deployment.Nodes.ChangingAsync(Node, permit, cancellation).ConfigureAwait(false);
        var node = await SharedNode.OfAsync(changing, cancellation).ConfigureAwait(false);
        var dead = await BackupConnections
            .FindDeadAsync(_deployment, Node, Node.Name == _primary.Node.Name, messages, cancellation)
            .ConfigureAwait(false);
        foreach (var (server, failure, _) in dead)
        {
            messages?.Report(new(IsWarning: true, $"This backup does not wait for {server.Host}: {failure}"));
        }

        var lacksFiles = await MarkEarlierSetsAsync(client, node, cancellation).ConfigureAwait(false);
        var request = WithoutExpiry with
        {
            SkippedServers = [.. dead.Select(one => one.Server.Number)],

            // A standby that has lost a file re-creates it with empty pages, which no backup would notice.
            IsFromPrimary = _request.IsFromPrimary || lacksFiles,
        };
        var label = await client.WorkOn(node).BackUpAsync(request, progress, messages, cancellation)
            .ConfigureAwait(false);
        progress?.Report(new OperationProgress($"Reading back {label}", 1));
        var backup = await client.ProveAsync(node, label, _request.Repository, cancellation).ConfigureAwait(false);
        if (backup.SystemIdentifier != _primary.SystemIdentifier)
        {
            throw OtherDatabaseBackedUp(backup);
        }

        var (compared, unknown) = await DrException.TryAsync(
            () => MissingFiles.CompareNewAsync(_deployment, _primary.Node, backup, cancellation)).ConfigureAwait(false);
        if (compared is null)
        {
            messages?.Report(new(IsWarning: true, $"Nothing was expired. {unknown!.Message}"));
        }
        else if (compared.IsDamaged)
        {
            var marked = await MissingFiles.MarkAsync(_deployment, node, compared, cancellation).ConfigureAwait(false);
            throw PgBackRestErrors.BackupLacksFiles(Node.Name, marked);
        }
        else if (!_request.KeepsAll)
        {
            progress?.Report(new OperationProgress("Expiring the sets beyond the retention", 1));
            await ExpireAllAsync(client, node, backup, messages, cancellation).ConfigureAwait(false);
        }

        return backup;
    }

    // Only the newest sets are compared with the catalog, so a finding would be forgotten behind the new set.
    // pgBackRest reports a fault of the repository itself, so nothing here may keep the backup from starting.
    private async Task<bool> MarkEarlierSetsAsync(PgBackRestClient client, IChangingNode node, CancellationToken stop)
    {
        var number = _request.Repository ?? _deployment.Topology.PgBackRest!.Repository.Number;
        var (content, _) = await DrException.TryAsync(() => client.ReadAsync(node, number, stop)).ConfigureAwait(false);
        content = await MissingFiles.TryAddAsync(_deployment, _primary.Node, content ?? new([], []), stop)
            .ConfigureAwait(false);
        var lacking = content.Backups.Where(set => set.MissingFiles.Count > 0).ToList();
        foreach (var set in lacking)
        {
            await DrException.TryAsync(() => MissingFiles.MarkAsync(_deployment, node, set, stop))
                .ConfigureAwait(false);
        }

        return lacking.Count > 0;
    }

    private void ReportUnknown(IProgress<OperationMessage>? messages)
    {
        foreach (var warning in Warnings)
        {
            messages?.Report(new OperationMessage(true, warning));
        }

        foreach (var failure in _concurrent.Unknown)
        {
            messages?.Report(new OperationMessage(
                true, $"It is unknown whether another pgBackRest is using the stanza: {failure.Message}"));
        }

        var primary = _primary.Node.Name;
        foreach (var failure in _primary.Unknown)
        {
            messages?.Report(new OperationMessage(
                true, $"It is unknown whether a server other than {primary} accepts writes: {failure.Message}"));
        }

        var space = _space is null ? "It is unknown whether there is enough space for the set." : $"Space: {_space}.";
        messages?.Report(new OperationMessage(false, space));
    }

    private async Task ExpireAllAsync(
        PgBackRestClient client,
        IChangingNode node,
        PgBackRestBackup made,
        IProgress<OperationMessage>? messages,
        CancellationToken cancellation)
    {
        var (configured, unread) = await DrException.TryAsync(
            _deployment.SettingsOf(Node, cancellation).PgBackRestAsync).ConfigureAwait(false);
        if (unread is { Kind: not DrErrorKind.NotFound })
        {
            messages?.Report(new(true, $"Nothing was expired, since expire-auto could not be read. {unread.Message}"));
            return;
        }

        if (configured is { File.ExpiresAfterBackup: false })
        {
            return;
        }

        // A fault in one repository must not fill the disk of another.
        var reached = RepositoryHost.ReachedBy(_deployment.Topology, Node.Definition);
        int?[] numbers = _request.Repository is null && reached.Count > 1
            ? [.. reached.Select(one => (int?)one.Number)]
            : [_request.Repository];
        DrException? failed = null;
        foreach (var request in numbers.Select(number => new ExpireRequest(null, number, _request.TimeLimit)))
        {
            try
            {
                await ExpireAsync(client, node, request, messages, cancellation).ConfigureAwait(false);
            }
            catch (DrException failure) when (failure.Id == nameof(KeepErrors.RetentionOutdated))
            {
                messages?.Report(new(IsWarning: true, $"The backup is complete. {failure.Message}"));
            }
            catch (DrException failure)
            {
                var command = _deployment.PgBackRest.ExpireCommand(node, request);
                failed ??= PgBackRestErrors.ExpireFailed(node.Name, command, made.Label, failure);
            }
        }

        if (failed is not null)
        {
            throw failed;
        }
    }

    private async Task ExpireAsync(
        PgBackRestClient client,
        IChangingNode node,
        ExpireRequest request,
        IProgress<OperationMessage>? messages,
        CancellationToken cancellation)
    {
        var content = await client.ReadAsync(node, request.Repository, cancellation).ConfigureAwait(false);
        content = await HistoryInService.AddAsync(_deployment, _primary.Identity, content, cancellation)
            .ConfigureAwait(false);
        var expiries = await Expiry.PrepareAsync(_deployment, node, request, content, cancellation)
            .ConfigureAwait(false);
        if (KeepValidSets.Why(content.Backups, expiries) is { } why)
        {
            messages?.Report(new OperationMessage(
                true, $"Nothing was expired: {why}. The repository keeps more sets than the retention requires."));
            return;
        }

        foreach (var expiry in expiries)
        {
            await expiry.RunAsync(client, node, messages, cancellation).ConfigureAwait(false);
            foreach (var labels in expiry.Sets.GroupBy(set => set.Repository, set => set.Label))
            {
                var text = $"Expired in repository {labels.Key}: {string.Join(", ", labels)}.";
                messages?.Report(new(IsWarning: false, text) { IsNotice = true });
            }
        }
    }

    /// <error>The new backup set does not belong to the primary's database.</error>
    private DrException OtherDatabaseBackedUp(PgBackRestBackup backup) => DrException.Of(
        DrErrorKind.InvalidData,
        Node.Name,
        $"Backing up stanza {Stanza}",
        $"the set {backup.Label} belongs to the database {backup.SystemIdentifier}, "
        + $"but the primary's database is {_primary.SystemIdentifier}",
        "pgBackRest's pg1-path or pg1-port on the node points to another PostgreSQL server. "
        + "Correct it, then take another backup.");
}
