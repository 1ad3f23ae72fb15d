using ZabbixDR.Engine.Status.SingleServer;

namespace ZabbixDR.Engine.Status;

/// <summary>
/// Says what has happened, from one look at the deployment. The rules are in order: the first one that applies counts.
/// Each names a command that changes the state, or a decision for a person, so that the advice never circles.
/// </summary>
public static class ScenarioRules
{
    private const string OnlyObserves = "The Observe profile reads no logs and changes nothing. "
        + "To see the cause and the fix, connect with the Operate profile, and run Get-DrScenario again.";

    private const string NotObserved =
        "The Observe profile cannot check whether Zabbix stores values and sends alerts, or whether pgBackRest "
        + "is stopped. ";

    private static readonly TimeSpan s_writing = TimeSpan.FromSeconds(8);

    // What stops the service, the worst effect first.
    private static readonly (Layouts, Func<Situation, ScenarioDraft?>)[] s_outages =
    [
        (Layouts.Cluster, NothingAnswers),
        (Layouts.Cluster, SplitBrain.Judge),
        (Layouts.Both, LostJumpHost.HidesServer),
        (Layouts.Cluster, UnlistedMember.Leads),
        (Layouts.Both, UnfinishedRun.Judge),
        (Layouts.Both, OtherWriter.IsInService),
        (Layouts.Cluster, UnlistedMember.MayTakeOver),
        (Layouts.SingleServer, LostHost.DoesNotAnswer),
        (Layouts.Both, LostService.Suspended),
        (Layouts.Cluster, OutsideTopology.WithoutPrimary),
        (Layouts.Cluster, LostQuorum.Late),
        (Layouts.SingleServer, HalfRebuilt.Evaluate),
        (Layouts.SingleServer, LostHost.IsNew),
        (Layouts.SingleServer, OtherServer.Evaluate),
        (Layouts.SingleServer, StoppedServer.RefusesLogins),
        (Layouts.Both, NotKnown),
        (Layouts.Cluster, OutOfSight),
        (Layouts.Cluster, StoppedServers.Late),
        (Layouts.Both, BlockedServices.Judge),
        (Layouts.Cluster, StoppedServers.Judge),
        (Layouts.Cluster, LostData.Judge),
        (Layouts.SingleServer, LostHost.LacksDatabase),
        (Layouts.SingleServer, StoppedServer.Evaluate),
        (Layouts.Both, FullDisk.StopsDatabase),
        (Layouts.Cluster, BlockedCommits),
        (Layouts.Cluster, OtherWriter.HasNewerTimeline),
        (Layouts.SingleServer, StoppedServer.WaitsForStandby),
    ];

    // With a primary, these would only make the next failure worse. Each part needs the ones before it.
    private static readonly (Layouts, Func<Situation, ScenarioDraft?>)[] s_faults =
    [
        (Layouts.Cluster, LostAuxiliary.StopsMonitoring),
        (Layouts.Both, ZabbixUpgrade.Judge),
        (Layouts.Both, LostZabbix.StopsMonitoring),
        (Layouts.Cluster, LostSite.Judge),
        (Layouts.Cluster, LostQuorum.Judge),
        (Layouts.Cluster, LostEtcdData.LoginRefused),
        (Layouts.Cluster, LostPrimary.Judge),
        (Layouts.Cluster, StrayMember.Judge),
        (Layouts.Cluster, LostLink),
        (Layouts.Both, FullDisk.OnAnyNode),
        (Layouts.Cluster, LostQuorum.LeftOut),
        (Layouts.Both, OtherHistory.InArchive),
        (Layouts.SingleServer, OtherWriter.HasNewerTimeline),
        (Layouts.Both, OtherWriter.HasWritten),
        (Layouts.Both, LostBackups.HoldUpStandby),
        (Layouts.Both, NoFreeConnection),
        (Layouts.Both, LostJumpHost.Evaluate),
        (Layouts.Cluster, LostPart.Judge),
        (Layouts.Cluster, LostEtcdData.KeysMissing),
        (Layouts.SingleServer, LostPart.NewHosts),
        (Layouts.SingleServer, LostPart.Hosts),
        (Layouts.Both, LostAuxiliary.Evaluate),
        (Layouts.Both, LostZabbix.Evaluate),
        (Layouts.Both, LostService.Looping),
        (Layouts.Both, DamagedPages.Evaluate),
        (Layouts.Both, LostBackups.Judge),
        (Layouts.Both, WrongClock.Evaluate),
        (Layouts.Both, BlockedBackups.OfLabel),
        (Layouts.Both, BlockedBackups.StillDue),
        (Layouts.Both, OutsideTopology.Evaluate),
        (Layouts.Cluster, UnlistedMember.Follows),
        (Layouts.Both, LostAuxiliary.NotKnown),
        (Layouts.Both, NotProven),
        (Layouts.Both, UnservedUsers.Evaluate),
    ];

