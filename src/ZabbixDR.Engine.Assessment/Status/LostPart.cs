using ZabbixDR.Engine.Etcd.Members;

namespace ZabbixDR.Engine.Status;

/// <summary>The database runs, but a node or a part of it does not: the next failure would be worse.</summary>
internal static class LostPart
{
    // Each part needs the ones before it.
    private static readonly Func<Situation, ScenarioDraft?>[] s_rules =
        [NewHosts, Hosts, Etcd, EtcdMembers, Postgres];

    public static ScenarioDraft? Judge(Situation now) => First(s_rules, rule => rule(now));

    public static ScenarioDraft? NewHosts(Situation now) => now.Bare is not [_, ..] bare
        ? null
        : Paused(now) ?? WithoutData(now, bare) ?? Of(now, $"No data or no configuration on {now.BareNames}") with
        {
            Next = NextCommand.Rebuild(now.State, bare),
            Note = LostAuxiliary.IfRemoved(bare),
        };

    // A standby may lack only its data, as after a major upgrade. Its files are then newer than any archive, and
    // Patroni needs no help. A unit that has failed was tried already.
    private static ScenarioDraft? WithoutData(Situation now, IReadOnlyList<NodeReading> bare)
    {
        var lacksOnlyData = bare.All(node =>
            !node.IsBareFor(NodeRole.Etcd) && !now.State.Zabbix.IsUnconfigured(node.Name)
            && node.LostCompanions.Count == 0 && now.State.Leftovers.Blocks.All(block => block.Node != node.Name)
            && node.Service(NodeRole.Postgres) is { IsConfigured: true, ActiveState: "inactive" });
        return !lacksOnlyData ? null : Of(now, $"No data on {bare[0]}, and its Patroni is stopped") with
        {
            Next = NextCommand.Systemctl(now.State, bare[0].Name, "start", NodeRole.Postgres),
            Note = "Patroni builds the standby by itself. If the data is on a disk of its own, mount that first. "
                + $"If the host is new, or Patroni does not start, run {NextCommand.Rebuild(now.State, bare)}.",
        };
    }

    public static ScenarioDraft? Hosts(Situation now)
    {
        if (now.State.Nodes.FirstOrDefault(one => one.State != NodeState.Reachable) is not { } node)
        {
            return null;
        }

        var scenario = Of(now, $"{node} does not accept the SSH login") with
        {
            Scenario = node.Node.Roles.Contains(NodeRole.ZabbixServer) ? FailureScenario.ServerFailure : null,
            Decision = "Get access to it.",
            Next = NextCommand.TestNode(node.Name),
            Note = node.Reason,
        };
        if (node.IsLate)
        {
            return scenario with
            {
                Title = $"The answer from {node} over SSH is late, so it is not known whether it works",
                Scenario = null,
                Decision = "If this persists, check the load on the host, and the network link to it.",
            };
        }

        if (!now.Silent.Contains(node))
        {
            return scenario;
        }

        var isLeftOut = now.State.Etcd.LeftOut.Any(member => member.Name == node.Name);
        scenario = scenario with
        {
            Title = $"{node} does not answer",
            Cause = new StorageOutcome(now.State, name => name != node.Name, null).OutOfReach is [_, ..] storage
                ? $"{node} is a repository host. {storage}"
                : null,
            Since = now.LastLifeOfSilent,
            Alone = isLeftOut
                ? $"{node} does not rejoin by itself: a recovery has left it out of etcd"
                : $"when {node} is powered on again, it rejoins by itself, unless a run has blocked its services",
            Decision = isLeftOut && now.State.Etcd.IsOldMajorityAway
                ? "Power on the old members one at a time, and stop etcd on each before the next. Or replace them."
                : "Power on the host, or replace it.",
            Note = $"On a new host, run {NextCommand.Rebuild(now.State, [node])}.",
        };
        return now.State.Readings.OldEtcdCluster.Value is { } old && old.Survivor == node.Name
            ? SplitBrain.OfOldCluster(now, old, node.Name, scenario)
            : scenario;
    }

