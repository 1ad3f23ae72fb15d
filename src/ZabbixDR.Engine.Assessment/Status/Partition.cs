using ZabbixDR.Engine.Patroni.Promotion;

namespace ZabbixDR.Engine.Status;

/// <summary>The nodes that are left after a loss and reach each other, and what they do by themselves.</summary>
/// <param name="state">The state before the loss. It has a primary that has answered, and a quorum.</param>
/// <param name="evidence">What the readiness checks have found.</param>
/// <param name="isLeft">Whether a node is left.</param>
internal sealed class Partition(DeploymentState state, ReadinessEvidence evidence, Func<string, bool> isLeft)
{
    // A standby server of Zabbix looks every 5 s.
    private static readonly TimeSpan s_report = TimeSpan.FromSeconds(5);

    // After this time the kernel gives up a connection on which nothing is acknowledged.
    private static readonly TimeSpan s_connectionLimit = TimeSpan.FromMinutes(15);

    /// <summary>The site that is lost or cut off; null if only one node is lost.</summary>
    public string? LostSite { get; init; }

    /// <summary>Whether a standby that is cut off from the primary still reaches etcd.</summary>
    public bool LostReachEtcd { get; init; }

    /// <summary>Whether etcd keeps its quorum.</summary>
    public bool HasQuorum => state.Etcd.KeepsQuorum(isLeft) is true;

    /// <summary>The number of healthy voters of etcd that are left.</summary>
    public int Voters => state.Etcd.Healthy.Count(isLeft);

    /// <summary>What becomes of the repositories.</summary>
    public StorageOutcome Storage => new(state, isLeft, LostSite);

    private ServerReading Primary => state.Primary!;

    private ServerFacts Facts => Primary.Facts.Value!;

    private PatroniCluster Patroni => state.Patroni!;

    private TimeSpan LoopWait => Patroni.LoopWait!.Value;

    private TimeSpan FailoverTime => PromotionRules.TimeToRace(Patroni.Ttl!.Value, LoopWait, state.Keys);

    private List<ServerReading> Standbys =>
        [.. state.Servers.Where(server => server != Primary && isLeft(server.Name) && state.Answers(server.Name))];

    /// <summary>
    /// The command that lets commits go on without a synchronous standby; null if Patroni does that by itself.
    /// </summary>
    public static CmdletCall? WhyCommitsStayBlocked(DeploymentState state) => state.Patroni switch
    {
        { SynchronousMode: PatroniSynchronousMode.Off } => ForgetStandbys(state),
        { SynchronousModeStrict: true } => NextCommand.AcceptCommits,
        _ => null,
    };

    /// <summary>Whether a node is left.</summary>
    public bool Has(string node) => isLeft(node);

    /// <summary>What becomes of the database.</summary>
    public Outcome Database()
    {
        var outcome = isLeft(Primary.Name) ? PrimaryLeft() : PrimaryLost();
        return outcome is { Outage: not null, Primary: { } primary }
            ? outcome.OtherCandidates.Prepend(primary).Select(FailedCheck).OfType<Outcome>().FirstOrDefault(outcome)
            : outcome;
    }

    /// <summary>What becomes of the Zabbix servers.</summary>
    /// <param name="database">What becomes of the database.</param>
    public Outcome Zabbix(Outcome database)
    {
        var (zabbix, servers) = (state.Zabbix, state.Readings.Zabbix);
        var left = servers.Where(one => isLeft(one.Name)).ToList();
        var primary = database.Primary;
        if (evidence.LoadBalancers is [_, ..] balancers && !balancers.Any(isLeft)
            && left.Count > 0 && !left.Exists(zabbix.ConnectsDirectly))
        {
            return Outcome.Unknown(
                $"No known load balancer is left: HAProxy runs only on {string.Join(", ", balancers)}.",
                "Add a second load balancer. If there is one, add its host to the topology file.");
        }

        var isUntouched = left.Count == servers.Count && primary == Primary && LostSite is null;
        if (servers.Count == 0 || (isUntouched && zabbix.Active is not null))
        {
            return Outcome.Untouched;
        }

        var active = zabbix.Active is { } report ? zabbix.NodeOf(report) : null;
        var ways = left.Where(one => zabbix.ReportOf(one.Name) is { } own && !ZabbixRules.IsDown(own))
            .Select(one => (one.Name, Path: PathOf(one, database, one.Name == active)))
            .OrderBy(one => one.Path.Leads switch { true => 0, null => 1, false => 2 })
            .ThenByDescending(one => one.Name == active).ToList();
        var isUnmatched = zabbix.Reports.Any(one => !ZabbixRules.IsDown(one) && zabbix.NodeOf(one) is null);
        if (left.Count > 0 && (Primary.HaNodes.Value is null || isUnmatched))
        {
            var why = isUnmatched ? "One of them matches no node of the topology." : "Their table cannot be read.";
            return Outcome.Unknown($"The state of the Zabbix servers is not known. {why}", "See Get-ZabbixHaNode.");
        }

        const string Correct = "Correct the route to the database: see Test-DrReadiness zabbix.database-path.";
        var winners = string.Join(" or ", database.OtherCandidates.Prepend(primary));
        return ways switch
        {
            [] => Outcome.Down("No Zabbix server is left.", StartOrRebuild(left)),
            [(_, (null, var why)), ..] =>
                Outcome.Unknown($"It is not known whether Zabbix can continue: {why}.", Correct),
            [(_, (false, var why)), ..] => Outcome.Down($"Zabbix cannot reach {winners}: {why}.", Correct),
            [var (name, _), ..] when name == active || database.Outage is null => Outcome.Untouched,
            [var (name, _), ..] => TakenOver(name, database.Outage.Value),
        };
    }

