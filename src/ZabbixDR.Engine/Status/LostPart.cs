using ZabbixDR.Engine.Etcd.Members;
using ZabbixDR.Engine.Observation;

namespace ZabbixDR.Engine.Status;

/// <summary>The database runs, but a node or a part of it does not: the next failure would be worse.</summary>
internal static class LostPart
{
    // Each part needs the ones before it.
    private static readonly Func<Situation, DrScenario?>[] s_rules =
        [NewHosts, Hosts, Etcd, EtcdMembers, Postgres, Zabbix];

    public static DrScenario? Judge(Situation now) => First(s_rules, rule => rule(now));

    private static DrScenario? NewHosts(Situation now) => now.Bare is not [_, ..] bare
        ? null
        : Paused(now) ?? Of(now, $"No data or no configuration on {string.Join(", ", bare)}") with
        {
            Next = NextCommand.Rebuild(now.State, bare),
        };

    private static DrScenario? Hosts(Situation now)
    {
        if (now.State.Nodes.FirstOrDefault(one => one.State != NodeState.Reachable) is not { } node)
        {
            return null;
        }

        var scenario = Of(now, $"{node} does not let us in over SSH") with
        {
            Scenario = node.Node.Roles.Contains(NodeRole.ZabbixServer) ? FailureScenario.ServerFailure : null,
            Decision = "Get access to it.",
            Next = $"Test-DrNode {NextCommand.Names(node.Name)}",
            Note = node.Reason,
        };
        return !now.Silent.Contains(node) ? scenario : scenario with
        {
            Title = $"{node} does not answer",
            Since = now.LastLifeOfSilent,
            Alone = $"when {node} is on again, it joins by itself",
            Decision = "Switch the host on, or replace it.",
            Note = $"On a new host, run {NextCommand.Rebuild(now.State, [node])}.",
        };
    }

    private static DrScenario? Etcd(Situation now)
    {
        var state = now.State;
        return LostQuorum.Alarm(now, Of(now, "")) ?? First(state.Readings.Etcd, member => member.Endpoint switch
        {
            { State: EtcdEndpointState.Unreachable } =>
                LostService.Of(now, member.Name, NodeRole.Etcd, Of(now, $"etcd on {member} does not answer")),
            _ when state.Etcd.Healthy.Contains(member.Name) => null,
            var endpoint => Of(now, $"etcd on {member} is not a healthy voter") with
            {
                Decision = endpoint.Reason ?? "It is a learner. Once it has caught up, run: etcdctl member promote",
                Next = $"Test-EtcdEndpoint {NextCommand.Names(member.Name)}",
            },
        });
    }

    private static DrScenario? EtcdMembers(Situation now)
    {
        if (now.State is { Readings.Etcd: [var first, ..], Etcd.Members: null })
        {
            return Of(now, "etcd's members cannot be read") with
            {
                Decision = first.Members.Unknown?.Message,
                Next = "Get-EtcdMember",
            };
        }

        var unstarted = now.State.Etcd.Members?.FirstOrDefault(member => member is { IsStarted: false, Node: null });
        return unstarted is null ? null : Of(now, "etcd has a member that was never started") with
        {
            Decision = $"Start the member at {string.Join(", ", unstarted.PeerUrls)}, or remove it.",
            Next = $"Remove-EtcdMember {NextCommand.Names(QuorumRules.Show(unstarted))}",
        };
    }

    private static DrScenario? Postgres(Situation now)
    {
        var state = now.State;
        var stopped = First(state.Servers, server => state.MemberOf(server) is { IsAnswering: true }
            ? null
            : LostService.Of(now, server.Name, NodeRole.Postgres, Of(now, $"Patroni on {server} does not answer")));
        return state.Topology.Patroni is null
            ? null
            : stopped ?? Paused(now) ?? First(state.Servers.Except(state.Writers), server => Standby(now, server));
    }

    private static DrScenario? Paused(Situation now) => now.State.Patroni is not { Paused: true }
        ? null
        : Of(now, "Patroni is paused") with
        {
            Alone = "nothing: no standby takes over if the primary is lost",
            Decision = "Make sure that the maintenance is over.",
            Next = "Resume-PatroniCluster",
        };

