using ZabbixDR.Engine.Observation;
using ZabbixDR.Engine.Postgres;
using ZabbixDR.Engine.Tests.Recovery.Simulation;

namespace ZabbixDR.Engine.Tests.Observation;

/// <summary>Seven nodes at two sites, and what is true of them. As it is, everything runs.</summary>
internal sealed record SampleDeployment
{
    public const string A = "pg-siteA";
    public const string B = "pg-siteB";
    public const string Database = "7";
    public const long Position = 100 << 20;

    public static readonly DateTimeOffset Now = new(2026, 3, 14, 2, 45, 0, TimeSpan.Zero);

    /// <summary>The site of etcd-3.</summary>
    public string Third { get; init; } = "B";

    /// <summary>The hosts without power, and for how long.</summary>
    public string[] Off { get; init; } = [];

    public TimeSpan Since { get; init; } = TimeSpan.FromMinutes(5);

    /// <summary>The hosts that are on, and whose service is stopped.</summary>
    public string[] Stopped { get; init; } = [];

    /// <summary>The hosts that are on, and have neither data nor configuration.</summary>
    public string[] Bare { get; init; } = [];

    public TimeSpan Uptime { get; init; } = TimeSpan.FromDays(1);

    /// <summary>The server that leads, or that led last.</summary>
    public string Leader { get; init; } = A;

    /// <summary>Whether the standby accepts writes too.</summary>
    public bool IsSplit { get; init; }

    /// <summary>Patroni's word for the state of a server that accepts no writes.</summary>
    public string StandbyState { get; init; } = "streaming";

    public bool IsStandbySynchronous { get; init; } = true;

    public long Lag { get; init; }

    /// <summary>Whether etcd shows its keys without a quorum, as it does to a login by certificate.</summary>
    public bool HasKeysWithoutQuorum { get; init; }

    /// <summary>Members of Patroni's dynamic configuration, as JSON.</summary>
    public string Config { get; init; } = "";

    /// <summary>More members of the standby's answer to GET /patroni, as JSON.</summary>
    public string StandbyStatus { get; init; } = "";

    public string PatroniVersion { get; init; } = "4.1.0";

    /// <summary>The only member of etcd that a repair has kept.</summary>
    public string? RepairedOn { get; init; }

    /// <summary>Whether etcd has a fourth voter, which was added and never started.</summary>
    public bool HasUnstartedVoter { get; init; }

    public DrTopology Topology => SimulatedTopology.Of with
    {
        Sites = [.. Nodes.Select(node => node.Site).Distinct().Select(site => new DrSite(site, null))],
        Nodes = Nodes,
        Patroni = new PatroniSettings { Scope = "sample" },
        PgBackRest = SimulatedTopology.Of.PgBackRest! with
        {
            Repository = SimulatedTopology.Of.PgBackRest!.Repository with { Site = RepositorySettings.External },
        },
        Etcd = new EtcdSettings(),
        Objectives = RecoveryObjective.Usual,
    };

    public DrTopologyNode[] Nodes =>
    [
        Node("etcd-1", "A", NodeRole.Etcd), Node("etcd-2", "B", NodeRole.Etcd), Node("etcd-3", Third, NodeRole.Etcd),
        Node(A, "A", NodeRole.Postgres), Node(B, "B", NodeRole.Postgres),
        Node("zbx-siteA", "A", NodeRole.ZabbixServer), Node("zbx-siteB", "B", NodeRole.ZabbixServer),
    ];

    public string Standby => Leader == A ? B : A;

    public bool HasQuorum => RepairedOn is { } kept ? Runs(kept) : HasMajority;

    public bool HasMajority => With(NodeRole.Etcd).Count(node => Runs(node.Name)) * 2 > (HasUnstartedVoter ? 4 : 3);

    public Readings Readings => new SampleAnswers(this).All;

    public static implicit operator DeploymentState(SampleDeployment sample) => new(sample.Readings);

    public SampleDeployment Without(params string[] nodes) => this with { Off = [.. Off, .. nodes] };

    public SampleDeployment WithoutSite(string site) =>
        Without([.. Nodes.Where(node => node.Site == site).Select(node => node.Name)]);

    /// <summary>The state with some of the answers changed.</summary>
    public DeploymentState Where(Func<Readings, Readings> change) => new(change(Readings));

    public DeploymentState Where(string server, Func<ServerReading, ServerReading> change) =>
        Where(all => all with { Servers = [.. all.Servers.Select(one => one.Name == server ? change(one) : one)] });

    public DeploymentState WhereFacts(string server, Func<ServerFacts, ServerFacts> change) =>
        Where(server, one => one with { Facts = new(change(one.Facts.Value!)) });

    public DeploymentState WhereNode(string node, Func<NodeReading, NodeReading> change) =>
        Where(all => all with { Nodes = [.. all.Nodes.Select(one => one.Name == node ? change(one) : one)] });

    public IEnumerable<DrTopologyNode> With(NodeRole role) => Nodes.Where(node => node.Roles.Contains(role));

    public bool Runs(string node) => !Off.Contains(node) && !Stopped.Contains(node) && !Bare.Contains(node);

    public bool Writes(string node) => Runs(node) && HasQuorum && (node == Leader || IsSplit);

    private static DrTopologyNode Node(string name, string site, NodeRole role) =>
        new(name, site, $"{name}.example", null, [role]);
}