    // The standby sees in the database that the active server is silent.
    private Outcome TakenOver(string node, TimeSpan databaseOutage)
    {
        var total = new[] { state.Zabbix.FailoverDelay, databaseOutage }.Max() + s_report;
        return new Outcome(CheckStatus.Pass, $"Zabbix continues at {node} after about {Ages.Text(total)}.", total);
    }

    // The active server keeps its connections to a primary that stays. In each other case, Zabbix logs in again.
    private (bool? Leads, string Why) PathOf(ZabbixReading server, Outcome database, bool isActive)
    {
        return database.Primary is not { } primary
            ? (true, "")
            : database.OtherCandidates.Prepend(primary).Select(To)
                .MaxBy(path => path.Leads switch { true => 0, null => 1, false => 2 });

        (bool? Leads, string Why) To(ServerReading next)
        {
            var logsIn = !isActive || next != Primary;
            var failure = evidence.Against(server.Name, CapabilityKind.ZabbixLogin, next.Name)
                ?? (next == Primary ? null : evidence.Against(server.Name, CapabilityKind.FollowPrimary));
            if (logsIn && failure is not null)
            {
                return (false, ReadinessEvidence.Quote(failure));
            }

            // A server that reports has a way to this primary.
            var takesFirst = logsIn && evidence.Against(server.Name, CapabilityKind.SkipStandbys) is not null;
            return next == Primary && LostSite is null && !takesFirst
                ? (true, "")
                : state.Zabbix.PathOf(server, next, isLeft, takesFirst);
        }
    }

    private Outcome? FailedCheck(ServerReading next)
    {
        var noEtcd = evidence.AgainstEtcdLogin(next.Name, isLeft)
            ?? evidence.AgainstElection([.. state.Etcd.Healthy.Where(isLeft)], state.Etcd.Voters!.Value);
        if (next != Primary)
        {
            var links = Standbys.Where(one => one != next)
                .Select(one => evidence.Against(one.Name, CapabilityKind.Replication, next.Name)).ToList();
            var noStandby = Patroni.SynchronousModeStrict is true && !links.Contains(null) ? links : [];
            var failure = noEtcd ?? evidence.Against(next.Name, CapabilityKind.Promotion) ?? noStandby.FirstOrDefault();
            return failure is null ? null : ReadinessEvidence.Down($"{next} cannot take over", failure);
        }

        // While no member of etcd is lost, Patroni keeps its connection.
        if (Patroni.Paused || state.Etcd.Healthy.All(isLeft) || (HasQuorum && noEtcd is null))
        {
            return null;
        }

        var refusals = Standbys.Select(one => evidence.Against(next.Name, CapabilityKind.PatroniRequest, one.Name));
        var cause = IsFailsafe() ? refusals.OfType<DrCheck>().FirstOrDefault() : noEtcd;
        return cause is null ? null : ReadinessEvidence.Down($"Patroni stops {next}", cause);
    }

    private Advice StartOrRebuild(List<ZabbixReading> left) => left is [var stopped, ..]
        ? NextCommand.Systemctl(state, stopped.Name, "start", NodeRole.ZabbixServer)
        : new Advice(
            NextCommand.Rebuild(state, [.. state.Nodes.Where(node => !isLeft(node.Name))]),
            AdvisedRecovery.HostRebuild);

    private bool IsFailsafe()
    {
        // _handle_dcs_error, check_failsafe_topology: the primary must reach each member of the key /failsafe.
        var known = state.Keys?.Failsafe ?? [];
        var reached = Standbys.Append(Primary).Select(state.MemberOf).Where(member => member is { IsAnswering: true });
        return Patroni.FailsafeMode is true && known.Contains(state.MemberName(Primary))
            && !known.Except(reached.Select(member => member!.Name)).Any();
    }

