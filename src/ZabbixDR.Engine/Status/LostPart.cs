using ZabbixDR.Engine.Etcd;
using ZabbixDR.Engine.Zabbix;

namespace ZabbixDR.Engine.Status;

/// <summary>The service runs, but a node or a part of it does not: the next failure would be worse.</summary>
internal static class LostPart
{
    // After a power cut, PostgreSQL recovers and rewinds first.
    public static readonly TimeSpan Joining = TimeSpan.FromMinutes(2);

    public static DrScenario? Judge(Situation now)
    {
        var fault = now.Status.Nodes.Select(node => Find(now, node)).FirstOrDefault(found => found is not null);
        if (fault is null)
        {
            return null;
        }

        var scenario = new DrScenario
        {
            Scenario = fault.Node.Roles.Contains(NodeRole.ZabbixServer) ? FailureScenario.ServerFailure : null,
            Title = fault.What,
            Since = fault.Node.IsAnswering ? null : now.LastLifeOfSilent,
            Evidence = now.Evidence(),
            Alone = fault.Node.IsAnswering ? "nothing" : $"when {fault.Node} is on again, it joins by itself",
            Loses = now.LossNow(),
            Next = fault.Next,
            Note = fault.Note,
            ObservedAt = now.Status.ObservedAt,
        };
        if (now.IsOldMajorityAway)
        {
            return scenario with
            {
                Title = "etcd runs without the members that a repair has left out",
                Since = null,
                Alone = "nothing: they do not join by themselves",
                Next = "Repair-EtcdQuorum",
                Note = "It takes them back, one by one. New, empty hosts are rebuilt with Restore-DrSite instead.",
            };
        }

        return fault.Node.Uptime < Joining
            ? scenario with
            {
                Title = $"{fault.Node} has just started",
                Alone = "with its data, it joins by itself within about two minutes",
                Next = NextCommand.Watch,
                Note = IfEmpty(fault.Node),
            }
            : scenario;
    }

    private static Fault? Find(Situation now, DrNodeStatus node)
    {
        if (!node.IsAnswering)
        {
            return new Fault(node, $"{node} does not answer", $"Test-DrNode {node}", "Switch the host on.");
        }

        if (node.State != NodeState.Reachable)
        {
            return new Fault(node, $"{node} does not let us in over SSH", $"Test-DrNode {node}", node.Reason);
        }

        return OfEtcd(now, node) ?? OfPostgres(now, node) ?? OfZabbix(now, node);
    }

    private static Fault? OfEtcd(Situation now, DrNodeStatus node) =>
        now.Status.Etcd.FirstOrDefault(one => one.Name == node.Name) switch
        {
            null => null,
            { State: EtcdEndpointState.Unreachable } =>
                new Fault(node, $"etcd on {node} is stopped", NextCommand.Start(node, "etcd"), IfEmpty(node)),
            var one when QuorumRules.IsProvenBy(one) && one.Alarms.Count == 0 => null,
            _ => new Fault(node, $"etcd on {node} is not healthy", $"Test-EtcdEndpoint {node}", null),
        };

    private static Fault? OfPostgres(Situation now, DrNodeStatus node)
    {
        var member = now.Status.Patroni?.Members
            .FirstOrDefault(one => one.Name == node.Name || one.Host == node.Address);
        return member switch
        {
            null or { IsPrimary: true, State: PatroniState.Running } or { State: PatroniState.Streaming } => null,
            { IsAnswering: false } =>
                new Fault(node, $"Patroni on {node} is stopped", NextCommand.Start(node, "patroni"), IfEmpty(node)),
            { State: PatroniState.StartFailed or PatroniState.Crashed or PatroniState.Stopped } =>
                new Fault(node, $"PostgreSQL on {node} does not run", $"Restart-PatroniMember {member}", null),
            _ when !ServiceText.IsBehind(member) => null,
            _ => new Fault(
                node,
                $"The standby {node} does not follow",
                $"Reset-PatroniMember {member}",
                "The command builds the standby anew."),
        };
    }

    private static Fault? OfZabbix(Situation now, DrNodeStatus node)
    {
        var server = now.Status.ZabbixNodes
            .FirstOrDefault(one => one.RunsOn(node.Name, node.Address));
        return server is null || !ServiceText.IsDown(server)
            ? null
            : new Fault(
                node, $"The Zabbix server on {node} does not run", NextCommand.Start(node, "zabbix-server"), null);
    }

    private static string IfEmpty(DrNodeStatus node) => $"If the host is new and empty, run Restore-DrSite {node}.";

    private sealed record Fault(DrNodeStatus Node, string What, string Next, string? Note);
}
