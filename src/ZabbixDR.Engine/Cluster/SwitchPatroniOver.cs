using ZabbixDR.Engine.Patroni;
using ZabbixDR.Engine.Patroni.Promotion;
using ZabbixDR.Engine.Zabbix;

namespace ZabbixDR.Engine.Cluster;

/// <summary>A switchover: hands leadership to another member while both are healthy.</summary>
internal sealed class SwitchPatroniOver
{
    private static readonly TimeSpan s_pause = TimeSpan.FromMilliseconds(200);
    private readonly DeploymentSession _deployment;
    private readonly PatroniCluster _cluster;
    private readonly PrimaryNode _old;
    private readonly PatroniTarget _leader;
    private readonly PatroniTarget _candidate;

    private SwitchPatroniOver(
        DeploymentSession deployment,
        PatroniCluster cluster,
        PrimaryNode old,
        PatroniTarget leader,
        PatroniTarget candidate)
    {
        _deployment = deployment;
        _cluster = cluster;
        _old = old;
        _leader = leader;
        _candidate = candidate;
    }

    /// <summary>The current leader.</summary>
    public string Leader => _leader.Member.Name;

    /// <summary>The member that becomes the leader.</summary>
    public string Candidate => _candidate.Member.Name;

    /// <summary>The nodes of the leader and of the candidate.</summary>
    public IReadOnlyList<INode> Nodes => [_leader.Node, _candidate.Node];

    /// <summary>The node of the current leader.</summary>
    internal string LeaderNode => _leader.Node.Name;

    /// <summary>The node of the member that becomes the leader.</summary>
    internal string CandidateNode => _candidate.Node.Name;

    /// <summary>The cluster, as Patroni reported it.</summary>
    internal PatroniCluster Cluster => _cluster;

    /// <summary>Finds the primary and the candidate, and checks that it can take over. Changes nothing.</summary>
    /// <param name="candidate">The member that becomes the leader; null for the one with the least lag.</param>
    /// <exception cref="DrException">
    /// <c>CandidateUnfit</c>, <c>CandidateCannotServe</c>, <c>NoCandidate</c>, <c>LeaderUnclear</c>,
    /// <c>PatroniMemberUnknown</c>, and those of <see cref="FindPrimary"/>.
    /// </exception>
    internal static Task<SwitchPatroniOver> PrepareAsync(
        DeploymentSession deployment, string? candidate, CancellationToken cancellation) =>
        PrepareAsync(deployment, candidate, willBeSynchronous: false, cancellation);

    /// <summary>The same for a plan that may make the candidate synchronous before it switches over.</summary>
    internal static async Task<SwitchPatroniOver> PrepareAsync(
        DeploymentSession deployment, string? candidate, bool willBeSynchronous, CancellationToken cancellation)
    {
        var looking = ReadClusterAsync(deployment.Patroni.GetClusterAsync, candidate, cancellation);
        var primary = await FindPrimary.RunAsync(deployment, cancellation).ConfigureAwait(false);
        var cluster = await looking.ConfigureAwait(false);
        var leader = PatroniTarget.Of(deployment, cluster, cluster.Leader ?? throw LeaderUnclear(cluster, primary));
        if (leader.Node.Name != primary.Node.Name)
        {
            throw LeaderUnclear(cluster, primary);
        }

        var assumed = willBeSynchronous ? cluster with { SynchronousMode = PatroniSynchronousMode.Off } : cluster;
        var next = candidate is null ? Best(deployment, assumed) : Named(deployment, assumed, candidate);

        // Without its PostgreSQL's answer, the new primary could not be verified after the switchover.
        if (primary.Unknown.FirstOrDefault(failure => failure.Node == next.Node.Name) is { } unknown)
        {
            throw CandidateUnfit(next, $"its PostgreSQL does not answer ({unknown.Finding})");
        }

        var software = await Task.WhenAll(ReadAsync(next.Node), ReadAsync(primary.Node)).ConfigureAwait(false);
        return software[1].Value is { } serving
            && (DatabaseSoftware.Against(software[0], serving) ?? software[0].Unknown?.Finding) is { } unfit
            ? throw CandidateCannotServe(next, unfit)
            : new SwitchPatroniOver(deployment, cluster, primary, leader, next);

        async Task<Fact<DatabaseSoftware>> ReadAsync(INode node) => await DrException
            .TryAsync(() => DatabaseSoftware.ReadAsync(deployment.Postgres, node, cancellation)).ConfigureAwait(false);
    }