    private static DrScenario? Standby(Situation now, ServerReading server)
    {
        var (state, member) = (now.State, now.State.MemberOf(server)!);
        if (state.IsFollowing(server) && member.Host is not null)
        {
            return FailoverCandidate.Of(state, server, [server]).Unfit is not { } unfit
                ? null
                : Of(now, $"Zabbix could not work on the standby {server}") with
                {
                    Decision = $"Install the primary's packages on {server}: {unfit}.",
                    Next = $"Restart-PatroniMember {NextCommand.Names(member.Name)}",
                };
        }

        var scenario = Of(now, $"The standby {server} does not follow") with { Next = NextCommand.Watch };
        if (state.Readings.CutOff.Contains(server.Name) || member.Host is null)
        {
            return scenario with { Decision = $"Repair its network link to {state.Primary} and to etcd." };
        }

        if (LostService.IsNew(state, server.Name, NodeRole.Postgres) || member.State == PatroniState.CreatingReplica)
        {
            return scenario with { Alone = $"{server} is starting, and joins by itself" };
        }

        if (state.Primary is { } primary && state.MemberOf(primary) is { NoFailover: true })
        {
            return scenario with
            {
                Decision = $"Remove the tag nofailover on {primary}, and reload Patroni. With it, Patroni 4 makes no "
                    + "replication slots there, unless member_slots_ttl is 0.",
                Note = $"If it still does not follow, run Reset-PatroniMember {NextCommand.Names(member.Name)}.",
            };
        }

        if (state.Readings.Archives.Unknown is not null)
        {
            return scenario with
            {
                Decision = $"Read PostgreSQL's log on {server}. No rebuild helps against a divergent timeline.",
                Next = NextCommand.CheckTimeline,
                Note = $"If the archive has none, run Reset-PatroniMember {NextCommand.Names(member.Name)}.",
            };
        }

        var isIdle = member.State == PatroniState.Running;
        return scenario with
        {
            Loses = $"what only {server} has, if it was a primary before. {state.Primary} does not have that now",
            Decision = isIdle
                ? null
                : $"Read PostgreSQL's log on {server}. A long recovery, a bad setting or a full disk needs no rebuild.",

            // Without -Wait, the next look would find the new standby starting, and advise the same again.
            Next = $"Reset-PatroniMember {NextCommand.Names(member.Name)}{(isIdle ? "" : " -Force")} -Wait",
            Note = "The command reinitializes the standby. After a switchover, give it a minute first.",
        };
    }

    private static DrScenario? Zabbix(Situation now)
    {
        var (state, zabbix) = (now.State, now.State.Zabbix);
        if (state.Readings.Zabbix.Count == 0 || state.Primary is not { } primary)
        {
            return null;
        }

        if (primary.HaNodes.Value is null)
        {
            return Of(now, $"Zabbix's database on {primary} cannot be read") with
            {
                Decision = primary.HaNodes.Unknown?.Message,
                Next = "Get-ZabbixHaNode",
            };
        }

        // Without its configuration, a server is not recognized by its name. Each must have a report then.
        var running = zabbix.Reports.Where(report => !ZabbixRules.IsDown(report)).ToList();
        var missing = state.Readings.Zabbix.Where(one => !running.Exists(report => zabbix.NodeOf(report) == one.Name))
            .OrderByDescending(one => state.Node(one.Name).Service(NodeRole.ZabbixServer)?.IsStopped).ToList();
        if (missing.Count > running.Count(report => zabbix.NodeOf(report) is null))
        {
            var down = Of(now, $"The Zabbix server on {missing[0].Name} does not report");
            return LostService.Of(
                now, missing[0].Name, NodeRole.ZabbixServer, down with { Scenario = FailureScenario.ServerFailure });
        }

        return zabbix.Active is not null ? null : Of(now, "No Zabbix server is active") with
        {
            Scenario = FailureScenario.ServerFailure,
            Alone = "a standby takes over after the failover delay",
            Next = NextCommand.Watch,
        };
    }

    private static DrScenario Of(Situation now, string title) => now.Scenario(title, "nothing", now.LossNow());

    private static DrScenario? First<T>(IEnumerable<T> things, Func<T, DrScenario?> judge) =>
        things.Select(judge).FirstOrDefault(found => found is not null);
}