    private Outcome PrimaryLeft()
    {
        var isFailsafe = IsFailsafe();
        var waits = CommitsWait();
        if (!HasQuorum && !isFailsafe && (!Patroni.Paused || waits))
        {
            var what = Patroni.Paused ? $"Commits on {Primary} wait for the lost standby" : $"Patroni stops {Primary}";
            var failover = Failover(FailoverCandidate.Of(state, Primary, [Primary]));
            return Outcome.Down($"{what}, and nothing recovers by itself.", failover) with { LossBytes = 0 };
        }

        if (!isFailsafe && !Patroni.Paused && WithoutEtcd(Primary) is { } demoted)
        {
            return demoted;
        }

        var closed = Standbys.Find(one => one.Settings.Value?.Admits(state.Node(Primary.Name)) is false);
        if (isFailsafe && !HasQuorum && closed is not null)
        {
            return Outcome.Unknown(
                $"Failsafe mode keeps {Primary} only if Patroni on {closed} accepts its requests.",
                $"Add {Primary.Node.Address} to restapi.allowlist on {closed}.");
        }

        var stays = isFailsafe && !HasQuorum
            ? $"Failsafe mode keeps {Primary} the primary."
            : $"{Primary} stays the primary.";
        var outcome = new Outcome(CheckStatus.Pass, stays, TimeSpan.Zero) { Primary = Primary, LossBytes = 0 };
        var text = $"{stays} Commits wait about {Ages.Text(CommitWait())} for the lost standby.";
        return waits ? Blocked(outcome) ?? outcome with { Text = text, Outage = CommitWait() } : outcome;
    }

    // With use_proxies, Patroni never learns the other members (dcs/etcd.py, _refresh_machines_cache).
    private Outcome? WithoutEtcd(ServerReading server) => server.Settings.Value?.EtcdHosts is [_, ..] hosts
        && hosts.All(host => state.Nodes.Any(node => node.IsCalled(host) && !isLeft(node.Name)))
            ? Outcome.Down(
                $"Patroni on {server} reaches etcd only through {string.Join(", ", hosts)}.",
                $"Name every member of etcd in patroni.yml on {server}, or turn use_proxies off.")
            : null;

    // Patroni promotes the standby with the most WAL at the moment of the loss, and that order can change until then.
    // So a standby counts if it is merely behind another one now. With quorum commit, every standby in the race counts.
    private List<FailoverCandidate> OtherCandidatesOf(ServerReading next) =>
    [
        .. Standbys.Where(one => one != next && state.MemberOf(one) is { } its && PromotionRules.IsInRace(its))
            .Select(one => FailoverCandidate.Of(state, one, Standbys))
            .Where(one => Patroni.SynchronousMode == PatroniSynchronousMode.Quorum
                || one.Obstacles.All(obstacle => obstacle.Kind == ObstacleKind.Rival)),
    ];

    private bool CommitsWait()
    {
        var left = Standbys.Select(one => CommitLoss.SyncStateOf(state, Facts, one)).ToList();
        var needed = StandbyNames.Parse(Facts.SynchronousStandbyNames).Needed;
        return left.Count(one => one is PgSyncState.Sync or PgSyncState.Quorum) < needed;
    }

    // Patroni gives up a synchronous standby when its key in etcd expires, or when PostgreSQL has closed its
    // connection.
    private TimeSpan CommitWait() => (LostReachEtcd, Facts.StandbyTimeout) switch
    {
        (false, _) => FailoverTime,
        (_, { Ticks: 0 }) => s_connectionLimit,
        (_, var timeout) => timeout + LoopWait,
    };

