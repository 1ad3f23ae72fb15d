using ZabbixDR.Engine.Backups.Archiving;
using ZabbixDR.Engine.Patroni.Promotion;

namespace ZabbixDR.Engine.Status;

/// <summary>etcd has a quorum, but no PostgreSQL server accepts writes.</summary>
internal static class LostPrimary
{
    public static ScenarioDraft? Judge(Situation now)
    {
        var state = now.State;
        var cutOff = now.CutOffSite is { } site ? $", and site {site} is cut off" : "";
        return state.Primary is not null || now.Servers.Count == 0
            ? null
            : Judge(now, now.Scenario($"The database has no primary{cutOff}", IfYouWait.NoRecovery, "") with
            {
                Scenario = state.Patroni?.SynchronousMode is PatroniSynchronousMode.Off
                    ? FailureScenario.DatabaseFailoverAsync
                    : FailureScenario.DatabaseFailoverSync,
                Since = now.LastWrite,
            });
    }

    /// <summary>Completes a scenario without a primary.</summary>
    public static ScenarioDraft Judge(Situation now, ScenarioDraft scenario)
    {
        if (now.Candidate is not { } candidate)
        {
            return scenario with
            {
                Loses = FailoverCandidate.Among(now.State, now.Servers)?.Loss.Text ?? "not known",
                Decision = $"Repair the network link to site {now.CutOffSite}: only that site has a PostgreSQL server.",
                Next = NextCommand.Watch,
            };
        }

        scenario = scenario with { Loses = candidate.Loss.Text, Cause = Causes.OfAll(now.State, NodeRole.Postgres) };
        scenario = Forgotten(now, scenario) ?? LostQuorum.Alarm(now, scenario)
            ?? WaitsForArchive(now, candidate, scenario) ?? LeaderDoesNotStart(now, candidate, scenario)
            ?? NeverStarts(now, candidate, scenario) ?? NotStarting(now, candidate, scenario)
            ?? FirstOfAll(now, candidate, scenario) ?? Promotion(now, candidate, scenario);
        return StoppedServers.WithMeasuredWal(now, candidate, scenario);
    }

    /// <summary>What must happen before any command can promote the successor; null if nothing must.</summary>
    public static ScenarioDraft? FirstOfAll(Situation now, FailoverCandidate candidate, ScenarioDraft scenario)
    {
        var next = candidate.Next;

        // A Patroni that starts without a quorum waits for it before it answers.
        var waits = now.State.Etcd.HasQuorum is false
            && now.State.Node(next.Name).Service(NodeRole.Postgres) is { IsStopped: false };
        if (now.State.MemberOf(next) is not { IsAnswering: true } && !now.State.Writers.Contains(next) && !waits)
        {
            return LostService.Of(now, next.Name, NodeRole.Postgres, scenario);
        }

        return candidate.Obstacle is { Kind: ObstacleKind.Faulty } fault
            ? scenario with
            {
                Alone = $"no automatic failover: Patroni cannot promote {next}, since {fault.Reason}",
                Decision = fault.Remedy,
                Next = NextCommand.Watch,
            }
            : null;
    }

    /// <summary>What to know before a failover; null if there is nothing.</summary>
    public static string? NoteOn(FailoverCandidate candidate)
    {
        if (candidate.Unfit is { } unfit)
        {
            return $"Zabbix cannot work on {candidate.Next} as it is: {unfit}. Install the primary's packages there.";
        }

        return candidate.Forced is { } why ? $"-Force promotes {candidate.Next} although {why.Reason}." : null;
    }

