using ZabbixDR.Engine.Patroni.Promotion;

namespace ZabbixDR.Engine.Observation;

/// <summary>
/// Which confirmed commits are lost if a server takes over. None is lost only if it is a synchronous standby, and if
/// Zabbix's connections wait for such standbys. Once the primary is gone, the server's WAL must confirm that too.
/// </summary>
/// <param name="IsPossible">Whether commits can be lost; null if that is not known.</param>
/// <param name="Why">The reason, as a clause.</param>
internal sealed record CommitLoss(bool? IsPossible, string Why)
{
    /// <summary>The bytes of WAL that the server is known to lack: 0 if nothing is lost; null if unknown.</summary>
    public long? Bytes { get; private init; }

    /// <summary>The loss with its reason, as a plan or a scenario shows it.</summary>
    public string Text { get; private init; } = "";

    /// <summary>The same as the object of a sentence, after "loses".</summary>
    public string InSentence { get; private init; } = "";

    /// <summary>What shows that the server lacks WAL which its role promises; null if nothing does.</summary>
    public string? Difference { get; private init; }

    /// <summary>
    /// Whether it may be promoted without -Force. Its role promises every confirmed commit of the last primary, and no
    /// server or archive shows that it lacks any.
    /// </summary>
    public bool IsVouchedFor { get => field || IsPossible is false; private init; }

    /// <summary>Finds the loss.</summary>
    /// <param name="state">The deployment, before or after the loss of its primary.</param>
    /// <param name="next">The server that takes over.</param>
    /// <param name="left">All servers that are left. Patroni promotes the one with the most WAL.</param>
    public static CommitLoss Of(DeploymentState state, ServerReading next, IReadOnlyCollection<ServerReading> left)
    {
        if (state.Writers.Contains(next))
        {
            var text = $"nothing: {next} accepts writes";
            return new CommitLoss(false, $"{next} accepts writes") { Bytes = 0, Text = text, InSentence = text };
        }

        // The commits of a server that Patroni does not compare with the others are lost with the primary.
        left = [.. left.Where(one => one == next || (state.MemberOf(one) is { } its && PromotionRules.IsInRace(its)))];
        var loss = state.Primary is { } primary ? Before(state, primary, next, left) : After(state, next, left);
        loss = state.Primary is null ? loss.UnlessCutOff(state) : loss;

        // etcd names a host, whatever data it has now: that may be a restored backup, or an old image of its disk.
        loss = state.Primary is null ? loss.With(NewestData.Differences(state, next.Name)) : loss;
        var bytes = loss.IsPossible is false ? 0 : Lag(state, next);
        var what = loss.Describe(state, next, bytes);
        var alone = loss.IsPossible is null ? $"not known, {what}" : what;
        return loss with { Bytes = bytes, Text = alone, InSentence = what };
    }

    /// <summary>Whether Zabbix's commits would go on without a server's synchronous standbys.</summary>
    public static CommitLoss OfSettings(DeploymentState state, ServerReading server)
    {
        var units = state.Readings.Zabbix.Select(zabbix => (
            Value: state.Node(zabbix.Name).Service(NodeRole.ZabbixServer)?.SynchronousCommit,
            Place: $"in PGOPTIONS on {zabbix.Name}"));
        var pooled = state.Zabbix.UsesPooler ? server.PoolerCommits : default;
        var settings = server.Facts.Value?.Commits.Value;
        (string? Value, string Place)[] all =
        [
            .. units,
            .. (pooled.Value ?? []).Select(value => (value, $"in the pooler's connect_query on {server}")),
            .. settings is null ? [] : RolesOfZabbix(state, server, settings).Select(settings.For),
        ];
        var off = Array.Find(all, one => one.Value is not null && !CommitSettings.Waits(one.Value));
        if (off.Value is not null)
        {
            return new(true, "Zabbix's commits do not wait for any standby: synchronous_commit is "
                + $"{off.Value} {off.Place}");
        }

        var unread = state.Readings.Zabbix.FirstOrDefault(
            one => state.Answers(one.Name) && state.Node(one.Name).Service(NodeRole.ZabbixServer) is null);
        return settings is null || pooled.Unknown is not null || unread is not null
            ? new(null, $"synchronous_commit cannot be read on {unread?.Name ?? server.Name}")
            : new(false, "Zabbix's commits wait for the synchronous standbys");
    }

    /// <summary>The state that the primary gives a standby; null if it does not stream from there.</summary>
    public static PgSyncState? SyncStateOf(DeploymentState state, ServerFacts primary, ServerReading standby) =>
        (primary.Senders.FirstOrDefault(sender => sender.Name == state.MemberName(standby))
            ?? primary.Senders.FirstOrDefault(sender => sender.Address == standby.Node.Address))?.State;

    private CommitLoss With(List<WalFinding> differences)
    {
        // An asynchronous standby is always behind etcd's position, and its loss says so already.
        var why = WalFinding.Join(differences.Where(one => IsPossible is not true || !one.IsOfPosition));
        if (why is null || IsPossible is true)
        {
            return this with { Difference = why };
        }

        var isBehind = differences.Exists(one => one is { Kind: WalFindingKind.Behind, IsOfPosition: false });
        return new(null, why) { Difference = why, IsVouchedFor = IsVouchedFor && !isBehind };
    }

