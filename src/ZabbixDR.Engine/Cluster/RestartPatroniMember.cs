using ZabbixDR.Engine.Patroni;
using ZabbixDR.Engine.Runs.Waits;

namespace ZabbixDR.Engine.Cluster;

/// <summary>Restarts PostgreSQL on a member through its Patroni, which then does not treat it as a failure.</summary>
public sealed class RestartPatroniMember
{
    // A replica streams within one or two loops after Patroni has reported that PostgreSQL runs.
    private static readonly TimeSpan s_settling = TimeSpan.FromSeconds(60);
    private readonly DeploymentSession _deployment;
    private readonly PatroniTarget _target;

    private RestartPatroniMember(DeploymentSession deployment, PatroniTarget target)
    {
        _deployment = deployment;
        _target = target;
    }

    public PatroniMember Member => _target.Member;

    /// <summary>What is going on, for the progress.</summary>
    public string Title => $"Restarting PostgreSQL on {Member.Name}";

    /// <summary>True where the member is the leader: its restart interrupts service.</summary>
    public bool Leads => _target.Leads;

    /// <summary>What is done, for the question.</summary>
    public string Action => Leads
        ? "Restart PostgreSQL on the LEADER: no server accepts writes during the restart"
        : "Restart PostgreSQL on the replica";

    /// <summary>The names of the members with a setting that waits for a restart.</summary>
    public static IEnumerable<string> Waiting(PatroniCluster cluster) =>
        cluster.Members.Where(member => member.PendingRestart).Select(member => member.Name);

    /// <summary>Finds the member and checks that it may be restarted. Changes nothing.</summary>
    /// <exception cref="DrException">
    /// <c>PatroniMemberUnknown</c>; <c>LeaderSpared</c>, where it is the leader and the leader is not included.
    /// </exception>
    public static RestartPatroniMember Of(
        DeploymentSession deployment, PatroniCluster cluster, string name, bool leaderToo)
    {
        var target = PatroniTarget.Of(deployment, cluster, name);
        return target.Leads && !leaderToo ? throw LeaderSpared(target) : new RestartPatroniMember(deployment, target);
    }

    /// <summary>The result for a member that has no pending restart and is not restarted.</summary>
    public PatroniRestart Unneeded() => Result(restarted: false, null, TimeSpan.Zero);

    /// <summary>Restarts PostgreSQL, and waits until it runs again, and until a replica streams.</summary>
    /// <param name="onlyPending">Whether to restart only where a setting requires it.</param>
    /// <param name="timeLimit">
    /// The longest wait. The time needed grows with what the shutdown writes and the start replays.
    /// </param>
    /// <param name="progress">Receives the member's state.</param>
    /// <param name="cancellation">Ends the wait; the restart goes on.</param>
    /// <exception cref="DrException">
    /// Those of <see cref="PatroniChanges"/>; <c>MemberNotBack</c>; <c>RunHoldsNode</c>.
    /// </exception>
    public async Task<PatroniRestart> RunAsync(
        ChangePermit permit,
        bool onlyPending,
        TimeSpan timeLimit,
        IProgress<OperationProgress> progress,
        CancellationToken cancellation)
    {
        var clock = ElapsedTimer.StartNew();
        var longest = timeLimit + s_settling;
        var work = await PatroniWork.BeginAsync(_deployment, [_target.Node], permit, longest, cancellation)
            .ConfigureAwait(false);
        await using (work.ConfigureAwait(false))
        {
            var before = await _deployment.Patroni.GetStatusAsync(_target.Node, cancellation).ConfigureAwait(false);
            progress.Report(new OperationProgress(Title));
            if (!await work.Changes.RestartAsync(onlyPending, timeLimit, cancellation).ConfigureAwait(false))
            {
                return Result(restarted: false, before, clock.Elapsed);
            }

            var back = await PatroniTarget.UntilAsync(
                _deployment.Patroni,
                _target.Node,
                status => IsBackAsync(before, status, cancellation),
                s_settling,
                state => progress.Report(new OperationProgress(state)),
                cancellation).ConfigureAwait(false);
            return back is null ? throw MemberNotBack() : Result(restarted: true, back, clock.Elapsed);
        }
    }

    /// <summary>As <see cref="RunAsync"/>. If it takes long, it reports why from the member's log.</summary>
    public Task<PatroniRestart> RunWatchedAsync(
        ChangePermit permit,
        bool onlyPending,
        TimeSpan timeLimit,
        IProgress<OperationProgress> progress,
        IProgress<OperationMessage>? messages,
        CancellationToken cancellation) => ServiceWatch.OfPatroniAsync(
            _deployment,
            Title,
            [_target.Node],
            stop => RunAsync(permit, onlyPending, timeLimit, progress, stop),
            messages,
            cancellation);

    private async Task<bool> IsBackAsync(PatroniStatus before, PatroniStatus now, CancellationToken cancellation) =>
        now.State == PatroniState.Running && now.StartedAt is not null && now.StartedAt != before.StartedAt
        && (now.IsPrimary
            || await PatroniTarget.IsStreamingAsync(_deployment, _target.Node, cancellation).ConfigureAwait(false));

    private PatroniRestart Result(bool restarted, PatroniStatus? status, TimeSpan elapsed) => new()
    {
        Member = Member.Name,
        Restarted = restarted,
        Role = RoleAfter(status),
        State = status?.ReplicationState ?? Member.State,
        StartedAt = status?.StartedAt,
        PendingRestart = status?.PendingRestart ?? Member.PendingRestart,
        Elapsed = elapsed,
    };

    private PatroniRole RoleAfter(PatroniStatus? status) => status switch
    {
        { IsPrimary: true } => PatroniRole.Primary,
        not null when Member.Role == PatroniRole.Leader => PatroniRole.Replica,
        _ => Member.Role,
    };

    /// <summary>The error for a command without a member.</summary>
    /// <error>No member to restart was named, and -Pending is missing.</error>
    public static DrException MemberUnset() => DrException.Refusal(
        DrErrorKind.InvalidInput,
        null,
        "Restarting members of the Patroni cluster",
        "no member is named",
        "Name the members, or use -Pending for all members with a pending restart.");

    /// <error>The leader was not restarted, because -IncludeLeader is missing.</error>
    private static DrException LeaderSpared(PatroniTarget target) => DrException.Of(
        DrErrorKind.Busy,
        target.Node.Name,
        "Restarting PostgreSQL",
        "this member is the leader, and no server would accept writes meanwhile; it was not restarted",
        "Switch over to another member first (Invoke-PatroniSwitchover), or add -IncludeLeader.")
        .Advising(RepairCmdlets.Switchover);

    /// <summary>The error for a leader that is not restarted because a replica before it did not come back.</summary>
    /// <error>The leader was not restarted, because another member did not come back.</error>
    public DrException LeaderKept() => DrException.Of(
        DrErrorKind.Busy,
        _target.Node.Name,
        "Restarting PostgreSQL",
        "a member restarted before it did not come back, and the leader may be the only one left; it was not restarted",
        "Check Get-PatroniCluster, and restart the leader once the others are streaming.");

    /// <error>After its restart, the member is neither the leader nor a streaming replica.</error>
    private DrException MemberNotBack() => DrException.Of(
        DrErrorKind.Timeout,
        _target.Node.Name,
        "Restarting PostgreSQL",
        $"Patroni reported the restart, but {s_settling.TotalSeconds:0} s later the member is neither the leader nor a "
            + "streaming replica",
        "Check Get-PatroniCluster, Get-PgReplicationStatus and PostgreSQL's log on that node.");
}