    /// <summary>Judges a state by the rules alone. A recovery that they advise is not planned.</summary>
    public static DrScenario Of(DeploymentState state) => Draft(state).Render(state.At);

    /// <summary>Judges a state, and plans the recovery that it advises. Changes nothing.</summary>
    /// <param name="state">The state, with its diagnosis.</param>
    /// <param name="timeLimit">The user's time limit. The plan gets at least the time of a slow host.</param>
    public static async Task<DrScenario> OfAsync(
        DeploymentSession deployment, DeploymentState state, TimeSpan timeLimit, CancellationToken cancellation)
    {
        if (IsObserver(state))
        {
            return Of(state);
        }

        var limit = timeLimit > deployment.Limits().Longer ? timeLimit : deployment.Limits().Longer;
        using var deadline = new Deadline(limit, cancellation);
        var now = SituationOf(state);
        await now.ExamineAsync(deployment, deadline).ConfigureAwait(false);
        var scenario = Draft(now);
        var request = scenario.Rebuild?.Request
            ?? PlannedAdvice.RequestOf(scenario.Next) ?? PlannedAdvice.RebuildOf(scenario.Next, state);
        if (request is not null)
        {
            scenario = await PlannedAdvice.ReadAsync(deployment, state, scenario, request, deadline)
                .ConfigureAwait(false);
        }

        return scenario.Render(state.At);
    }

    internal static ScenarioDraft Draft(DeploymentState state) => Draft(SituationOf(state));

    private static Situation SituationOf(DeploymentState state) =>
        state.Topology.Layout().Choose(cluster: new Situation(state), singleServer: new ServerSituation(state));

    private static ScenarioDraft Draft(Situation now)
    {
        var (state, layout) = (now.State, now.State.Topology.Layout());
        var scenario = FirstOf(s_outages)
            ?? (FirstOf(s_faults) is { } fault ? LostZabbix.NameOutageFirst(now, fault) : Healthy(now));
        scenario = BlockedServices.WithoutBlockedStart(now, scenario);
        scenario = ZabbixUpgrade.WithWarning(now, scenario);
        scenario = BlockedBackups.WithoutRefusedBackup(now, scenario);
        return state.Topology.Postgres?.MonitorUser is null || scenario.IsHealthy
            ? scenario
            : scenario with { Note = $"{OnlyObserves} {scenario.Note}".TrimEnd() };

        ScenarioDraft? FirstOf((Layouts, Func<Situation, ScenarioDraft?>)[] rules) =>
            rules.For(layout).Select(rule => rule(now)).FirstOrDefault(found => found is not null);
    }

    private static ScenarioDraft? NothingAnswers(Situation now) => now.Silent.Count < now.State.Nodes.Count
        ? null
        : now.Scenario("No node answers", IfYouWait.Unknown, "not known") with
        {
            Evidence = [$"none of the {now.State.Nodes.Count} nodes answers the management host"],
            Decision = "Find out whether the hosts are off, and power them on.",
            Next = NextCommand.ListNodeFailures,
            Note = "The management host may have lost its network. Check from another host before you act. "
                + "If all hosts are gone, Restore-DrCluster rebuilds everything on new ones.",
        };

