using ZabbixDR.Engine.Patroni;
using ZabbixDR.Engine.Runs.Waits.Logs;

namespace ZabbixDR.Engine.Cluster;

/// <summary>Has Patroni delete a replica's data and copy it again. Refuses to do so with the leader.</summary>
public sealed class ResetPatroniMember
{
    private const string CreatedBy = "replica has been created using ";
    private readonly DeploymentSession _deployment;
    private readonly PatroniTarget _target;
    private IChangingNode? _primary;

    private ResetPatroniMember(DeploymentSession deployment, PatroniTarget target)
    {
        _deployment = deployment;
        _target = target;
    }

    public PatroniMember Member => _target.Member;

    public INode Node => _target.Node;

    /// <summary>Finds the member and checks that it can be reinitialized. Changes nothing.</summary>
    /// <exception cref="DrException">
    /// <c>PatroniMemberUnknown</c>; <c>LeaderNotReset</c>; <c>NoLeaderToCopy</c>.
    /// </exception>
    public static ResetPatroniMember Of(DeploymentSession deployment, PatroniCluster cluster, string name)
    {
        var target = PatroniTarget.Of(deployment, cluster, name);
        if (target.Leads)
        {
            throw LeaderNotReset(target);
        }

        return cluster.Leader is null ? throw NoLeaderToCopy(target) : new ResetPatroniMember(deployment, target);
    }

    /// <summary>Reinitializes the member.</summary>
    /// <param name="force">Whether Patroni cancels what it is already doing with the member.</param>
    /// <param name="wait">
    /// The longest wait until the member streams; null for no wait. The time needed grows with the database.
    /// </param>
    /// <param name="progress">Receives the member's state.</param>
    /// <param name="cancellation">Ends the wait; Patroni goes on.</param>
    /// <exception cref="DrException">
    /// Those of <see cref="PatroniChanges"/>; <c>ReplicaNotRebuilt</c>; <c>RunHoldsNode</c>.
    /// </exception>
    public async Task<PatroniReset> RunAsync(
        ChangePermit permit,
        bool force,
        TimeSpan? wait,
        IProgress<OperationProgress> progress,
        CancellationToken cancellation)
    {
        var clock = ElapsedTimer.StartNew();
        var longest = (wait ?? TimeSpan.Zero) + TimeSpan.FromMinutes(2);
        var work = await PatroniWork.BeginAsync(_deployment, [_target.Node], permit, longest, cancellation)
            .ConfigureAwait(false);
        await using (work.ConfigureAwait(false))
        {
            var before = await _deployment.Patroni.GetStatusAsync(_target.Node, cancellation).ConfigureAwait(false);
            await work.Changes.ReinitializeAsync(force, cancellation).ConfigureAwait(false);
            var reset = new PatroniReset
            {
                Member = Member.Name,
                State = PatroniState.CreatingReplica,
                Elapsed = clock.Elapsed,
            };
            if (wait is not { } limit)
            {
                return reset;
            }

            var back = await PatroniTarget.UntilAsync(
                _deployment.Patroni,
                _target.Node,
                status => IsBackAsync(before, status, permit, cancellation),
                limit,
                state => progress.Report(new OperationProgress(state)),
                cancellation).ConfigureAwait(false);
            var log = await LogAsync(clock.Elapsed, cancellation).ConfigureAwait(false);
            return back is null ? throw ReplicaNotRebuilt(limit, log) : reset with
            {
                Method = MethodIn(LogRecords.Read(log).Select(line => line.Text)),
                State = PatroniState.Streaming,
                StartedAt = back.StartedAt,
                Elapsed = clock.Elapsed,
            };
        }
    }

    private async Task<bool> IsBackAsync(
        PatroniStatus before, PatroniStatus now, ChangePermit permit, CancellationToken cancellation)
    {
        if (now.State == PatroniState.CreatingReplica)
        {
            _primary ??= (await DrException.TryAsync(FindPrimaryAsync).ConfigureAwait(false)).Value;
            if (_primary is not null)
            {
                await BaseBackupCheckpoint.HurryAsync(_primary, _deployment.Topology.Postgres!, cancellation)
                    .ConfigureAwait(false);
            }
        }

        return now.IsRunningReplica && now.StartedAt is not null && now.StartedAt != before.StartedAt
            && await PatroniTarget.IsStreamingAsync(_deployment, _target.Node, cancellation).ConfigureAwait(false);

        async Task<IChangingNode> FindPrimaryAsync()
        {
            var primary = await FindPrimary.RunAsync(_deployment, cancellation).ConfigureAwait(false);
            return await _deployment.Nodes.ChangingAsync(primary.Node, permit, cancellation).ConfigureAwait(false);
        }
    }

    // Patroni reports the method only in its log (patroni/postgresql/bootstrap.py, create_replica).
    private static string? MethodIn(IEnumerable<string> log) =>
        log.LastOrDefault(line => line.Contains(CreatedBy, StringComparison.Ordinal)) is { } line
            ? line[(line.IndexOf(CreatedBy, StringComparison.Ordinal) + CreatedBy.Length)..].Trim()
            : null;

    private async Task<IReadOnlyList<string>> LogAsync(TimeSpan since, CancellationToken cancellation)
    {
        var paths = await _deployment.SettingsOf(_target.Node, cancellation).PathsAsync().ConfigureAwait(false);
        var unit = paths.PatroniUnit;
        var seconds = Math.Ceiling(since.TotalSeconds + 1).ToString(CultureInfo.InvariantCulture);
        var command = new ObservingCommand(
            "journalctl", "--no-pager", "--quiet", "--output=cat", $"--unit={unit}", $"--since=-{seconds}s")
        {
            User = "root",
        };
        return [.. (await _target.Node.RunAsync(command, cancellation).ConfigureAwait(false)).Lines];
    }

    /// <error>The member is the leader, which cannot be reinitialized.</error>
    private static DrException LeaderNotReset(PatroniTarget target) => DrException.Refusal(
        DrErrorKind.Precondition,
        target.Node.Name,
        "Reinitializing the replica",
        $"{target.Member.Name} is the leader, and the replicas are copied from its data",
        "Name a replica, or switch over to another member first (Invoke-PatroniSwitchover).")
        .Advising(RepairCmdlets.Switchover);

    /// <error>The cluster has no leader from which to reinitialize the replica.</error>
    private static DrException NoLeaderToCopy(PatroniTarget target) => DrException.Refusal(
        DrErrorKind.Precondition,
        target.Node.Name,
        "Reinitializing the replica",
        "the cluster has no leader to copy from, and this replica may have the only data left",
        "Wait until Get-PatroniCluster shows a leader, or recover one first.");

    /// <error>The reinitialized replica did not start streaming in time.</error>
    private DrException ReplicaNotRebuilt(TimeSpan limit, IReadOnlyList<string> log) => DrException.Of(
        DrErrorKind.Timeout,
        _target.Node.Name,
        "Reinitializing the replica",
        $"it is still not streaming after {limit:g}; the last lines of Patroni's log: "
            + string.Join(" | ", log.TakeLast(3)),
        "Patroni continues by itself; a large database takes longer than -Timeout. Check Get-PatroniCluster, and look "
        + "for a failed method in Patroni's log on that node.");
}
