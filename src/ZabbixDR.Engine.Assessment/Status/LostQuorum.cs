using ZabbixDR.Engine.Runs.Waits;

namespace ZabbixDR.Engine.Status;

/// <summary>etcd has no quorum although the servers are there, or a repair has left members out.</summary>
internal static class LostQuorum
{
    public static ScenarioDraft? Judge(Situation now)
    {
        var state = now.State;
        if (state.Etcd.HasQuorum is not false)
        {
            return null;
        }

        var scenario = now.Scenario("etcd has no quorum", WhatPatroniDoes(now), now.LossOfRepair) with
        {
            Since = state.Primary is null ? now.LastWrite : null,
            Cause = Causes.OfAll(state, NodeRole.Etcd),
        };
        var members = state.Readings.Etcd.Select(member => state.Node(member.Name)).ToList();
        var silent = members.Where(now.Silent.Contains).Select(node => node.Name).ToList();
        var kept = WithData(state);

        // A member that runs also logs the faults of its clients. They must not hide that the majority is gone.
        var isMajority = HasMajorityOfData(now);
        bool Fails(ServiceReading? unit) => unit is { IsDown: true }
            || (unit is { Error.Value.IsSpecific: true } && (isMajority || unit.ActiveState != "active"));
        if (kept.Find(node => Fails(node.Service(NodeRole.Etcd))) is { } stopped)
        {
            return LostService.Of(now, stopped.Name, NodeRole.Etcd, scenario);
        }

        if (isMajority)
        {
            return scenario with
            {
                Decision = $"An election takes seconds. Check the network between {string.Join(" and ", kept)}.",
                Next = new CmdletCall("Test-EtcdEndpoint"),
            };
        }

        var off = string.Join(", ", silent.Union(now.SilentServers.Select(node => node.Name)));
        if (kept.Count == 0 && off.Length > 0)
        {
            return LostEtcdData.WithLeader(now, scenario) with
            {
                Decision = $"Power on the hosts with intact disks, and replace the rest: {off}.",
                Next = NextCommand.ListNodes,
                Note = "No member with data is left, and a new cluster needs all etcd and PostgreSQL hosts.",
            };
        }

        var isEmpty = members.TrueForAll(node => node.Service(NodeRole.Etcd) is { HasWal: false });
        scenario = scenario with
        {
            Title = (isEmpty, members.TrueForAll(IsDamaged)) switch
            {
                (true, _) => "etcd has no quorum: no member has data",
                (_, true) => "etcd has no quorum: the data of every member is damaged",
                _ => scenario.Title,
            },
        };
        if (kept.Count > 0)
        {
            var stays = off.Contains(',', StringComparison.Ordinal) ? "they stay" : "it stays";
            return scenario with
            {
                Decision = off.Length == 0 ? null : $"Power on {off} again, or make sure that {stays} off.",
                Next = NextCommand.RepairQuorum([.. silent, .. state.Etcd.UnknownMembers]),
            };
        }

        return LostEtcdData.WithLeader(now, scenario with
        {
            Next = Found(members),
            Note = "The new cluster gets its users from the newest snapshot. If Get-EtcdSnapshot lists none, add "
                + "-Force to Restore-EtcdSnapshot: it then creates only the users that the topology and Patroni name.",
        });
    }

    /// <summary>
    /// What Patroni does without a quorum (ha.py, _handle_dcs_error). It reports failsafe mode as active only after its
    /// requests to etcd have timed out, and it cannot show its configuration without etcd. So the mode may be unknown.
    /// </summary>
    public static string WhatPatroniDoes(Situation now)
    {
        var state = now.State;
        if (state.Primary is not { } primary)
        {
            return "no automatic failover: without a quorum, Patroni promotes no server";
        }

        // Failsafe mode asks the members of the key /failsafe. One that was lost earlier has left that key.
        var answering = state.Servers.Where(one => one.Patroni.Status is not null).Select(state.MemberName).ToList();
        var reachesAll = state.Keys?.Failsafe is { } known
            ? known.Contains(state.MemberName(primary)) && known.All(answering.Contains)
            : (bool?)null;
        var keeps = $"failsafe mode keeps {primary} the primary while it reaches every member last known to etcd";
        return (state.Patroni?.FailsafeMode, reachesAll) switch
        {
            _ when state.Patroni is { Paused: true } =>
                $"nothing changes: Patroni is paused, and {primary} stays the primary",
            _ when primary.Patroni.Status is null => $"{IfYouWait.Unknown}: Patroni on {primary} does not answer",
            (false, _) or (_, false) => $"Patroni stops {primary} within seconds, and nothing restarts by itself",
            _ when primary.Patroni.Status.FailsafeModeIsActive => keeps,
            (true, _) when reachesAll is true || answering.Count == state.Servers.Count => keeps,
            _ => $"{IfYouWait.Unknown} yet: Patroni stops {primary} within seconds, unless failsafe mode prevents it",
        };
    }