    private static ScenarioDraft? Etcd(Situation now)
    {
        var state = now.State;

        // A refused login says nothing about a member, and must not hide one that is down.
        var members = state.Readings.Etcd.OrderBy(member => member.Endpoint.State == EtcdEndpointState.Refused);
        return LostQuorum.Alarm(now, Of(now, "")) ?? First(members, member => member.Endpoint switch
        {
            { HasLeader: not false } when !state.Etcd.Healthy.Contains(member.Name)
                && LostService.Late(now, member.Name, NodeRole.Etcd) is { } late => late,
            { State: EtcdEndpointState.Unreachable } =>
                LostQuorum.OfMember(now, member, Of(now, $"etcd on {member} does not answer")),
            _ when state.Etcd.Healthy.Contains(member.Name) => null,
            var endpoint => Of(now, endpoint.State == EtcdEndpointState.Refused
                ? $"The state of etcd on {member} is not known with this login"
                : $"etcd on {member} is not a healthy voter") with
            {
                Cause = Causes.Of(state, member.Name, NodeRole.Etcd),
                Decision = endpoint.Reason ?? "It is a learner. Once it has caught up, run: etcdctl member promote",
                Next = new CmdletCall("Test-EtcdEndpoint").On(member.Name),
            },
        });
    }

    private static ScenarioDraft? EtcdMembers(Situation now)
    {
        if (now.State is { Readings.Etcd: [var first, ..], Etcd.Members: null })
        {
            return LostService.Late(now, first.Name, NodeRole.Etcd) ?? Of(now, "etcd's members cannot be read") with
            {
                Decision = first.Members.Unknown?.Message,
                Next = new CmdletCall("Get-EtcdMember"),
            };
        }

        var unstarted = now.State.Etcd.Members?.FirstOrDefault(member => member is { IsStarted: false, Node: null });
        return unstarted is null ? null : Of(now, "etcd has a member that was never started") with
        {
            Decision = $"Start the member at {string.Join(", ", unstarted.PeerUrls)}, or remove it.",
            Next = new CmdletCall("Remove-EtcdMember").On(QuorumRules.Show(unstarted)),
        };
    }

    private static ScenarioDraft? Postgres(Situation now)
    {
        var state = now.State;

        // The primary first: the Patroni of a standby that finds no leader would promote it beside the primary.
        var servers = state.Servers.OrderBy(server => server != state.Primary);
        var stopped = First(servers, server => state.MemberOf(server) switch
        {
            { IsAnswering: true, Host: null } when server == state.Primary => Silent(server, "cannot reach etcd"),
            { IsAnswering: true } => null,
            _ when UnsupportedLayout.OfServer(server) is not null => Silent(server, "belongs to another cluster"),
            _ => LostService.Late(now, server.Name, NodeRole.Postgres) ?? Silent(server, "does not answer"),
        });
        return state.Topology.Patroni is null
            ? null
            : stopped ?? Paused(now)
                ?? First(state.Servers.Except(state.Writers), server => LostStandby.Evaluate(now, server));

        ScenarioDraft Silent(ServerReading server, string what) =>
            LostService.Of(now, server.Name, NodeRole.Postgres, Of(now, $"Patroni on {server} {what}"));
    }

    private static ScenarioDraft? Paused(Situation now) => now.State.Patroni is not { Paused: true }
        ? null
        : Of(now, "Patroni is paused") with
        {
            Cause = Causes.Join(
            [
                .. now.State.Servers.Where(server => server.Facts.Unknown?.Id == PostgresErrors.NotRunningId)
                    .Select(server => $"PostgreSQL on the standby {server} is stopped, and Patroni does not start it"),
            ]),
            Alone = "no automatic failover: no standby takes over if the primary is lost",
            Decision = "Make sure that the maintenance has finished.",
            Next = new CmdletCall("Resume-PatroniCluster"),
        };

    private static ScenarioDraft Of(Situation now, string title) =>
        now.Scenario(title, IfYouWait.NoRecovery, now.LossNow());

    private static ScenarioDraft? First<T>(IEnumerable<T> things, Func<T, ScenarioDraft?> judge) =>
        things.Select(judge).FirstOrDefault(found => found is not null);
}
