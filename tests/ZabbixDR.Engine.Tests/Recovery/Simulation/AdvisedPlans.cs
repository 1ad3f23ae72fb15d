using ZabbixDR.Engine.Recovery.EtcdQuorum;
using ZabbixDR.Engine.Recovery.Site;
using ZabbixDR.Engine.Recovery.Steps.Etcd.Quorum;
using ZabbixDR.Engine.Recovery.Steps.Hosts;
using ZabbixDR.Engine.Recovery.Steps.Zabbix;

namespace ZabbixDR.Engine.Tests.Recovery.Simulation;

/// <summary>The plans that advice asks for, in whatever state a second fault has left.</summary>
internal static class AdvisedPlans
{
    private static readonly TimeSpan s_limit = TimeSpan.FromMinutes(10);

    public static DrPlan Rebuild(SimulatedDeployment world, string run, IReadOnlyList<string> names)
    {
        var (nodes, etcd) = (world.Session.Nodes, world.Etcd.Serving!);
        var hosts = names.Select(nodes.Get).Select(node => node.Definition.Roles[0] switch
        {
            NodeRole.Etcd => new HostToRebuild(node)
            {
                Member = SimulatedPlans.Member(node, run),
                Files = SimulatedPlans.Files(node),
            },
            NodeRole.Postgres => new(node) { Server = SimulatedPlans.Server(node, run), HasOldData = true },
            _ => new(node)
            {
                ZabbixUnit = SimulatedZabbix.Unit,
                Zabbix = new StartedZabbix(node.Name, node.Name, DateTimeOffset.UnixEpoch),
            },
        });
        var site = new SiteToRebuild([.. hosts])
        {
            Voters = [.. world.Etcd.Voters(etcd).Select(node => node.Name)],
            LostMembers = [.. etcd.Voters.Union(etcd.Learners).Intersect(names).Select(name => Listed(etcd, name))],
            JoinLimit = s_limit,
            Primary = nodes.Get(world.Patroni.Primaries.Single()),
        };
        var request = new SiteRestoreRequest(new Dictionary<string, string>());
        var steps = SiteRestorePlan.Steps(world.Session, run, site);
        return SimulatedPlans.Plan(world.Session, run, request, "Rebuild", steps);
    }

    public static DrPlan Repair(SimulatedDeployment world, string run, string? survivor)
    {
        var session = world.Session;
        var hosts = world.Etcd.Members.Where(node => !node.IsOff && !SimulatedState.IsNew(node))
            .OrderBy(node => node.Name != survivor).ThenBy(node => SimulatedEtcd.Running(node) is null)
            .Select(node => session.Nodes.Get(node.Name))
            .Select(node => new EtcdHost(node, true, SimulatedEtcd.Unit, SimulatedPlans.Member(node, run), null))
            .ToList();
        var off = session.Nodes.With(NodeRole.Etcd).Where(node => world.Node(node.Name).IsOff);
        var repair = new QuorumToRepair(hosts[0].Member!, 1, 100, hosts[1..], FencedNodes.Members(session, off));
        var steps = world.Etcd.Serving is { Voters: var voters }
            ? EtcdReturnPlan.Steps(
                session,
                run,
                [.. voters],
                "",
                [.. hosts.ExceptBy(voters, host => host.Name).Select(host => host.Member!)],
                s_limit)
            : EtcdRepairPlan.Steps(session, run, repair, repair.Returning);
        return SimulatedPlans.Plan(session, run, new EtcdRepairRequest(survivor, [], false), "Repair", steps);
    }

    public static EtcdMember Listed(EtcdState etcd, string name) => new()
    {
        Id = $"{etcd.IdOf(name):x}",
        Name = name,
        Node = name,
        IsLearner = false,
        IsStarted = true,
        PeerUrls = [],
        ClientUrls = [],
        AnsweredBy = "etcd-1",
    };
}
