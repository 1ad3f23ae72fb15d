using ZabbixDR.Engine.Cluster;
using ZabbixDR.Engine.Observation.Diagnosis;
using ZabbixDR.Engine.Patroni;
using ZabbixDR.Engine.Patroni.Documents;
using ZabbixDR.Engine.Patroni.Promotion;

namespace ZabbixDR.Engine.Backups;

/// <summary>A switchover that costs no commit, no WAL and no running backup.</summary>
public sealed class GuardedSwitchover
{
    // The new primary must replay this before it takes writes: one WAL segment of the usual size.
    internal const long MostLag = 16 * 1024 * 1024;

    private readonly DeploymentSession _deployment;
    private readonly SwitchPatroniOver _switchover;
    private readonly bool _makesSynchronous;

    private GuardedSwitchover(DeploymentSession deployment, SwitchPatroniOver switchover, bool makesSynchronous) =>
        (_deployment, _switchover, _makesSynchronous) = (deployment, switchover, makesSynchronous);

    /// <summary>The current leader.</summary>
    public string Leader => _switchover.Leader;

    /// <summary>The member that becomes the leader.</summary>
    public string Candidate => _switchover.Candidate;

    /// <summary>The nodes of the leader and of the candidate.</summary>
    public IReadOnlyList<INode> Nodes => _switchover.Nodes;

    /// <summary>Finds the candidate, and checks that it can take over without a loss. Changes nothing.</summary>
    /// <param name="candidate">The member that becomes the leader; null for the one with the least lag.</param>
    /// <param name="acceptsLoss">Whether a member may take over whose tags keep it from being synchronous.</param>
    /// <param name="acceptsWalGap">Whether the primary may fail to archive its WAL.</param>
    /// <exception cref="DrException">
    /// <c>CandidateMayLackCommits</c>, and those of <see cref="RequireAsync"/> and <see cref="SwitchPatroniOver"/>.
    /// </exception>
    public static async Task<GuardedSwitchover> PrepareAsync(
        DeploymentSession deployment, string? candidate, bool acceptsLoss, bool acceptsWalGap,
        CancellationToken cancellation)
    {
        var switchover = await SwitchPatroniOver.PrepareAsync(deployment, candidate, cancellation)
            .ConfigureAwait(false);
        var standbys = await ReadReplication.RunAsync(deployment, cancellation).ConfigureAwait(false);
        var own = standbys.Where(one => one.Node == switchover.CandidateNode)
            .MaxBy(one => one.State == PgReplicationState.Streaming)!;
        await RequireAsync(deployment, switchover.Nodes[0], own, acceptsWalGap, cancellation).ConfigureAwait(false);
        var isNeeded = TemporarySyncMode.IsNeeded(switchover.Cluster, switchover.Candidate);
        var isPossible = PromotionRules.CanBeSynchronous(
            switchover.Cluster.Members.First(member => member.Name == switchover.Candidate));
        return isNeeded && !isPossible && !acceptsLoss
            ? throw CandidateMayLackCommits(
                own,
                "its tags keep it from being synchronous, so it would lack the last commits if it disconnected",
                "Remove nosync, sync_priority or nostream from its tags. Or accept that risk with "
                    + "Invoke-PatroniSwitchover -AcceptLoss.")
            : new(deployment, switchover, isNeeded && isPossible);
    }

    /// <summary>
    /// Switches over, and waits until the old leader is a replica. The candidate is synchronous at least meanwhile.
    /// </summary>
    /// <param name="timeLimit">The longest wait for each part.</param>
    /// <param name="progress">Receives what the switchover waits for.</param>
    /// <param name="cancellation">Ends the wait; the switchover goes on.</param>
    /// <exception cref="DrException">
    /// <c>StandbyNotSynchronized</c>, <c>RunHoldsNode</c>, and those of <see cref="SwitchPatroniOver"/>.
    /// </exception>
    public async Task<PatroniSwitchover> RunAsync(
        ChangePermit permit, TimeSpan timeLimit, IProgress<OperationProgress> progress, CancellationToken cancellation)
    {
        var work = await PatroniWork.BeginAsync(_deployment, Nodes, permit, 3 * timeLimit, cancellation)
            .ConfigureAwait(false);
        await using (work.ConfigureAwait(false))
        {
            var clock = ElapsedTimer.StartNew();
            var result = await (_makesSynchronous
                ? RunSynchronouslyAsync(work.Changes, timeLimit, progress, cancellation)
                : _switchover.RunAsync(work.Changes, timeLimit, progress, cancellation)).ConfigureAwait(false);
            await _switchover.OldLeaderBackAsync(timeLimit, progress, cancellation).ConfigureAwait(false);
            return result with { Elapsed = clock.Elapsed };
        }
    }

