using ZabbixDR.Engine.Cluster;
using ZabbixDR.Engine.Observation;
using ZabbixDR.Engine.Observation.Diagnosis;
using ZabbixDR.Engine.PgBackRest.Info;
using ZabbixDR.Engine.Recovery.Steps.Hosts;
using ZabbixDR.Engine.Runs.Locks;
using ZabbixDR.Engine.Runs.Prerequisites;
using ZabbixDR.Engine.Runs.Waits;

namespace ZabbixDR.Engine.Recovery.Steps.Patroni;

/// <summary>
/// Waits until a standby streams from the primary. Patroni leaves a diverged standby as it is if it cannot rewind it.
/// The step then has it rebuilt.
/// </summary>
internal sealed record WaitForReplica : NodeStep
{
    private static readonly TimeSpan s_pause = TimeSpan.FromSeconds(1);

    // Patroni begins a rewind within a few loops, once the primary has written a checkpoint.
    private static readonly TimeSpan s_rewindBegins = TimeSpan.FromMinutes(1);
    private static readonly TimeSpan s_betweenChecks = TimeSpan.FromSeconds(5);
    private static readonly string s_dropLink = WalVolume.Script("drop-wal-link.sh");
    private bool _isRebuilt;
    private bool _isUnlinked;

    public required string Primary { get; init; }

    /// <summary>Whether a later step links pg_wal again, if the standby is rebuilt.</summary>
    public bool IsWalLinkedLater { get; init; }

    /// <param name="node">The standby's node.</param>
    /// <param name="primary">The primary's node.</param>
    /// <param name="size">The size of the cluster, in bytes.</param>
    public static WaitForReplica Plan(INode node, INode primary, long size) => new()
    {
        Id = $"wait-replica-{node.Name}",
        Node = node.Name,
        What = $"Wait until it streams from {primary.Name}",
        Why = "If it has diverged from the primary, Patroni rewinds it. If Patroni cannot, its data is deleted and "
            + "copied again.",
        Commands =
        [
            "(PostgreSQL) SELECT received_tli, status FROM pg_stat_wal_receiver",
            "(Patroni, if it has diverged and cannot be rewound) POST /reinitialize",
            "(if pg_wal links to a folder that Patroni cannot remove) delete that link, and POST /reinitialize again",
            $"(PostgreSQL on {primary.Name}, if pg_basebackup waits for one) CHECKPOINT",
            ArchiveBypass.Command,
        ],
        Destructive = true,
        Idempotent = true,
        Proof = "PostgreSQL there is streaming on the primary's timeline.",
        Undo = "Not needed: a standby is a copy of the primary.",
        // A rewind reads what both servers wrote since the fork. A rebuild copies the whole cluster.
        TimeLimit = TimeSpan.FromMinutes(30) + TimeSpan.FromSeconds(size / (10 << 20)),
        Primary = primary.Name,
    };

    public override IEnumerable<string?> OtherNodes() => [Primary];

    public override IEnumerable<Prerequisite> Needs() => [new PatroniLoginNeeded(Node!) { IsOptional = true }];

    public override IEnumerable<AwaitedService> Awaits() => [new(Node!, NodeRole.Postgres)];

    public override IReadOnlyList<string> AcceptedPrimaries() => [Primary];

    // Patroni rebuilds a standby from the newest set, which may be later than the recovery's target.
    public override bool FailsWithoutBackup(string error) =>
        error is nameof(StandbyStillDiverged) or nameof(ReplicaBackupDamaged);

    public override async Task<StepState> LookAsync(CancellationToken cancellation)
    {
        var node = Deployment.Nodes.Get(Primary);
        var primary = await Deployment.Postgres.GetStatusAsync(node, cancellation).ConfigureAwait(false);
        var (receiver, failure) = await DrException.TryAsync(() => ReceiverAsync(cancellation)).ConfigureAwait(false);
        if (receiver?.Stream is not { } stream)
        {
            return StepState.NotDone(failure?.Message ?? "it is not streaming");
        }

        return stream.Status == "streaming" && stream.Timeline == primary.Timeline
            ? StepState.Done($"it streams timeline {stream.Timeline}")
            : StepState.NotDone(
                $"its stream is {stream.Status}, on timeline {stream.Timeline}; the primary is on {primary.Timeline}");
    }

