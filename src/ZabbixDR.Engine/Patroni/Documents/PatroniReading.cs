namespace ZabbixDR.Engine.Patroni.Documents;

/// <summary>Converts Patroni's documents into the module's records.</summary>
internal static class PatroniReading
{
    private static readonly string[] s_remoteLeader = ["host", "port", "restore_command"];

    /// <summary>A member's own status.</summary>
    public static PatroniStatus Status(PatroniStatusDocument document) => new(
        PatroniWords.IsPrimary(document.Role),
        PatroniWords.State(document.State),
        document.Role ?? "unknown",
        document.State ?? "unknown",
        document.Timeline,
        document.Program?.Scope,
        document.SystemIdentifier,
        document.Program?.Name,
        Time(document.DcsLastSeen))
    {
        ReplicationState = PatroniWords.State(document.ReplicationState ?? document.State),
        StartedAt = StartTime(document.PostmasterStartTime),
        Paused = document.Pause,
        PendingRestart = document.PendingRestart,
    };

    /// <summary>
    /// The cluster, from the nodes' answers. All nodes that can read the DCS read the same: the first one counts.
    /// </summary>
    /// <param name="scope">The cluster's name.</param>
    /// <param name="views">The answer of each node of the topology. At least one node answered.</param>
    /// <param name="now">The time of the observation.</param>
    public static PatroniCluster Cluster(string scope, IReadOnlyList<PatroniView> views, DateTimeOffset now)
    {
        var reader = views.FirstOrDefault(view => view.Cluster is not null);
        var config = (reader?.Config is null ? views.FirstOrDefault(view => view.Config is not null) : reader)?.Config;
        var listed = reader?.Cluster?.Members ?? [];
        var unlisted = views.Where(view => !listed.Any(member => IsOf(view, member)));
        var members = listed.Select(member => Listed(member, views.FirstOrDefault(view => IsOf(view, member))))
            .Concat(unlisted.Select(view => Unlisted(view, reader)))
            .Select(member => WithStreamedTimeline(member, views))
            .ToList();
        var identified = members.Find(member => member.SystemIdentifier is not null);
        var synchronous = members.Where(member => member.Role is PatroniRole.SyncStandby or PatroniRole.QuorumStandby);
        var leader = members.Find(member => member.Role is PatroniRole.Leader or PatroniRole.StandbyLeader);
        return new PatroniCluster
        {
            Scope = scope,
            Leader = leader?.Name,
            Timeline = leader?.Timeline,
            SystemIdentifier = leader?.SystemIdentifier ?? identified?.SystemIdentifier,
            Members = members,
            Paused = reader?.Cluster?.Pause ?? views.Any(view => view.Status is { Pause: true }),
            SynchronousMode = config is null ? null : SynchronousMode(config.SynchronousMode),
            SynchronousModeStrict = config is null ? null : IsTrue(config.SynchronousModeStrict),
            SyncStandbys = [.. synchronous.Select(member => member.Name)],
            FailsafeMode = config is null ? null : IsTrue(config.FailsafeMode),
            FailsafeActive = views.Any(view => view.Status is { FailsafeModeIsActive: true }),
            // An absent setting has Patroni's default (patroni/config.py).
            Ttl = Seconds(config?.Ttl, 30),
            LoopWait = Seconds(config?.LoopWait, 10),
            RetryTimeout = Seconds(config?.RetryTimeout, 10),
            MaximumLagOnFailover = Number(config?.MaximumLagOnFailover, 1048576),
            CheckTimeline = config is null ? null : IsTrue(config.CheckTimeline),
            IsStandbyCluster = config is null ? null : FollowsAnother(config.StandbyCluster),
            AnsweredBy = reader?.Node.Name,
            Reason = reader is null ? Unread(views) : null,
            ObservedAt = now,
        };
    }

    /// <summary>
    /// The last line of the cluster's history; null where there is none. The history has a line for each timeline that
    /// ended: its number, its end position as a number, and the reason.
    /// </summary>
    public static (int Parent, PgLsn At)? LastFork(JsonElement[][] history) => history is
        [.., [{ ValueKind: JsonValueKind.Number } timeline, { ValueKind: JsonValueKind.Number } position, ..]]
        ? (timeline.GetInt32(), new PgLsn(position.GetInt64()))
        : null;

    private static string Unread(IEnumerable<PatroniView> views)
    {
        var failures = new NodeFailures(views.Select(view => (view.Node.Name, view.ClusterFailure!)));
        return $"{failures.Findings}. {failures.Remedies}";
    }

    // patroni/global_config.py, is_standby_cluster.
    private static bool FollowsAnother(JsonElement section) => section.ValueKind == JsonValueKind.Object
        && s_remoteLeader.Any(key => section.TryGetProperty(key, out var value) && PatroniTags.IsTruthy(value) is true);

    /// <summary>Whether a member of the cluster is the one that runs on a view's node.</summary>
    public static bool IsOf(PatroniView view, string? name, string? host) =>
        (view.Status?.Program?.Name ?? view.Node.Name) == name || view.Node.Address == host;

    private static bool IsOf(PatroniView view, PatroniMemberDocument member) => IsOf(view, member.Name, member.Host);