    private static ScenarioDraft Promotion(Situation now, FailoverCandidate candidate, ScenarioDraft scenario)
    {
        var (next, obstacle) = (candidate.Next, candidate.Obstacle);
        if (now.State.Patroni is { Paused: true } && now.SilentServers is [var silent, ..])
        {
            return scenario with
            {
                Alone = "no automatic failover: Patroni is paused. "
                    + $"If {silent} is only cut off, it still accepts writes",
                Decision = $"Power on {silent} again, or make sure that it stays off: cut its power or its network.",
                Next = NextCommand.Failover(candidate, now.Fenced),
                Note = NoteOn(candidate),
            };
        }

        if (candidate.Has(ObstacleKind.Paused))
        {
            return scenario with
            {
                Alone = "no automatic failover: Patroni is paused and promotes no server",
                Next = new CmdletCall("Resume-PatroniCluster"),
            };
        }

        var isToCome = now.FailoverDue is { } due ? due > now.State.At : now.IsLeaderSilent;
        if (obstacle is null && isToCome)
        {
            var when = now.FailoverDue is null
                ? "when the leader lock expires"
                : string.Create(CultureInfo.InvariantCulture, $"by {now.FailoverDue:HH:mm:ss} UTC");

            // Without synchronous mode, the standby with the most WAL wins the race, and of equal ones the fastest.
            var rivals = now.Servers.Where(one => one != next && one.Node.Site != now.CutOffSite
                && now.State.Patroni?.SynchronousMode == PatroniSynchronousMode.Off
                && FailoverCandidate.Of(now.State, one, now.Servers).Obstacle is null);
            var alone = $"Patroni promotes {string.Join(" or ", rivals.Prepend(next))} {when}";
            return scenario with { Alone = alone, Next = NextCommand.Watch, Note = NoteOn(candidate) };
        }

        if (obstacle is { Kind: ObstacleKind.NotRunning })
        {
            var other = FailoverCandidate.Among(now.State, [.. Reachable(now).Where(one => one != next)]);
            var cause = Causes.Join($"Patroni cannot promote {next}, since {obstacle.Reason}", scenario.Cause);
            return StartingServer.Advise(now.State, next, scenario with { Cause = cause }) with
            {
                Note = other is null || other.Has(ObstacleKind.NotRunning) || other.Has(ObstacleKind.Faulty)
                    ? NoteOn(candidate)
                    : $"To continue without {next}, run {NextCommand.Failover(other, [])}. "
                        + $"It loses {other.Loss.InSentence}.",
            };
        }

        scenario = scenario with
        {
            Alone = obstacle is null
                ? $"no automatic failover is expected any more: Patroni should have promoted {next} by now"
                : $"no automatic failover: Patroni does not promote {next}, since {obstacle.Reason}",
            Decision = candidate.NeedsForce ? $"Bring the last primary back, or continue with {next}." : null,
            Next = NextCommand.Failover(candidate, []),
            Note = NoteOn(candidate),
        };
        return LaterArchive.Recover(now, next.Name, scenario) ?? scenario;
    }

    private static ScenarioDraft? WaitsForArchive(Situation now, FailoverCandidate candidate, ScenarioDraft scenario)
    {
        var (state, next) = (now.State, candidate.Next);
        if (!state.Readings.WaitForArchive.Contains(next.Name) || state.Patroni is { Paused: true }
            || candidate.Obstacle is { Kind: ObstacleKind.Faulty })
        {
            return null;
        }

        var unread = RepositoryRules.Unread(state).ToList();
        var repositories = RepositoryRules.Names(unread.Count > 0 ? unread : RepositoryRules.In(state.Topology));
        return scenario with
        {
            Title = $"{scenario.Title}; {next} waits for {repositories}",
            Alone = next.Facts.Value is { } facts && !RestoreCommand.CanHang(facts.RestoreCommand)
                ? $"the restore_command of {next} times out after {Ages.Text(RestoreCommand.TimeLimit)}"
                : "no automatic failover: PostgreSQL is not promoted while its restore_command waits for the storage",
            Decision = candidate.NeedsForce ? $"Bring the storage back, or continue with {next}." : null,
            Next = NextCommand.Failover(candidate, []),
            Note = NoteOn(candidate),
        };
    }

    // The members answer, and etcd knows neither them nor their database.
    private static ScenarioDraft? Forgotten(Situation now, ScenarioDraft scenario) =>
        now.State is { Patroni.AnsweredBy: not null, Members: var members } && members.All(one => one.Host is null)
            ? scenario with
            {
                Scenario = null,
                Title = "etcd has lost Patroni's keys",
                Loses = now.LossOfRepair,
                Next = NextCommand.RestoreEtcd,
            }
            : null;

    // Patroni keeps the leader lock for primary_start_timeout while it tries to start the server again.
    private static ScenarioDraft? LeaderDoesNotStart(Situation now, FailoverCandidate candidate, ScenarioDraft scenario)
    {
        var state = now.State;
        var leader = now.Servers.FirstOrDefault(server => state.MemberName(server) == state.Keys?.Leader);
        return leader is null || Causes.RemedyOf(state, leader.Name, NodeRole.Postgres) is null
            ? null
            : LostService.Of(now, leader.Name, NodeRole.Postgres, scenario with
            {
                Title = $"{scenario.Title}: PostgreSQL on {leader} does not start",
                Alone = "Patroni tries to start PostgreSQL, and releases the leader lock after primary_start_timeout",
                Loses = WalFinding.Join(NewestData.Differences(state, leader.Name)) is { } why
                    ? $"not known: {why}"
                    : now.LossUnlessItStarts(leader),
                Note = candidate.Next == leader
                    ? null
                    : $"Or run {NextCommand.Failover(candidate, [])}. It loses {candidate.Loss.InSentence}.",
            });
    }