    // Without a quorum, etcd's keys are as old as the last contact. The lost servers may have had the quorum, and have
    // dropped this standby, promoted their own, or turned the strict mode off.
    private CommitLoss UnlessCutOff(DeploymentState state) =>
        IsPossible is false && state.Etcd.HasQuorum is not true && state.Servers.Any(one => !state.Answers(one.Name))
            ? new(null, $"{Why}, but the lost site may have committed alone after it was cut off")
            {
                IsVouchedFor = true,
            }
            : this;

    // The primary itself knows best for whom it waits.
    private static CommitLoss Before(
        DeploymentState state, ServerReading primary, ServerReading next, IReadOnlyCollection<ServerReading> left)
    {
        if (primary.Facts.Value is not { } facts)
        {
            return new(null, $"PostgreSQL on {primary} does not say which standby is synchronous");
        }

        var voters = facts.Senders.Count(sender => sender.State == PgSyncState.Quorum);
        var votersLeft = left.Count(server => SyncStateOf(state, facts, server) == PgSyncState.Quorum);
        var own = SyncStateOf(state, facts, next);
        var needed = StandbyNames.Parse(facts.SynchronousStandbyNames).Needed;
        if (own == PgSyncState.Sync || (own == PgSyncState.Quorum && votersLeft > voters - needed))
        {
            return IfCommitsWait(state, primary, $"{next} is synchronous");
        }

        return new(true, own switch
        {
            PgSyncState.Quorum => $"a commit needs only {needed} of {voters} standbys",
            _ when facts.SynchronousStandbyNames.Length == 0
                && state.Patroni?.SynchronousMode is null or PatroniSynchronousMode.Off =>
                "replication is asynchronous",
            _ => $"{next} is not a synchronous standby",
        });
    }

    // The settings of roles and databases are replicated, and Patroni gives each server the same parameters.
    private static CommitLoss After(DeploymentState state, ServerReading next, IReadOnlyCollection<ServerReading> left)
    {
        var member = state.MemberName(next);
        if (state.Keys is not { } keys)
        {
            var doubt = $"without a quorum, etcd does not say whether {next} was the primary or synchronous";
            return OfSettings(state, next) is { IsPossible: true } off
                ? off with { Why = $"{off.Why}, so a standby may lack them" }
                : new(null, doubt);
        }

        if (string.Equals(keys.LastLeader, member, StringComparison.OrdinalIgnoreCase))
        {
            return new(false, $"{next} was the primary");
        }

        if (keys.Sync is not { } sync)
        {
            // The key is also absent after "patronictl remove", and in a new etcd.
            return state.Patroni?.SynchronousMode is PatroniSynchronousMode.Off && keys.SystemIdentifier is not null
                ? new(true, "replication was asynchronous")
                : new(null, $"etcd has no record of whether {next} was the primary or synchronous");
        }

        string[] names = sync.Quorum == 0 ? [member] : [.. left.Select(state.MemberName)];
        return sync.AgainstPromotion(names) is { } reason
            ? new(true, reason)
            : IfCommitsWait(state, next, $"{next} was synchronous");
    }

    private static CommitLoss IfCommitsWait(DeploymentState state, ServerReading server, string why) =>
        OfSettings(state, server) is { IsPossible: not false } doubt ? doubt : new(false, why);

    // A pooler may log in under another role than DBUser. A standby does not show which one is Zabbix's.
    private static IEnumerable<string> RolesOfZabbix(
        DeploymentState state, ServerReading server, CommitSettings settings)
    {
        var connected = server.AcceptsWrites is true ? settings.Connected : [];
        var users = state.Readings.Zabbix.Select(one => one.Settings.Value?.User).OfType<string>().ToList();
        var roles = users.Intersect(connected).Any() ? users : [.. users, .. connected];
        return roles.Count > 0 ? roles : settings.Overrides.Select(one => one.Role).Append("");
    }

    private static long? Lag(DeploymentState state, ServerReading next)
    {
        var own = state.MemberOf(next) is { } member ? PromotionRules.PositionOf(member) : 0;
        var lead = state.Primary?.Facts.Value?.Status.Lsn?.Position ?? state.Keys?.LeaderPosition;
        return own > 0 && lead > own ? lead - own : null;
    }

    private string Describe(DeploymentState state, ServerReading next, long? bytes)
    {
        var culture = CultureInfo.InvariantCulture;
        if (IsPossible is false)
        {
            return $"nothing: {Why}";
        }

        var what = state.Primary is null && next.Facts.Value?.LastReplayedCommit is { UtcDateTime: var last }
            ? string.Create(culture, $"what was committed after {last:u}")
            : "the last commits";
        var size = bytes is { } known ? $", at least {ByteSize.ToText(known)} of WAL" : "";
        return IsPossible is null ? $"at most {what}: {Why}" : $"{what}{size}: {Why}";
    }
}