    private static PatroniMember Listed(PatroniMemberDocument member, PatroniView? view) => PatroniTags.Apply(
        WithStatus(Recorded(member, view), view), view?.Status is { } own ? own.Tags : member.Tags);

    private static PatroniMember Recorded(PatroniMemberDocument member, PatroniView? view) =>
        new()
        {
            Name = member.Name ?? "",
            Role = PatroniWords.ListedRole(member.Role),
            State = PatroniWords.State(member.State),
            Host = member.Host,
            Port = member.Port,
            Timeline = member.Timeline,
            LagBytes = member.Lag.ValueKind == JsonValueKind.Number ? member.Lag.GetInt64() : null,
            PendingRestart = member.PendingRestart,
            IsAnswering = false,
            Reason = view is null ? "The topology has no node with that name or address." : null,
        };

    private static PatroniMember Unlisted(PatroniView view, PatroniView? reader) =>
        PatroniTags.Apply(WithStatus(Unrecorded(view, reader), view), view.Status?.Tags);

    private static PatroniMember Unrecorded(PatroniView view, PatroniView? reader) =>
        new()
        {
            Name = view.Status?.Program?.Name ?? view.Node.Name,
            Role = view.Status switch
            {
                { SyncStandby: true } => PatroniRole.SyncStandby,
                { QuorumStandby: true } => PatroniRole.QuorumStandby,
                var status => PatroniWords.Role(status?.Role),
            },
            State = PatroniState.Unknown,
            IsAnswering = false,
            Reason = reader is null ? null : "It is not registered in the DCS.",
        };

    // A member's own status is newer than its record in the DCS.
    private static PatroniMember WithStatus(PatroniMember member, PatroniView? view) => view?.Status is not { } status
        ? member with { Site = view?.Node.Site, Reason = Join(member.Reason, view?.Failure?.Message) }
        : member with
        {
            Site = view.Node.Site,
            State = StateOf(status),
            IsPrimary = PatroniWords.IsPrimary(status.Role),
            Timeline = status.Timeline ?? member.Timeline,
            Lsn = Lsn(status.Positions?.Location ?? status.Positions?.Received),
            ReplayedLsn = Lsn(status.Positions?.Replayed),
            PendingRestart = status.PendingRestart,
            DcsLastSeen = Time(status.DcsLastSeen),
            ServerVersion = status.ServerVersion,
            PatroniVersion = status.Program?.Version,
            SystemIdentifier = status.SystemIdentifier,
            IsWatchdogFailed = status.WatchdogFailed,
            IsAnswering = true,
        };

    // A standby's Patroni caches its timeline while that equals the leader's in its last reading of the DCS
    // (replica_cached_timeline), so it is stale after an outage of the DCS. A standby that has replayed all that a
    // primary streams to it is on that primary's timeline.
    private static PatroniMember WithStreamedTimeline(PatroniMember member, IEnumerable<PatroniView> views)
    {
        var primary = views.Select(view => view.Status).FirstOrDefault(status => PatroniWords.IsPrimary(status?.Role)
            && status!.Senders?.Any(sender => sender.Standby == member.Name && sender.State == "streaming") is true);
        var hasReplayed = member is { IsPrimary: false, ReplayedLsn: { } replayed, Lsn: { } received }
            && replayed >= received;
        return hasReplayed && primary?.Timeline > member.Timeline
            ? member with { Timeline = primary.Timeline }
            : member;
    }

    private static PatroniState StateOf(PatroniStatusDocument status)
    {
        var state = PatroniWords.State(status.State);
        return state == PatroniState.Running && status.ReplicationState is { } replication
            ? PatroniWords.State(replication)
            : state;
    }

    private static string? Join(string? first, string? second) =>
        first is null || second is null ? first ?? second : $"{first} {second}";

    private static PatroniSynchronousMode SynchronousMode(JsonElement value) =>
        PatroniWords.SynchronousMode(Text(value));

    private static bool IsTrue(JsonElement value) => PatroniWords.IsTrue(Text(value));

    private static string? Text(JsonElement value) =>
        value.ValueKind == JsonValueKind.Undefined ? null : value.ToString();

    private static TimeSpan? Seconds(JsonElement? value, long otherwise) =>
        Number(value, otherwise) is { } seconds ? TimeSpan.FromSeconds(seconds) : null;

    // Null where there is no configuration.
    private static long? Number(JsonElement? value, long otherwise) =>
        value is { } written ? PatroniWords.Number(Text(written)) ?? otherwise : null;

    private static PgLsn? Lsn(long? position) => position is { } value ? new PgLsn(value) : null;

    private static DateTimeOffset? StartTime(string? text)
    {
        const DateTimeStyles Utc = DateTimeStyles.AssumeUniversal | DateTimeStyles.AdjustToUniversal;
        return DateTimeOffset.TryParse(text, CultureInfo.InvariantCulture, Utc, out var time) ? time : null;
    }

    // Patroni gives 0 where it has never reached the DCS.
    private static DateTimeOffset? Time(long? seconds) =>
        seconds is > 0 and var since ? DateTimeOffset.FromUnixTimeSeconds(since) : null;
}