    private static IEnumerable<ServerReading> Reachable(Situation now) =>
        now.Servers.Where(one => one.Node.Site != now.CutOffSite);

    // The server with every commit stays the candidate while it starts. If it never will, another one must lead.
    private static ScenarioDraft? NeverStarts(Situation now, FailoverCandidate candidate, ScenarioDraft scenario)
    {
        var state = now.State;

        // A last primary that lacks a segment has no measured WAL, so another server may be the candidate.
        var broken = Reachable(now).FirstOrDefault(one => state.MemberName(one) == state.Keys?.LastLeader
            && StartingServer.WhyNever(state, one) is not null) ?? candidate.Next;
        if (StartingServer.WhyNever(state, broken) is not { } why
            || Causes.RemedyOf(state, broken.Name, NodeRole.Postgres) is not null)
        {
            return null;
        }

        scenario = scenario with { Cause = Causes.Join(why, scenario.Cause) };
        var intact = Reachable(now).Where(one => StartingServer.WhyNever(state, one) is null);
        if (FailoverCandidate.Among(state, [.. intact]) is { } other)
        {
            var title = $"{scenario.Title}: PostgreSQL on {broken} cannot start";
            scenario = scenario with { Title = title, Loses = other.Loss.Text };
            scenario = NotStarting(now, other, scenario) ?? FirstOfAll(now, other, scenario)
                ?? Promotion(now, other, scenario);
        }
        else
        {
            scenario = Restore(now, broken, scenario);
        }

        return scenario with
        {
            Note = ($"If files of {broken} were only moved, put them back instead. Do not run pg_resetwal: it can "
                + $"leave the data inconsistent, and no standby or backup can follow it. {scenario.Note}").TrimEnd(),
        };
    }

    // After a power cut, PostgreSQL recovers first.
    private static ScenarioDraft? NotStarting(Situation now, FailoverCandidate candidate, ScenarioDraft scenario)
    {
        var (state, next) = (now.State, candidate.Next);
        if (now.Servers.Any(one => !state.DoesNotStart(one) || LostService.IsNew(state, one.Name, NodeRole.Postgres)))
        {
            return null;
        }

        // A restore loses what was not archived, and cures neither a setting, nor a program, nor a full disk.
        var services = now.Servers.Select(one => state.Node(one.Name).Service(NodeRole.Postgres)).ToList();
        if (now.Servers.FirstOrDefault(one => Causes.RemedyOf(state, one.Name, NodeRole.Postgres) is not null)
            is { } curable)
        {
            var title = $"{scenario.Title}: PostgreSQL on {curable} does not start";
            return LostService.Of(now, curable.Name, NodeRole.Postgres, scenario with { Title = title });
        }

        if (now.Servers.All(one => StartingServer.WhyNever(state, one) is not null
            || state.Node(one.Name).Service(NodeRole.Postgres)?.Error.Value is { NeedsNewData: true }))
        {
            return Restore(now, next, scenario);
        }

        var restore = NextCommand.RecoverLatest(next.Name, now.Fenced);
        scenario = StartingServer.Advise(state, next, scenario) with
        {
            Note = $"Only if the data of every server is damaged, run {restore}.",
        };
        return services.Exists(one => one?.Error.Value is { IsUnread: true }) && !StartingServer.IsMoving(state, next)
            ? scenario with { Alone = IfYouWait.Unknown, Decision = "Read the lines in Cause, and fix those errors." }
            : scenario;
    }

    private static ScenarioDraft Restore(Situation now, ServerReading next, ScenarioDraft scenario)
    {
        var silent = now.SilentServers;
        var other = silent.Count == 0
            ? "If it says that a timeline 'is not a child' of its history, use Remove-PgForeignTimeline."
            : $"If {silent[0]} was the last primary and can be started, start it instead: it has the newest data.";
        return scenario with
        {
            Scenario = now.LostSites.Count > 0 ? scenario.Scenario : FailureScenario.DatabaseCorruption,
            Title = now.LostSites.Count > 0
                ? $"{scenario.Title}, and PostgreSQL on {next} does not finish starting"
                : "No PostgreSQL server can start",
            Loses = "what was not archived yet",
            Decision = "Read PostgreSQL's log: a long recovery after a crash, a wrong setting or a full disk needs no "
                + $"restore. {other}",
            Next = NextCommand.RecoverLatest(next.Name, now.Fenced),
        };
    }
}