    /// <summary>Switches over, waits until the candidate is the primary, and measures the outage.</summary>
    internal async Task<PatroniSwitchover> RunAsync(
        PatroniChanges changes,
        TimeSpan timeLimit,
        IProgress<OperationProgress> progress,
        CancellationToken cancellation)
    {
        var startedAt = Clock.Now;
        using var watching = CancellationTokenSource.CreateLinkedTokenSource(cancellation);
        var clock = ElapsedTimer.StartNew();
        var lastWrite = LastWriteAsync(clock, watching.Token);
        var firstWrite = FirstWriteAsync(clock, watching.Token);
        try
        {
            progress.Report(new OperationProgress($"Switching over from {Leader} to {Candidate}"));
            await changes.SwitchoverAsync(Leader, Candidate, timeLimit, cancellation).ConfigureAwait(false);
            progress.Report(new OperationProgress($"Waiting for PostgreSQL on {Candidate}"));
            var primary = await NewPrimaryAsync(timeLimit, cancellation).ConfigureAwait(false);
            await Task.WhenAll(lastWrite, firstWrite).WaitAsync(timeLimit, Clock.Provider, cancellation)
                .ConfigureAwait(false);
            return new PatroniSwitchover
            {
                Scope = _cluster.Scope,
                OldLeader = Leader,
                NewLeader = Candidate,
                TimelineBefore = _old.Timeline,
                TimelineAfter = primary.Timeline,
                Outage = await firstWrite.ConfigureAwait(false) - await lastWrite.ConfigureAwait(false),
                Elapsed = clock.Elapsed,
                StartedAt = startedAt,
            };
        }
        finally
        {
            await watching.CancelAsync().ConfigureAwait(false);
            Task measuring = Task.WhenAll(lastWrite, firstWrite);
            await measuring.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    // Takes the time before each question, not after its answer, so that the outage is never reported too short.
    private async Task<TimeSpan> LastWriteAsync(ElapsedTimer clock, CancellationToken cancellation)
    {
        var last = TimeSpan.Zero;
        await Poll.UpTo(s_pause).UntilAsync(HasStoppedAsync, cancellation).ConfigureAwait(false);
        return last;

        async Task<bool> HasStoppedAsync()
        {
            var asked = clock.Elapsed;
            var isWritable = await IsWritableAsync(_leader, cancellation).ConfigureAwait(false);
            last = isWritable ? asked : last;
            return !isWritable;
        }
    }

    private async Task<TimeSpan> FirstWriteAsync(ElapsedTimer clock, CancellationToken cancellation)
    {
        await Poll.UpTo(s_pause).UntilAsync(() => IsWritableAsync(_candidate, cancellation), cancellation)
            .ConfigureAwait(false);
        return clock.Elapsed;
    }

    private async Task<bool> IsWritableAsync(PatroniTarget target, CancellationToken cancellation) =>
        (await DrException.TryAsync(() => _deployment.Postgres.GetStatusAsync(target.Node, cancellation))
            .ConfigureAwait(false)).Value is { IsInRecovery: false };

    private async Task<PrimaryNode> NewPrimaryAsync(TimeSpan limit, CancellationToken cancellation)
    {
        var find = () => DrException.TryAsync(() => FindPrimary.RunAsync(_deployment, cancellation));
        var (primary, failure) = await Poll.UpTo(s_pause).For(limit)
            .UntilAsync(find, attempt => attempt.Value?.Node.Name == _candidate.Node.Name, cancellation)
            .ConfigureAwait(false);
        return primary?.Node.Name == _candidate.Node.Name ? primary : throw NewPrimaryUnproven(limit, failure);
    }

    /// <summary>Waits until the old leader streams from the new one.</summary>
    internal async Task OldLeaderBackAsync(
        TimeSpan limit, IProgress<OperationProgress> progress, CancellationToken cancellation)
    {
        var back = await PatroniTarget.UntilAsync(
            _deployment.Patroni,
            _leader.Node,
            async status => status.IsRunningReplica
                && await PatroniTarget.IsStreamingAsync(_deployment, _leader.Node, cancellation).ConfigureAwait(false),
            limit,
            state => progress.Report(new OperationProgress(state)),
            cancellation).ConfigureAwait(false);
        if (back is null)
        {
            throw OldLeaderNotBack(limit);
        }
    }

    // Patroni publishes the position of a member once in loop_wait. After a switch of the WAL segment, as at the end of
    // each backup, a standby that has all WAL can seem a segment behind until then. So only a lag that lasts counts.
    internal static async Task<PatroniCluster> ReadClusterAsync(
        Func<CancellationToken, Task<PatroniCluster>> read, string? candidate, CancellationToken cancellation)
    {
        var first = await read(cancellation).ConfigureAwait(false);
        return Lags(first) && first.LoopWait is { } loop
            ? await Poll.UpTo(loop / 10).For(1.25 * loop)
                .UntilAsync(() => read(cancellation), now => !Lags(now), cancellation).ConfigureAwait(false)
            : first;

        bool Lags(PatroniCluster cluster)
        {
            var members = cluster.Members.Where(one => !one.IsPrimary)
                .Where(one => candidate?.Equals(one.Name, StringComparison.OrdinalIgnoreCase) ?? true).ToList();
            return members.Count > 0 && members.TrueForAll(one => one.LagBytes > cluster.MaximumLagOnFailover);
        }
    }

    private static PatroniTarget Named(DeploymentSession deployment, PatroniCluster cluster, string name)
    {
        var target = PatroniTarget.Of(deployment, cluster, name);
        return Unfitness(cluster, target.Member) is { } reason ? throw CandidateUnfit(target, reason) : target;
    }

    private static PatroniTarget Best(DeploymentSession deployment, PatroniCluster cluster) =>
        cluster.Members.Where(member => Unfitness(cluster, member) is null)
            .OrderBy(member => member.LagBytes ?? long.MaxValue).FirstOrDefault() is { } best
            ? PatroniTarget.Of(deployment, cluster, best.Name)
            : throw NoCandidate(cluster);

    /// <summary>Why a member cannot take over, as a clause; null where it can.</summary>
    internal static string? Unfitness(PatroniCluster cluster, PatroniMember member) => member switch
    {
        { Role: PatroniRole.Leader or PatroniRole.StandbyLeader } => "it is already the leader",
        { IsAnswering: false } => $"its Patroni does not answer ({member.Reason})",
        _ when PromotionRules.Limitation(member) is { } limitation => limitation.Reason,
        { State: not (PatroniState.Streaming or PatroniState.Running) } =>
            $"its PostgreSQL is {member.State}, not streaming",
        { Role: not PatroniRole.SyncStandby } when cluster.SynchronousMode == PatroniSynchronousMode.On =>
            "the cluster is in synchronous mode, and it is not a synchronous standby: "
            + "the commits that it lacks would be lost",
        { Timeline: { } timeline } when cluster.Timeline is { } current && timeline != current =>
            $"it is on timeline {timeline}, the leader on {current}",
        _ when member.LagBytes > cluster.MaximumLagOnFailover =>
            $"it is {member.LagBytes} bytes behind, more than maximum_lag_on_failover ({cluster.MaximumLagOnFailover})",
        _ => null,
    };

    /// <error>The named member cannot take over in a switchover.</error>
    private static DrException CandidateUnfit(PatroniTarget target, string reason) => DrException.Refusal(
        DrErrorKind.Precondition,
        target.Node.Name,
        $"Switching over to {target.Member.Name}",
        reason,
        target.Member.Role is PatroniRole.Leader or PatroniRole.StandbyLeader
            ? "Name another member. Without -Candidate, the best standby takes over."
            : "Wait until Get-PatroniCluster shows it streaming (as SyncStandby, in synchronous mode), or name another "
                + "-Candidate.");

    /// <error>The candidate lacks software that Zabbix's database needs.</error>
    private static DrException CandidateCannotServe(PatroniTarget target, string reason) => DrException.Refusal(
        DrErrorKind.Precondition,
        target.Node.Name,
        $"Switching over to {target.Member.Name}",
        $"Zabbix could not work there: {reason}",
        "Install the primary's packages there, in the same version and edition, and restart PostgreSQL.");

    /// <error>No member can take over in a switchover.</error>
    private static DrException NoCandidate(PatroniCluster cluster)
    {
        var reasons = cluster.Members.Select(member => $"{member.Name}: {Unfitness(cluster, member)}");
        return DrException.Refusal(
            DrErrorKind.Precondition,
            null,
            $"Looking for a member of {cluster.Scope} that can take over",
            $"there is none ({string.Join("; ", reasons)})",
            "Wait until Get-PatroniCluster shows a streaming standby (a synchronous one, in synchronous mode).");
    }

    /// <error>The leader key in the DCS does not name the server that is the primary.</error>
    private static DrException LeaderUnclear(PatroniCluster cluster, PrimaryNode primary) => DrException.Refusal(
        DrErrorKind.Precondition,
        primary.Node.Name,
        "Switching over",
        $"{primary.Node.Name} is the primary, but the leader key in the DCS names {cluster.Leader ?? "nobody"}",
        "Wait until Get-PatroniCluster shows one leader. Check etcd with Get-EtcdMember.");

    /// <error>Patroni reports a new leader, but PostgreSQL does not confirm it as the primary.</error>
    private DrException NewPrimaryUnproven(TimeSpan limit, DrException? last) => DrException.Of(
        DrErrorKind.Timeout,
        _candidate.Node.Name,
        $"Waiting for PostgreSQL on {Candidate} to be the primary",
        $"Patroni reports it as the leader, but {limit.TotalSeconds:0} s later PostgreSQL does not confirm it "
        + $"({last?.Message ?? "another node is the primary"})",
        "Check Get-PatroniCluster and PostgreSQL's log on that node.");

    /// <error>After the switchover, the old leader did not stream from the new one in time.</error>
    private DrException OldLeaderNotBack(TimeSpan limit) => DrException.Of(
        DrErrorKind.Timeout,
        _leader.Node.Name,
        $"Waiting for {Leader} to become a replica",
        $"{Candidate} is the primary, but {Leader} did not stream from it within {limit.TotalSeconds:0} s",
        "No data is lost, but there is no standby until it streams. Check PostgreSQL's and Patroni's log on that node. "
        + "Reset-PatroniMember copies its data again.")
        .Advising(RepairCmdlets.ResetMember);
}
