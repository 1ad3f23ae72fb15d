using ZabbixDR.Engine.Etcd;
using ZabbixDR.Engine.Etcd.Members;
using ZabbixDR.Engine.Observation;
using ZabbixDR.Engine.Observation.Drift;
using ZabbixDR.Engine.Recovery.Steps.Etcd;
using ZabbixDR.Engine.Recovery.Steps.Hosts;
using ZabbixDR.Engine.Recovery.Steps.Postgres;

namespace ZabbixDR.Engine.Recovery.Site;

/// <summary>The hosts to rebuild, and what is left of the deployment.</summary>
/// <param name="Hosts">The hosts with something to rebuild.</param>
internal sealed record SiteToRebuild(IReadOnlyList<HostToRebuild> Hosts)
{
    /// <summary>The configuration archives, for the plan.</summary>
    public IReadOnlyList<DrObservation> Archives { get; init; } = [];

    /// <summary>The nodes of etcd's healthy voters.</summary>
    public IReadOnlyList<string> Voters { get; init; } = [];

    /// <summary>The members of etcd that the new ones replace.</summary>
    public IReadOnlyList<EtcdMember> LostMembers { get; init; } = [];

    /// <summary>The other members, in the form of ETCD_INITIAL_CLUSTER.</summary>
    public string InitialCluster { get; init; } = "";

    /// <summary>The time limit for a new member of etcd to get all data: one second per megabyte.</summary>
    public TimeSpan JoinLimit { get; init; }

    /// <summary>The primary; null if the topology has no PostgreSQL.</summary>
    public INode? Primary { get; init; }

    /// <summary>The size of all databases, in bytes.</summary>
    public long DatabaseSize { get; init; }

    /// <summary>Whether commits wait for a standby.</summary>
    public bool IsSynchronous { get; init; }

    /// <summary>
    /// The newest backup set, if no replica can be built from it; null if all is well. See <see cref="ReplicaBackup"/>.
    /// </summary>
    public PgBackRestBackup? UnfitBackup { get; init; }

    public SiteMove Move { get; init; } = SiteMove.None;

    /// <summary>Refuses a rebuild that cannot succeed.</summary>
    /// <exception cref="DrException">Those of <see cref="SiteRestorePlan"/>.</exception>
    public static SiteToRebuild Of(DeploymentSession deployment, DeploymentState state, SiteFacts facts)
    {
        var primary = RequireServices(state);
        if (facts.Hosts.Count == 0)
        {
            throw SiteErrors.NothingToRebuild(facts.Named);
        }

        // A paused Patroni builds no replica.
        var patroni = primary is null ? null : state.Patroni;
        if (patroni is { Paused: true } && facts.Hosts.Any(host => host.Server is not null))
        {
            throw PointInTimeErrors.ClusterPaused();
        }

        var site = new SiteToRebuild(facts.Hosts)
        {
            Archives = facts.Archives,
            Move = facts.Move,
            Primary = primary is null ? null : deployment.Nodes.Get(primary.Name),
            DatabaseSize = facts.DatabaseSize,
            IsSynchronous = patroni?.SynchronousMode is not (null or PatroniSynchronousMode.Off),
            UnfitBackup = facts.UnfitBackup,
        };
        return facts.Hosts.Any(host => host.Member is not null) ? site.WithEtcd(state, facts) : site;
    }

    /// <summary>Refuses a deployment that new hosts cannot join.</summary>
    /// <returns>The primary; null if the topology has no PostgreSQL.</returns>
    /// <exception cref="DrException">
    /// <c>EtcdSplit</c>, <c>NoPrimary</c>, <c>SeveralPrimaries</c>, <c>EtcdHasNoHealthyMember</c>.
    /// </exception>
    public static ServerReading? RequireServices(DeploymentState state)
    {
        state.RequireOneEtcdCluster("Planning the rebuild");
        state.Drift.Require(new(Agreement.Leader));
        var primary = state.Topology.Postgres is null ? null : state.RequireProvenPrimary();
        if (state.Etcd.All.Count > 0)
        {
            state.RequireEtcdVoters("Looking for a healthy etcd member, which the new ones join");
        }

        return primary;
    }

    /// <summary>The hosts whose settings the new ones must share: the primary, a voter, and Zabbix.</summary>
    /// <exception cref="DrException">Those of <see cref="RequireServices"/>.</exception>
    public static IEnumerable<string> Running(DeploymentState state, IReadOnlyList<DrTopologyNode> named)
    {
        var zabbix = state.Topology.NodesWith(NodeRole.ZabbixServer).Select(node => node.Name).ToList();
        var lost = named.Select(node => node.Name).Intersect(zabbix).ToList();
        string?[] names = [RequireServices(state)?.Name, state.HealthyEtcdMember()];
        return names.OfType<string>()
            .Union(lost.Count == 0 && state.Topology.Pooler is null ? [] : zabbix.Except(lost));
    }

    private SiteToRebuild WithEtcd(DeploymentState state, SiteFacts facts)
    {
        // A member with a name of its own is known by its address, which the topology may no longer have.
        var voters = state.EtcdVoters();
        var members = state.RequireEtcdMembers().Select(member => member with
        {
            Node = Hosts.FirstOrDefault(host => host.Member is { } own && own.Config.Name == member.Name
                && host.Move.Change.Moves.Count > 0)?.Node.Name ?? member.Node,
        }).ToList();
        JoiningVersion.Require(facts.EtcdVersions, voters);
        var lost = members.Where(member => Hosts.Any(host => host.Member?.Node.Name == (member.Node ?? ""))).ToList();
        var healthy = voters.Where(voter => voter.State == EtcdEndpointState.Healthy)
            .Select(voter => voter.MemberId!).ToList();
        foreach (var member in lost.Where(member => !member.IsLearner))
        {
            if (QuorumRules.AgainstRemoval(members, healthy, member) is { } reason)
            {
                throw EtcdErrors.EtcdRemovalCostsQuorum(member, reason);
            }
        }

        var entries = members.Except(lost).SelectMany(
            member => member.PeerUrls, (member, url) => $"{QuorumRules.Show(member)}={url.OriginalString}");
        return this with
        {
            Voters = [.. voters.Select(voter => voter.Name)],
            LostMembers = lost,
            InitialCluster = string.Join(',', entries),
            JoinLimit = TimeSpan.FromMinutes(10) + TimeSpan.FromSeconds(voters.Max(voter => voter.DbSize ?? 0) >> 20),
        };
    }
}