    public override async Task DoAsync(IProgress<OperationMessage>? messages, CancellationToken cancellation)
    {
        // A standby that catches up may fill the link to a repository that is well.
        await using var bypass = Begin(new([Node!]) { Patience = ArchiveBypass.LongPatience }, messages);
        var (waited, diverged, nextCheck) = (ElapsedTimer.StartNew(), new ElapsedTimer(), TimeSpan.Zero);
        await Poll.UpTo(s_pause).UntilAsync(IsStreamingAsync, cancellation).ConfigureAwait(false);

        async Task<bool> IsStreamingAsync()
        {
            if ((await LookAsync(cancellation).ConfigureAwait(false)).IsDone)
            {
                return true;
            }

            var (status, _) = await DrException.TryAsync(() => Deployment.Patroni.GetStatusAsync(Seen, cancellation))
                .ConfigureAwait(false);
            if (status is { State: PatroniState.CreatingReplica })
            {
                diverged.Reset();
                var postgres = Deployment.Topology.Postgres!;
                await BaseBackupCheckpoint.HurryAsync(RunNodes.Change(Primary), postgres, cancellation)
                    .ConfigureAwait(false);
            }
            else if (status is { IsPrimary: false, Paused: false } && waited.Elapsed >= nextCheck)
            {
                await RebuildIfStuckAsync(diverged, messages, cancellation).ConfigureAwait(false);
                nextCheck = waited.Elapsed + s_betweenChecks;
            }
            else if (status is { IsRunningPrimary: true })
            {
                await RefuseIfPromotedAsync(cancellation).ConfigureAwait(false);
            }

            return false;
        }
    }

    // An old primary may run for a moment beside the new one, until Patroni demotes it. But if the plan's primary is
    // in recovery meanwhile, Patroni has failed over, and the stream would never begin.
    private async Task RefuseIfPromotedAsync(CancellationToken cancellation)
    {
        var primary = Deployment.Nodes.Get(Primary);
        if ((await Deployment.Postgres.GetStatusAsync(primary, cancellation).ConfigureAwait(false)).IsInRecovery)
        {
            var (status, _) = await DrException.TryAsync(() => Deployment.Patroni.GetStatusAsync(primary, cancellation))
                .ConfigureAwait(false);
            throw StandbyWasPromoted(status?.Name ?? Primary);
        }
    }

    private async Task RebuildIfStuckAsync(
        ElapsedTimer diverged, IProgress<OperationMessage>? messages, CancellationToken cancellation)
    {
        var finding = StandbyDivergence.FindAsync(Deployment, Seen, Deployment.Nodes.Get(Primary), cancellation);
        if (await finding.ConfigureAwait(false) is not { } evidence)
        {
            diverged.Reset();
            return;
        }

        diverged.Start();
        var obstacle = _isRebuilt ? null : await FindObstacleAsync(cancellation).ConfigureAwait(false);
        if (obstacle is null && diverged.Elapsed < s_rewindBegins)
        {
            return;
        }

        if (_isRebuilt && !await TryUnlinkWalAsync(cancellation).ConfigureAwait(false))
        {
            throw StandbyStillDiverged(evidence);
        }

        var patroni = await RunNodes.ChangePatroniAsync(Node!, cancellation).ConfigureAwait(false);
        await RequireIntactBackupAsync(evidence, cancellation).ConfigureAwait(false);
        var ofLink = IsWalLinkedLater
            ? null
            : await WalLink.FindWarningAsync(Deployment.Topology, Seen, cancellation).ConfigureAwait(false);
        try
        {
            // Without force, Patroni refuses while it rewinds.
            await patroni.ReinitializeAsync(_isUnlinked || obstacle is not null, cancellation).ConfigureAwait(false);
        }
        catch (DrException refusal) when (refusal.Kind == DrErrorKind.Busy)
        {
            return;
        }

        _isRebuilt = true;
        diverged.Reset();
        var why = obstacle ?? "Patroni's log there shows why";
        var warning = _isUnlinked
            ? $"Rebuilding {Node} again, without the link pg_wal: {evidence}, and Patroni cannot remove the folder "
                + "behind that link."
            : $"Rebuilding {Node}: {evidence}, and Patroni cannot rewind it ({why}). {ofLink}".Trim();
        messages?.Report(new OperationMessage(IsWarning: true, warning));
    }