    /// <summary>
    /// etcd has not proven its quorum to this machine, but the primary's Patroni has just renewed its lock there. A
    /// repair would then destroy a cluster that works.
    /// </summary>
    public static ScenarioDraft? Late(Situation now)
    {
        var state = now.State;
        if (state.Etcd.HasQuorum is true || state.Readings.Etcd.Count == 0 || state.Primary is not { } primary
            || state.Patroni is not { FailsafeActive: false, LoopWait: { } loop }
            || state.MemberOf(primary)?.DcsLastSeen is not { } seen || now.DcsAge(primary) > loop * 2
            || state.Readings.Etcd.Any(one => one.Endpoint.State == EtcdEndpointState.Refused
                || state.Node(one.Name).Service(NodeRole.Etcd) is not { ActiveState: "active" }))
        {
            return null;
        }

        var title = "etcd answers the management host late or not at all, but it serves Patroni";
        var scenario = now.Scenario(title, "nothing needs to be recovered while Patroni reaches etcd", now.LossNow());
        return scenario with
        {
            Cause = Causes.OfAll(state, NodeRole.Etcd),
            Evidence = [.. scenario.Evidence, $"Patroni on {primary} has reached etcd at {seen:u}"],
            Decision = "If this persists, check the load on etcd's hosts, and the network path to their client port.",
            Next = NextCommand.AskAgain,
        };
    }

    /// <summary>Completes a scenario in which the others have a quorum without this member.</summary>
    public static ScenarioDraft OfMember(Situation now, EtcdReading member, ScenarioDraft scenario) =>
        IsDamaged(now.State.Node(member.Name)) && now.State.Etcd.HasQuorum is true
            ? scenario with
            {
                Title = $"etcd on {member} does not start: its data is damaged",
                Cause = Causes.Of(now.State, member.Name, NodeRole.Etcd),
                Next = new CmdletCall("Remove-EtcdMember").On(member.Name),
                Note = "Repair-EtcdQuorum then adds it again, with a copy of the others' data. Its own data "
                    + "is moved aside.",
            }
            : LostService.Of(now, member.Name, NodeRole.Etcd, scenario);

    /// <summary>etcd has its quorum by a repair, and the members that it left out have their old data.</summary>
    public static ScenarioDraft? LeftOut(Situation now)
    {
        var state = now.State;
        var old = state.Etcd.LeftOut.Where(one => state.Has(one.Name, NodeRole.Etcd)).ToList();
        if (old.Count == 0)
        {
            return null;
        }

        var title = $"etcd runs without {string.Join(", ", state.Etcd.LeftOut)}, which a repair has left out";
        var scenario = now.Scenario(title, "the left-out members do not rejoin by themselves", now.LossNow()) with
        {
            Next = NextCommand.RepairQuorum([]),
            Note = "The command adds them back one at a time. Do not start etcd or Patroni at their site before that.",
        };
        var cutOff = old.FindAll(member => state.Readings.CutOff.Contains(member.Name));
        if (cutOff.Find(one => state.Node(one.Name).Service(NodeRole.Etcd) is { IsStopped: false }) is { } running)
        {
            return scenario with
            {
                Next = NextCommand.Systemctl(state, running.Name, "stop", NodeRole.Etcd),
                Note = "It is cut off from the new cluster, and could form the old one again.",
            };
        }

        return cutOff.Count == 0
            ? scenario
            : scenario with { Decision = $"Repair the network link of {string.Join(", ", cutOff)} first." };
    }

    /// <summary>Completes a scenario in which etcd refuses writes; null if it has no alarm.</summary>
    public static ScenarioDraft? Alarm(Situation now, ScenarioDraft scenario) =>
        now.State.Etcd.Alarmed is not { } member ? null : scenario with
        {
            Title = $"etcd on {member.Name} has raised an alarm, and refuses writes",
            Alone = "no automatic recovery, and Patroni cannot fail over",
            Cause = Causes.Join(
                $"the alarm is {string.Join(", ", member.Alarms)}",
                member is { Alarms: [EtcdAlarm.NoSpace, ..], DbSize: { } size, Quota: { } quota }
                    ? $"the database has {ByteSize.ToText(size)}, and its quota is {ByteSize.ToText(quota)}"
                    : null,
                Causes.OfDisk(now.State, member.Name)),
            Decision = member.Reason,
            Next = new CmdletCall("Test-EtcdEndpoint").On(member.Name),
        };

    /// <summary>Whether the members that answer would have a quorum if they all ran.</summary>
    public static bool HasMajorityOfData(Situation now) =>
        WithData(now.State).Count * 2 > (now.State.Etcd.Voters ?? now.State.Readings.Etcd.Count);

    /// <summary>The voters that answer, and whose data may start.</summary>
    public static List<NodeReading> WithData(DeploymentState state) =>
    [
        .. state.Readings.Etcd.Where(member => member.Endpoint.IsLearner is not true)
            .Where(member => state.Etcd.Members?.Any(one => one.Node == member.Name && one.IsLearner) is not true)
            .Select(member => state.Node(member.Name))
            .Where(node => state.Has(node.Name, NodeRole.Etcd) && !IsDamaged(node))
            .Where(node => state.Leftovers.BlockOn(node.Name, NodeRole.Etcd) is null),
    ];

    public static bool IsDamaged(NodeReading node) =>
        node.Service(NodeRole.Etcd) is { Error.Value.Kind: FaultKind.DataDamaged } or { HasWal: false, IsDown: true };

    // No member has data: etcd is founded again.
    private static CmdletCall Found(List<NodeReading> members) =>
        members.Where(node => node.Service(NodeRole.Etcd)?.IsConfigured is not true).ToList() is [_, ..] unconfigured
            ? NextCommand.RestoreConfiguration(unconfigured.Select(node => node.Name))
            : NextCommand.RestoreEtcd;
}