    private Outcome PrimaryLost()
    {
        if (FailoverCandidate.Among(state, Standbys) is not { Next: var next, Loss: var loss } candidate)
        {
            var rebuild = new Advice(new CmdletCall("Restore-DrCluster"), AdvisedRecovery.ClusterRebuild);
            return Outcome.Down("No PostgreSQL server is left.", rebuild);
        }

        var others = OtherCandidatesOf(next);
        if (others.Prepend(candidate).FirstOrDefault(one => one.Unfit is not null) is { Next: var bad } unfit)
        {
            var remedy = $"Install the primary's packages on {bad}.";
            return Outcome.Down($"Zabbix cannot work on {bad}: {unfit.Unfit}.", remedy);
        }

        if (candidate.Obstacle is { Kind: ObstacleKind.NotRunning or ObstacleKind.Faulty } fault)
        {
            return Outcome.Down($"Patroni cannot promote {next}: {fault.Reason}.", fault.Remedy);
        }

        var lost = loss.IsPossible is false ? "No data is lost." : $"The last commits can be lost: {loss.Why}.";
        if (!HasQuorum || candidate.Obstacle is not null)
        {
            var why = candidate.Obstacle is { Reason: var reason }
                ? $"Patroni does not promote {next}: {reason}."
                : "No server is promoted.";
            return Outcome.Down($"{why} {lost}", Failover(candidate)) with { LossBytes = loss.Bytes };
        }

        if (WithoutEtcd(next) is { } stuck)
        {
            return stuck;
        }

        var proviso = next.Settings.Value is { HasPrePromote: true } ? ", if its pre_promote script agrees" : "";
        var status = loss.IsPossible is false && proviso.Length == 0 ? CheckStatus.Pass : CheckStatus.Warn;
        var text = $"{next} becomes the primary after about {Ages.Text(FailoverTime)}{proviso}. {lost}";
        var outcome = new Outcome(status, text, FailoverTime)
        {
            Primary = next,
            OtherCandidates = [.. others.Select(one => one.Next)],
            LossBytes = loss.Bytes,
        };
        var waits = Patroni.SynchronousMode != PatroniSynchronousMode.Off
            || new SynchronousSettings(state.Keys).NamesForPrimary is [_, ..]
            || next.Facts.Value?.SynchronousStandbyNames is [_, ..];
        var unknown = candidate.Obstacles.Select(one => one.Reason).FirstOrDefault()
            ?? others.Prepend(candidate).Select(one => one.Unproven?.Finding).OfType<string>().FirstOrDefault()
            ?? next.Settings.Unknown?.Finding ?? (loss.IsPossible is null ? loss.Why : null);
        return (waits ? Blocked(outcome) : null) ?? (unknown is null
            ? Storage.OfPromotion(outcome, Failover(candidate))
            : Outcome.Unknown($"It is not known whether {next} can take over: {unknown}.", "See Get-DrStatus."));
    }

    private static CmdletCall ForgetStandbys(DeploymentState state)
    {
        const string None = "@{ synchronous_standby_names = $null }";
        const string OfPrimary = $"@{{ postgresql = @{{ parameters_primary = {None} }} }}";
        var call = new CmdletCall("Set-PatroniConfiguration").With("Parameter", new CmdletCall.Expression(None));
        return new SynchronousSettings(state.Keys).NamesForPrimary is null
            ? call
            : call.With("Setting", new CmdletCall.Expression(OfPrimary));
    }

    private Outcome? Blocked(Outcome outcome)
    {
        var (settings, primary) = (new SynchronousSettings(state.Keys), outcome.Primary!);

        // Patroni does not change a synchronous_standby_names that was set by hand.
        var others = Standbys.FindAll(one => one != outcome.Primary && state.IsFollowing(one));
        var hasStandby = Patroni.SynchronousMode == PatroniSynchronousMode.Off
            ? StandbyNames.Parse(settings.NamesForPrimary ?? (primary.Facts.Value ?? Facts).SynchronousStandbyNames)
                .AreMetBy(others.Select(state.MemberName))
            : others.Exists(one => state.MemberOf(one) is { } member && PromotionRules.CanBeSynchronous(member)
                && settings.Allows(state.MemberName(primary), member.Name));
        if (hasStandby || WhyCommitsStayBlocked(state) is not { } command)
        {
            return null;
        }

        if (CommitLoss.OfSettings(state, Primary).IsPossible is true)
        {
            var text = $"{outcome.Text} Only commits that do not wait for a standby, such as Zabbix's, succeed.";
            return outcome with { Status = CheckStatus.Warn, Text = text, Command = command };
        }

        return outcome with
        {
            Status = CheckStatus.Fail,
            Text = $"{outcome.Primary} is the primary, but it cannot commit transactions without a synchronous standby."
                + (outcome.Status == CheckStatus.Warn ? " The last commits can be lost." : ""),
            Outage = null,
            Command = command,
        };
    }

    private Advice Failover(FailoverCandidate to)
    {
        var sites = state.Servers.Where(server => isLeft(server.Name)).Select(server => server.Node.Site).Distinct();
        if (HasQuorum)
        {
            return new(
                NextCommand.Failover(to, Patroni.Paused ? [LostSite ?? Primary.Name] : []), AdvisedRecovery.Failover);
        }

        if (sites.Count() == 1 && LostSite is not null)
        {
            return new(NextCommand.Failover(to, [LostSite, .. state.Etcd.UnknownMembers]), AdvisedRecovery.Failover);
        }

        // Only etcd is lost: after its repair, Patroni chooses the right server.
        var gone = state.Readings.Etcd.Select(one => one.Name).Where(name => !isLeft(name) || !state.Answers(name));
        return new(NextCommand.RepairQuorum(gone.Concat(state.Etcd.UnknownMembers)), AdvisedRecovery.QuorumRepair);
    }
}
