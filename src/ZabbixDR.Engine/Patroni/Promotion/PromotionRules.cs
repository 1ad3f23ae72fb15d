using ZabbixDR.Engine.Patroni.Documents;

namespace ZabbixDR.Engine.Patroni.Promotion;

/// <summary>
/// Whether Patroni would promote a member once the leader lock is free. Each rule names its function in patroni/ha.py,
/// 3.0 to 5.0. A pre_promote script can refuse too: a prediction says so, since nobody knows its answer.
/// </summary>
/// <param name="keys">Its keys in the DCS; null if they cannot be read.</param>
/// <param name="left">The members that are left and reach each other.</param>
internal sealed class PromotionRules(PatroniCluster cluster, DcsKeys? keys, IReadOnlyCollection<PatroniMember> left)
{
    private const string SeeCluster = "See Get-PatroniCluster and Get-PgReplicationStatus.";

    // sync_mode_is_active.
    private PatroniSync? Sync => cluster.SynchronousMode == PatroniSynchronousMode.Off ? null : keys?.Sync;

    /// <summary>
    /// The longest time from the loss of the leader to the race. Its lock expires after the ttl, and a member looks
    /// once in loop_wait. With primary_race_backoff, it then waits one more loop for WAL (process_unhealthy_cluster).
    /// </summary>
    public static TimeSpan TimeToRace(TimeSpan ttl, TimeSpan loopWait, DcsKeys? keys)
    {
        var backoff = PatroniJson.Object(keys?.Configuration ?? "{}")?["primary_race_backoff"]?.ToString();
        return ttl + (loopWait * (PatroniWords.Number(backoff) > 0 ? 2 : 1));
    }

    /// <summary>Whether a member's PostgreSQL runs.</summary>
    public static bool IsRunning(PatroniMember member) => member.IsAnswering
        && member.State is PatroniState.Running or PatroniState.Streaming or PatroniState.InArchiveRecovery;

    /// <summary>Whether a member takes part in the race for the leader lock, and votes there.</summary>
    public static bool IsInRace(PatroniMember member) => IsRunning(member) && Limitation(member) is null;

    /// <summary>Whether a member may become a synchronous standby (postgresql/sync.py, _ReplicaList).</summary>
    public static bool CanBeSynchronous(PatroniMember member) => !member.NoSync && !MustNotStream(member);

    /// <summary>Whether a member's tag nostream makes it read the archive.</summary>
    public static bool MustNotStream(PatroniMember member) =>
        PatroniWords.IsTrue(member.Tags.GetValueOrDefault("nostream"));

    /// <summary>The end of the WAL that a member has, in bytes (Postgresql.last_operation); 0 if not known.</summary>
    public static long PositionOf(PatroniMember member) =>
        Math.Max(member.Lsn?.Position ?? 0, member.ReplayedLsn?.Position ?? 0);

    /// <summary>The bytes by which a member is behind the leader's published position; null if not known.</summary>
    public static long? LagOf(PatroniMember member, DcsKeys? keys) =>
        (PositionOf(member) > 0 ? keys?.LeaderPosition - PositionOf(member) : null) ?? member.LagBytes;

    /// <summary>Why Patroni refuses even a request to promote a member (failover_limitation); else null.</summary>
    public static PromotionObstacle? Limitation(PatroniMember member) => member switch
    {
        { IsAnswering: false } => new(
            ObstacleKind.NotRunning, "its Patroni does not answer", $"Start Patroni on {member}."),
        { IsWatchdogFailed: true } => new(
            ObstacleKind.Faulty,
            "it cannot use the watchdog that it requires",
            $"Give Patroni on {member} access to the device, or change watchdog.mode in its patroni.yml."),
        { NoFailover: true } => new(
            ObstacleKind.Barred,
            member.FailoverPriority <= 0 ? "its tag failover_priority is below 1" : "it has the tag nofailover",
            $"Remove the tag from patroni.yml on {member}, and reload Patroni there."),
        _ => null,
    };

    /// <summary>All reasons against a member, the hardest first; none if Patroni would promote it.</summary>
    public IReadOnlyList<PromotionObstacle> Against(PatroniMember member)
    {
        // is_healthiest_node: a running primary takes the lock again, whatever its tags say. A stale one is demoted,
        // and then the rules for a standby apply to it.
        IEnumerable<PromotionObstacle?> found = IsCurrentPrimary(member) ? [OfDatabase(member)] :
        [
            Limitation(member), OfState(member), OfDatabase(member), OfStalePrimary(member), OfPause(), OfUnknown(),
            OfFailsafe(member), OfSync(member), OfLag(member), OfTimeline(member), OfRival(member),
        ];
        return [.. found.OfType<PromotionObstacle>().OrderByDescending(obstacle => obstacle.Kind)];
    }

    private bool IsCurrentPrimary(PatroniMember member) =>
        member.IsPrimary && IsRunning(member) && OfStalePrimary(member) is null;