    // A server that cannot be asked may be the primary. No advice is safe then.
    private static ScenarioDraft? NotKnown(Situation now)
    {
        var state = now.State;
        var server = state.UnknownServers.FirstOrDefault();
        var member = state.Readings.Etcd.FirstOrDefault(one => state.Etcd.HasQuorum is null && state.Answers(one.Name));
        if (state.Primary is not null || (server?.Name ?? member?.Name) is not { } name)
        {
            return null;
        }

        var (what, node) = (server is null ? "etcd" : "PostgreSQL", state.Node(name));
        return now.Scenario($"The state of {what} on {name} is not known", IfYouWait.Unknown, "not known") with
        {
            Cause = Causes.Of(state, name, server is null ? NodeRole.Etcd : NodeRole.Postgres),
            Decision = "Get access to it first: the service may be running. For a slow host, use -Timeout 60s.",
            Next = node.State == NodeState.Reachable ? NextCommand.TestTopology : NextCommand.TestNode(name),
            Note = node.Reason ?? server?.Facts.Unknown?.Message ?? member?.Endpoint.Reason,
        };
    }

    // A server of Zabbix writes every 5 s, and a standby shows that.
    private static ScenarioDraft? OutOfSight(Situation now)
    {
        var state = now.State;
        var isStreamed = state.Zabbix.Source?.Facts.Value is { IsStreaming: true };
        return state.Primary is null && now.IsLeaderSilent && isStreamed && now.WriteAge < s_writing
            ? now.Scenario(
                $"{state.Keys!.Leader} does not answer, but has just written", IfYouWait.Unknown, "not known") with
            {
                Decision = "If this continues, it is still serving: repair the management host's route to it. "
                    + "Do not fail over.",
                Next = NextCommand.Watch,
            }
            : null;
    }

    private static ScenarioDraft? BlockedCommits(Situation now)
    {
        var state = now.State;
        if (state is not { Primary.Facts.Value: { SynchronousStandbyNames.Length: > 0 } facts, Etcd.HasQuorum: true }
            || CountConfirming(now, facts) >= StandbyNames.Parse(facts.SynchronousStandbyNames).Needed
            || CommitLoss.OfSettings(state, state.Primary).IsPossible is true
            || Partition.WhyCommitsStayBlocked(state) is not { } remedy)
        {
            return null;
        }

        var title = $"{state.Primary} cannot commit transactions: there is no synchronous standby";
        return now.Scenario(title, "commits resume when a standby is back", "nothing: nothing is committed") with
        {
            Since = now.LastWrite,
            Cause = Causes.OfAll(state, NodeRole.Postgres),
            Decision = "Bring a standby back, or accept commits without one.",
            Next = remedy,
            Note = "From then on, new commits are lost if the primary is lost before a standby is back."
                + (remedy == NextCommand.AcceptCommits ? " When it is back, turn strict mode on again." : ""),
        };
    }

    // The primary lists a dead standby until wal_sender_timeout is over. One that only this machine does not reach
    // still confirms Zabbix's writes.
    private static int CountConfirming(Situation now, ServerFacts primary)
    {
        var state = now.State;
        var silent = state.Servers.Where(one => !state.Answers(one.Name) && now.WriteAge > s_writing);
        return Count(primary.Senders.Select(one => (PgSyncState?)one.State))
            - Count(silent.Select(one => CommitLoss.SyncStateOf(state, primary, one)));

        static int Count(IEnumerable<PgSyncState?> all) =>
            all.Count(one => one is PgSyncState.Sync or PgSyncState.Quorum);
    }

    private static ScenarioDraft? LostLink(Situation now)
    {
        if (now.CutOffSite is not { } site)
        {
            return null;
        }

        // A primary at that site cannot renew its lock, and failsafe mode needs the servers of the other sites too.
        var (primary, alone) = (now.State.Primary, $"site {site} rejoins by itself when the network link is back");
        if (primary?.Node.Site == site && now.Candidate is { } candidate && now.State.Patroni is { Paused: false })
        {
            var then = candidate.Obstacle is null ? $"promotes {candidate.Next}" : "may promote no other server";
            alone = $"Patroni stops {primary} within seconds, and {then}; {alone}";
        }

        var title = $"Site {site} is cut off from the others; {primary} is the primary";
        return now.Scenario(title, alone, now.LossNow()) with
        {
            Decision = $"Repair the network link to site {site}.",
            Next = NextCommand.Watch,
        };
    }