    // Patroni has deleted the WAL behind the link, but has left the data. pg_basebackup refuses such a directory, so
    // each further rebuild would fail too. Without the link, Patroni can remove the data.
    private async Task<bool> TryUnlinkWalAsync(CancellationToken cancellation)
    {
        var finding = WalLink.FindUnremovableAsync(Deployment.Topology, Seen, cancellation);
        if (await finding.ConfigureAwait(false) is not var (link, target) || _isUnlinked)
        {
            return false;
        }

        var drop = new ChangingCommand("sh", "-c", s_dropLink, "zabbixdr", link, target)
        {
            User = Deployment.Topology.Postgres!.User,
            Title = "a script that removes the link pg_wal",
        };
        await Changed.RunAsync(drop, cancellation).ConfigureAwait(false);
        (_isUnlinked, _isRebuilt) = (true, false);
        return true;
    }

    private async Task RequireIntactBackupAsync(string evidence, CancellationToken cancellation)
    {
        if (Deployment.Topology.PgBackRest is null)
        {
            return;
        }

        var primary = Deployment.Nodes.Get(Primary);
        var (content, _) = await DrException
            .TryAsync(() => Deployment.PgBackRest.ReadAsync(primary, null, cancellation)).ConfigureAwait(false);
        content = await MissingFiles.TryAddAsync(Deployment, primary, content ?? new([], []), cancellation)
            .ConfigureAwait(false);
        if (ReplicaBackup.Among(content.BackupsOf(null)) is { IsDamaged: true } set
            && await RebuildCheck.UsesBackupAsync(Deployment, Seen, primary, cancellation).ConfigureAwait(false))
        {
            throw ReplicaBackupDamaged(evidence, set);
        }
    }

    private async Task<string?> FindObstacleAsync(CancellationToken cancellation)
    {
        try
        {
            var cluster = await Deployment.Patroni.GetClusterAsync(cancellation).ConfigureAwait(false);
            return cluster.Members.FirstOrDefault(member => member.Name == cluster.Leader) is { } leader
                ? await RewindTrial.FindObstacleAsync(Deployment, Seen, leader, cancellation).ConfigureAwait(false)
                : null;
        }
        catch (DrException)
        {
            // It is not known, so Patroni gets its time.
            return null;
        }
    }

    /// <error>Patroni has promoted the server that a run waits for as a standby.</error>
    private DrException StandbyWasPromoted(string member) => DrException.Of(
        DrErrorKind.Precondition,
        Node,
        What,
        $"it is the primary now, and {Primary} is a standby",
        $"Find the cause in Patroni's log on {Primary}. Then run Invoke-PatroniSwitchover -Candidate {member}.")
        .Advising(RepairCmdlets.Switchover);

    /// <error>The standby diverges from the primary even after Patroni rebuilt it.</error>
    private DrException StandbyStillDiverged(string evidence) => DrException.Of(
        DrErrorKind.Precondition,
        Node,
        What,
        $"Patroni has rebuilt it, but {evidence}",
        "Its create_replica_methods restore a backup of another timeline. Put basebackup first, and reload Patroni.");

    /// <error>A standby needs a rebuild, and Patroni would restore a damaged backup set.</error>
    private DrException ReplicaBackupDamaged(string evidence, PgBackRestBackup set) => DrException.Of(
        DrErrorKind.Precondition,
        Node,
        What,
        $"it needs a rebuild ({evidence}), but Patroni would restore {set.Label}, which {SetDamage.Describe(set)}",
        $"End this run with Stop-DrRun. Then run Invoke-PgBackRestBackup -Type Full -Repository {set.Repository}, and "
            + "follow Get-DrScenario.");

    private async Task<Received> ReceiverAsync(CancellationToken cancellation) =>
        new(await Deployment.Postgres.GetReceiverAsync(Seen, cancellation).ConfigureAwait(false));

    private sealed record Received(PgWalReceiver? Stream);
}