    // is_healthiest_node, since 3.1: another member was promoted while this primary was away, and its commits would
    // be lost. This holds without check_timeline, but not in a paused cluster.
    private PromotionObstacle? OfStalePrimary(PatroniMember member) =>
        member.IsPrimary && IsRunning(member) && !cluster.Paused && member.Timeline < keys?.Timeline
            ? new(
                ObstacleKind.Overridable,
                $"it is a primary on timeline {member.Timeline}, and the cluster has reached timeline {keys!.Timeline}",
                SeeCluster)
            : null;

    // _run_cycle: only a member whose PostgreSQL runs, and that has just read the DCS, enters the race.
    private PromotionObstacle? OfState(PatroniMember member) => member switch
    {
        { IsAnswering: false } => null,
        _ when !IsRunning(member) => new(ObstacleKind.NotRunning, $"its PostgreSQL is {member.State}", SeeCluster),
        { Host: null } when cluster.AnsweredBy is not null => new(
            ObstacleKind.NotRunning,
            "its Patroni cannot reach etcd",
            $"Read Patroni's log on {member}, and check its route and login to etcd."),
        _ => null,
    };

    // process_unhealthy_cluster makes a standby leader; _run_cycle ends with "system ID mismatch".
    private PromotionObstacle? OfDatabase(PatroniMember member)
    {
        if (cluster.IsStandbyCluster is true)
        {
            const string Remedy = "Remove standby_cluster from Patroni's dynamic configuration.";
            return new(ObstacleKind.Faulty, "the cluster is a standby cluster, and accepts no writes", Remedy);
        }

        return member.SystemIdentifier is { } own && own != (keys?.SystemIdentifier ?? own)
            ? new(ObstacleKind.Faulty, "it has another database", $"Rebuild it: Restore-DrSite -Node {member}.")
            : null;
    }

    // is_healthiest_node.
    private PromotionObstacle? OfPause() =>
        cluster.Paused ? new(ObstacleKind.Paused, "the cluster is paused", "Run Resume-PatroniCluster.") : null;

    private PromotionObstacle? OfUnknown() =>
        keys is null || cluster.SynchronousMode is null || (cluster.FailsafeMode is true && keys.Failsafe is null)
            ? new(ObstacleKind.Unknown, "Patroni's keys in etcd cannot be read", "See Test-EtcdEndpoint.")
            : null;

    // is_healthiest_node.
    private PromotionObstacle? OfFailsafe(PatroniMember member) =>
        cluster.FailsafeMode is true && keys?.Failsafe is [_, ..] known && !known.Contains(member.Name)
            ? new(ObstacleKind.Overridable, "the key /failsafe does not name it", SeeCluster)
            : null;

    // is_healthiest_node; the votes of a quorum are counted in _is_healthiest_node.
    private PromotionObstacle? OfSync(PatroniMember member)
    {
        var voters = left.Where(one => one == member || (Sync?.Quorum > 0 && IsInRace(one)));
        return Sync?.AgainstPromotion([.. voters.Select(one => one.Name)]) is { } reason
            ? new(ObstacleKind.Overridable, reason, SeeCluster)
            : null;
    }

    // is_lagging. It applies to a synchronous standby too.
    private PromotionObstacle? OfLag(PatroniMember member)
    {
        var lag = LagOf(member, keys);
        if (lag is null && keys is not null && IsRunning(member))
        {
            return new(ObstacleKind.Unknown, "its lag is not known", SeeCluster);
        }

        return lag > cluster.MaximumLagOnFailover
            ? new(
                ObstacleKind.Overridable,
                $"it is {ByteSize.ToText(lag.Value)} behind, more than maximum_lag_on_failover",
                SeeCluster)
            : null;
    }

    // _is_healthiest_node.
    private PromotionObstacle? OfTimeline(PatroniMember member) =>
        cluster.CheckTimeline is true && IsRunning(member) && !(member.Timeline >= (keys?.Timeline ?? 1))
            ? new(ObstacleKind.Overridable, "check_timeline is on, and it is not on the cluster's timeline", SeeCluster)
            : null;

    // manual_failover_process_no_leader, and _is_healthiest_node.
    private PromotionObstacle? OfRival(PatroniMember member)
    {
        var rivals = left.Where(one => one != member && IsInRace(one)).ToList();
        var rival = rivals.Find(one => IsCurrentPrimary(one) || one.Name == keys?.Candidate)
            ?? rivals.Find(one => member.Name != keys?.Candidate && Precedes(one, member));
        return rival is null ? null : new(ObstacleKind.Rival, $"Patroni prefers {rival}", SeeCluster);
    }

    // In synchronous mode only those count that /sync names, and the former leader does not.
    private bool Precedes(PatroniMember one, PatroniMember other) =>
        (Sync is null || Sync.Standbys.Contains(one.Name, StringComparer.OrdinalIgnoreCase))
        && Rank(one).CompareTo(Rank(other)) > 0;

    private (long Position, bool IsAtLeaderSite, long Priority) Rank(PatroniMember member) => (
        PositionOf(member),
        keys?.LeaderSite is [_, ..] site && keys.SiteOf(member.Name) == site,
        member.FailoverPriority);
}