    // Open sessions go on, and a superuser still logs in. A Zabbix server or a frontend that connects anew does not.
    private static ScenarioDraft? NoFreeConnection(Situation now) =>
        now.State.Primary is not { Facts.Value.IsFull: true } primary
            ? null
            : now.Scenario(
                $"PostgreSQL on {primary} accepts no new connections", IfYouWait.NoRecovery, now.LossNow()) with
            {
                Cause = "max_connections is exhausted, apart from the reserved connections",
                Decision = "Check in pg_stat_activity who holds them. End those sessions, or raise max_connections.",
                Next = NextCommand.Readiness("zabbix.database-path"),
            };

    // No rule has found a fault. That is not yet evidence: what could not be read may hide one.
    private static ScenarioDraft? NotProven(Situation now)
    {
        var state = now.State;
        if (state.Primary is null)
        {
            return now.Scenario("No primary is known", IfYouWait.Unknown, "not known") with
            {
                Next = NextCommand.TestTopology,
            };
        }

        DrException?[] unread =
        [
            .. state.Servers.Select(server => server.Facts.Unknown),
            .. state.Nodes.SelectMany(node => new[] { node.Disks.Unknown, node.Pooler.Unknown }),
            .. state.Nodes.SelectMany(node => node.Unread).Where(failure => failure.IsUnanswered || !IsObserver(state)),
            .. state.Nodes.SelectMany(node => new[] { node.Companions.Unknown, node.Frontend.Unknown }),
            state.Readings.Alerts.Unknown,
            state.Readings.Collection.Unknown,
            state.Readings.Storage.Unknown,
            .. state.Servers.Select(server => server.Instance.Unknown),
            state.Readings.BackupHistory.Unknown,
            state.Readings.DueBackups.Unknown,
            state.Readings.RecentWal.Unknown,
            state.Readings.SecondWriters.Unknown,
            .. state.Leftovers.Failures,
        ];
        if (unread.OfType<DrException>().FirstOrDefault() is { } failure)
        {
            var isLate = failure.Kind == DrErrorKind.Timeout;
            return Unknown(isLate ? "An answer is late" : "A component cannot be read", failure.Finding) with
            {
                Decision = failure.Remedy,
                Next = isLate ? NextCommand.AskAgain : NextCommand.TestTopology,
            };
        }

        // The profile Observe may not enter a data directory that is a file system of its own.
        var disk = state.Node(state.Primary.Name).Disks.Value?.FirstOrDefault(one => one.Free is null);
        return disk is null || state.Topology.Postgres!.MonitorUser is not null
            ? null
            : Unknown("A disk does not answer", $"{disk.MountPoint} on {state.Primary} does not report its space") with
            {
                Decision = "Check that storage.",
                Next = NextCommand.Readiness("node.room"),
            };

        ScenarioDraft Unknown(string what, string cause) =>
            now.Scenario(
                $"{what}, so it is not known whether everything is running", IfYouWait.Unknown, now.LossNow()) with
            {
                Cause = cause,
            };
    }

    private static ScenarioDraft Healthy(Situation now) =>
        now.Scenario("Everything runs", "nothing needs to be recovered", now.LossNow()) with
        {
            IsHealthy = true,
            Note = OutsideTopology.DescribeAccepted(now.State) + LostZabbix.NoteOnHistory(now.State)
                + UnservedUsers.Note(now.State) + (IsObserver(now.State) ? NotObserved : null)
                + AdviceOnSites(now.State) + WrongClock.NoteOnThisMachine(now.State)
                + "If data is missing or wrong, Find-PgRecoveryTarget finds the point in time to recover to.",
        };

    private static bool IsObserver(DeploymentState state) => state.Topology.Postgres?.MonitorUser is not null;

    // A switchover or a failover of Patroni alone leaves the active Zabbix server where it is.
    private static string? AdviceOnSites(DeploymentState state)
    {
        var site = state.Primary!.Node.Site;
        var sites = state.Zabbix.Reports.Where(server => !ZabbixRules.IsDown(server)).ToLookup(
            server => server.Status,
            server => state.Nodes.FirstOrDefault(node => node.Name == state.Zabbix.NodeOf(server))?.Site);
        return sites[ZabbixHaStatus.Active].Any(other => other is not null && other != site)
            && sites[ZabbixHaStatus.Standby].Contains(site)
            ? "The active Zabbix server is at a different site from the primary: "
                + $"{new CmdletCall("Invoke-DrSwitchback").On(site)} moves it there. "
            : null;
    }
}
