using ZabbixDR.Engine.Observation.Diagnosis;
using ZabbixDR.Engine.Runs.Waits;

namespace ZabbixDR.Engine.Status;

/// <summary>
/// A standby's Patroni answers, but the standby does not follow. It may be the only other copy of the database, so its
/// rebuild is advised only for a cause that new data cures.
/// </summary>
internal static class LostStandby
{
    public static ScenarioDraft? Evaluate(Situation now, ServerReading server)
    {
        var (state, member) = (now.State, now.State.MemberOf(server)!);
        if (server.Rebuild.Value is { HasOtherRecords: true } check)
        {
            return OtherHistory(now, server, check.Divergence);
        }

        if (state.IsFollowing(server) && member.Host is not null)
        {
            return WhileFollowing(now, server, member);
        }

        var what = member.Host is null ? "is not registered in etcd by its Patroni" : "is not replicating";
        var scenario = Of(now, $"The standby {server} {what}") with
        {
            Cause = Causes.Of(state, server.Name, NodeRole.Postgres),
            Next = NextCommand.Watch,
        };
        if (Causes.RemedyOf(state, server.Name, NodeRole.Postgres) is not null)
        {
            return LostService.Of(now, server.Name, NodeRole.Postgres, scenario);
        }

        if (state.Readings.CutOff.Contains(server.Name) || member.Host is null)
        {
            return scenario with { Decision = $"Repair its network link to the ports of {state.Primary} and of etcd." };
        }

        // PostgreSQL is stopped during pg_rewind, which can take long.
        if (member.State == PatroniState.CreatingReplica
            || (member.State == PatroniState.Stopped && StartingServer.IsMoving(state, server)))
        {
            return StartingServer.Advise(state, server, scenario);
        }

        // Patroni may still rewind a server that has just started. It does not repair one, or repeat a failed rewind.
        var service = state.Node(server.Name).Service(NodeRole.Postgres);
        var mayHeal = LostService.IsNew(state, server.Name, NodeRole.Postgres)
            && service is not ({ Error.Value.Kind: FaultKind.DataDamaged } or { Progress.HasRewindFailed: true });
        if (mayHeal && service?.Error.Value is { NeedsNewData: true })
        {
            return scenario with
            {
                Alone = $"{server} does not recover, unless Patroni rewinds it or the archive has the WAL it lacks",
                Decision = "Check again in a minute. If the error is still there, the standby needs a rebuild.",
            };
        }

        return mayHeal ? StartingServer.Advise(state, server, scenario) : Stuck(now, server, scenario);
    }

    /// <summary>Completes a scenario with the rebuild of a standby, or with what must come before it.</summary>
    public static ScenarioDraft Rebuild(Situation now, ServerReading server, ScenarioDraft scenario)
    {
        // Every backup and every copy of a damaged primary would have its damage.
        if (PageDamage.IsOn(now.State, now.State.Primary!))
        {
            return DamagedPages.Evaluate(now)!;
        }

        var member = now.State.MemberOf(server)!;
        var check = server.Rebuild.Value;
        if (check?.BackupFault is { } fault)
        {
            return scenario with
            {
                Cause = Causes.Join(scenario.Cause, fault),
                Decision = PageDamage.SetsFrom(now.State, server) is [.., { HasPageErrors: true }]
                    ? "Turn backup-standby off for this backup, or it reads the damaged pages again."
                    : null,
                Next = NextCommand.FullBackup,
                Note = $"{server} needs a rebuild, and Patroni would start it from that backup.",
            };
        }

        // Without -Wait, the next look would find the new standby starting, and advise the same again.
        var isDown = member.State is not (PatroniState.Running or PatroniState.Streaming);
        var reset = new CmdletCall("Reset-PatroniMember").On(member.Name).With("Force", isDown).With("Wait");
        scenario = scenario with
        {
            Loses = $"nothing that {now.State.Primary} has",
            Next = reset,
            Note = "The command deletes the standby's data. After a switchover, give it a minute first.",
        };
        return check?.UniqueWal is not { } unique ? scenario : scenario with
        {
            Loses = $"what only {server} has: {unique}",
            Decision = $"Copy the data directory of {server} if anybody may need that.",
            Next = reset.With("DiscardWal"),
        };
    }

    private static ScenarioDraft OtherHistory(Situation now, ServerReading server, string? evidence)
    {
        var primary = now.State.Primary;
        var scenario = Of(now, $"{primary} and the standby {server} have different histories");
        return Rebuild(now, server, scenario with { Cause = $"{server}: {evidence}" }) with
        {
            Loses = $"what only {server} has, once it is rebuilt",
            Decision = $"{server} may have the only copy of confirmed commits. To keep its data instead would lose "
                + $"what {primary} has committed since. Before you go on, copy what you need from {server} with "
                + "pg_dump, and do not restart it: it may not open again.",
        };
    }

    private static ScenarioDraft? WhileFollowing(Situation now, ServerReading server, PatroniMember member)
    {
        if (server.Facts.Value is { IsReplayPaused: true })
        {
            var postgres = now.State.Topology.Postgres!;
            var resume = new Psql(postgres, "SELECT pg_wal_replay_resume()").ByHand;
            return Of(now, $"The standby {server} is not replicating") with
            {
                Cause = "its WAL replay is paused",
                Decision = "Make sure that the maintenance for which it was paused has finished.",
                Next = NextCommand.Sudo(now.State, server.Name, ["-u", postgres.User, .. resume]),
            };
        }

        return FailoverCandidate.Of(now.State, server, [server]).Unfit is not { } unfit
            ? null
            : Of(now, $"Zabbix could not work on the standby {server}") with
            {
                Decision = $"Install the primary's packages on {server}: {unfit}.",
                Next = new CmdletCall("Restart-PatroniMember").On(member.Name),
            };
    }

    private static ScenarioDraft Stuck(Situation now, ServerReading server, ScenarioDraft scenario)
    {
        var state = now.State;
        var reset = new CmdletCall("Reset-PatroniMember").On(state.MemberName(server));
        if (state.Primary is { } primary && state.MemberOf(primary) is { NoFailover: true })
        {
            return scenario with
            {
                Decision = $"Remove the nofailover tag on {primary}, and reload Patroni. With it, Patroni 4 creates no "
                    + "replication slots there, unless member_slots_ttl is 0.",
                Note = $"If it is still not replicating, run {reset}.",
            };
        }

        if (state.Readings.Archives.Unknown is not null)
        {
            return scenario with
            {
                Decision = $"Read PostgreSQL's log on {server}. A rebuild does not fix a divergent timeline.",
                Next = NextCommand.CheckTimeline,
                Note = $"If the archive has none, run {reset}.",
            };
        }

        var divergence = server.Rebuild.Value?.Divergence;
        if (divergence is not null || PageDamage.IsOn(state, server)
            || state.Node(server.Name).Service(NodeRole.Postgres)?.Error.Value is { NeedsNewData: true })
        {
            return Rebuild(now, server, scenario with { Cause = Causes.Join(scenario.Cause, divergence) });
        }

        return StartingServer.Advise(state, server, scenario) with
        {
            Note = $"Only if its data is damaged, or if WAL that it needs is gone, run {reset}.",
        };
    }

    private static ScenarioDraft Of(Situation now, string title) =>
        now.Scenario(title, IfYouWait.NoRecovery, now.LossNow());
}