    /// <summary>The guards of every switchover.</summary>
    /// <param name="primary">The node of the primary.</param>
    /// <param name="standby">The candidate, as the primary has it. A standby misses a dead connection.</param>
    /// <param name="acceptsWalGap">Whether the primary may fail to archive its WAL.</param>
    /// <exception cref="DrException">
    /// <c>CandidateMayLackCommits</c>, <c>StandbyBehind</c>, <c>ArchivingFails</c>, <c>ServerLacksData</c>, and
    /// <c>LockHeld</c> while a backup runs.
    /// </exception>
    internal static async Task RequireAsync(
        DeploymentSession deployment, INode primary, PgStandby standby, bool acceptsWalGap,
        CancellationToken cancellation)
    {
        RequireStreaming(standby);
        var tried = $"Switching over to {standby.Name}";
        if (!acceptsWalGap
            && (await deployment.Postgres.GetArchiverAsync(primary, cancellation).ConfigureAwait(false)).IsFailing)
        {
            throw ArchivingFails(primary, tried);
        }

        if (deployment.Topology.PgBackRest is not null)
        {
            (await ConcurrentBackupCheck.ReadAsync(deployment, cancellation).ConfigureAwait(false)).RequireNone(tried);
            await ReadLostFiles.RequireNoneAsync(deployment, standby.Node!, cancellation).ConfigureAwait(false);
        }
    }

    internal static void RequireStreaming(PgStandby standby)
    {
        if (standby.State != PgReplicationState.Streaming)
        {
            throw CandidateMayLackCommits(
                standby,
                $"it does not stream from the primary, and may lack commits ({standby.Reason ?? $"{standby.State}"})",
                "Wait until Get-PgReplicationStatus shows it as Streaming. Get-DrScenario shows why it does not.");
        }

        if (standby.ReplayLagBytes > MostLag)
        {
            throw StandbyBehind(standby);
        }
    }

    private async Task<PatroniSwitchover> RunSynchronouslyAsync(
        PatroniChanges patroni, TimeSpan limit, IProgress<OperationProgress> progress, CancellationToken cancellation)
    {
        var settings = await _deployment.Patroni.GetConfigurationAsync(Nodes[0], cancellation).ConfigureAwait(false);
        var mode = TemporarySyncMode.For(_switchover.Cluster, settings);
        var isSwitching = false;
        try
        {
            progress.Report(new OperationProgress($"Making {Candidate} a synchronous standby"));
            await patroni.PatchConfigurationAsync(PatroniJson.Object(mode.Patch)!, cancellation).ConfigureAwait(false);
            isSwitching = await TemporarySyncMode.WaitAsync(_deployment, Nodes[0], Candidate, limit, cancellation)
                .ConfigureAwait(false);
            var result = isSwitching
                ? await _switchover.RunAsync(patroni, limit, progress, cancellation).ConfigureAwait(false)
                : throw TemporarySyncMode.StandbyNotSynchronized(Nodes[1].Name, Candidate, limit);
            isSwitching = false;
            return result;
        }
        catch (DrException failure) when (isSwitching)
        {
            throw failure.With(
                $"Patroni may still be switching over, so it stays synchronous. Afterwards: {mode.RevertCommand()}");
        }
        finally
        {
            if (!isSwitching)
            {
                await patroni.PatchConfigurationAsync(PatroniJson.Object(mode.Original)!, CancellationToken.None)
                    .ConfigureAwait(false);
            }
        }
    }

    /// <error>The candidate of a switchover may lack commits that the primary has confirmed.</error>
    private static DrException CandidateMayLackCommits(PgStandby standby, string why, string remedy) =>
        DrException.Refusal(DrErrorKind.Precondition, standby.Node, $"Switching over to {standby.Name}", why, remedy);

    /// <error>The standby has too much WAL to replay for a switchover.</error>
    private static DrException StandbyBehind(PgStandby standby) => DrException.Refusal(
        DrErrorKind.Precondition,
        standby.Node,
        "Checking the standby's lag",
        $"it has to replay {ByteSize.ToText(standby.ReplayLagBytes!.Value)} before it can accept writes",
        "Wait until Get-PgReplicationStatus shows less lag.");

    /// <error>The primary does not archive its WAL, so a switchover is refused.</error>
    private static DrException ArchivingFails(INode primary, string tried) => DrException.Refusal(
        DrErrorKind.Precondition,
        primary.Name,
        tried,
        "the primary does not archive its WAL, and would wait for archiving when it stops",
        "Find the cause with Debug-DrDeployment. Or run Invoke-PatroniSwitchover -AcceptWalGap, and then take a full "
            + "backup: the archive will lack the waiting WAL.")
        .Advising(RepairCmdlets.Switchover);
}
