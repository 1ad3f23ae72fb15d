using System.Globalization;
using ZabbixDR.Engine.Deployment;
using ZabbixDR.Engine.Etcd.Transport;
using ZabbixDR.Engine.Patroni.Rest;
using ZabbixDR.Engine.Postgres;

namespace ZabbixDR.Engine.Tests.Recovery.Simulation;

/// <summary>
/// Two sites in memory: three members of etcd, and two nodes with Patroni. The engine's own steps, lock, fence and
/// journals run on it, and what must never happen is looked for after each command that changes something.
/// </summary>
internal sealed class SimulatedDeployment
{
    private readonly Random _random;
    private readonly Dictionary<string, EtcdState> _restored = new(StringComparer.Ordinal);
    private readonly List<EtcdData> _old = [];
    private readonly DrTopology _topology;
    private readonly List<PostgresData> _kept = [];
    private readonly HashSet<EtcdData> _used = [];
    private readonly HashSet<(string Run, string Node, string What)> _effects = [];

    public SimulatedDeployment(int seed, Breakage broken = Breakage.None, DrTopology? topology = null)
    {
        Broken = broken;
        _topology = topology ?? SimulatedTopology.Of;
        _random = new Random(seed);
        Life = new Lifetime(_random);
        Here = new SimulatedJournals(Life);
        Nodes = [.. _topology.Nodes.Select(definition => new SimulatedNode(definition, this))];
        Postgres = new SimulatedPostgres(Violate);
        Etcd = new SimulatedEtcd([.. With(NodeRole.Etcd)], Violate);
        Patroni = new SimulatedPatroni([.. With(NodeRole.Postgres)], Etcd, Postgres, _random, Violate);
        Zabbix = new SimulatedZabbix(
            [.. With(NodeRole.ZabbixServer).Where(node => node.Name != SimulatedTopology.Elsewhere)], this);
        Repository = new SimulatedRepository(this);
        History = new SimulatedHistory(this);
        Install();
        Session = Open(definition => definition.Name != SimulatedTopology.Elsewhere);
    }

    public Breakage Broken { get; }

    /// <summary>Whether a new host has no instance of PostgreSQL, as on RHEL.</summary>
    public bool PackageCreatesNoData { get; init; }

    /// <summary>The unit that runs PostgreSQL.</summary>
    public string DatabaseUnit => _topology.Postgres!.Unit ?? SimulatedPatroni.Unit;

    /// <summary>Whether members' nodes are started anew now and then.</summary>
    public bool Restarts { get; init; }

    /// <summary>Whether servers' nodes are too.</summary>
    public bool Failovers { get; init; }

    /// <summary>Whether servers' nodes are started anew while they are kept off.</summary>
    public bool RestartsFenced { get; init; }

    /// <summary>
    /// Whether hosts are lost during a run. They come back with whatever they had, and start it. So only the outcome
    /// counts for the order of starts.
    /// </summary>
    public bool HasSecondFault { get; init; }

    /// <summary>Whether a recovery may restore over the data in use.</summary>
    public bool MayOverwrite { get; set; }

    public Lifetime Life { get; }

    public SimulatedJournals Here { get; }

    public IReadOnlyList<SimulatedNode> Nodes { get; }

    public SimulatedEtcd Etcd { get; }

    public SimulatedPatroni Patroni { get; }

    public SimulatedPostgres Postgres { get; }

    public SimulatedZabbix Zabbix { get; }

    public SimulatedRepository Repository { get; }

    public SimulatedHistory History { get; }

    public DeploymentSession Session { get; }

    /// <summary>What must never happen, and did.</summary>
    public List<string> Violations { get; } = [];

    /// <summary>A deployment with a Zabbix server at each site. Fenced servers and etcd's nodes may reboot.</summary>
    public static SimulatedDeployment WithZabbix(int seed, Breakage broken = Breakage.None, bool reboots = false) =>
        new(seed, broken, SimulatedTopology.WithZabbix) { Restarts = reboots, RestartsFenced = reboots };

    public int Draw(int below) => _random.Next(below);

    /// <summary>New hosts take the place of lost ones. A run must delete no data there.</summary>
    public void ReplaceHosts(IEnumerable<string> names)
    {
        foreach (var node in names.Select(Node))
        {
            _old.RemoveAll(node.Files.Data.Contains);
            _used.RemoveWhere(node.Files.Data.Contains);
            _kept.RemoveAll(node.Files.Clusters.Contains);
            SimulatedHosts.Wipe(node);
            SimulatedHosts.Install(node);
            _kept.AddRange(node.Files.Clusters);
        }
    }

    /// <summary>Time passes after a run: work on the nodes ends, and Patroni and Zabbix choose their leaders.</summary>
    public void Settle()
    {
        foreach (var work in Nodes.SelectMany(node => node.Works.Values))
        {
            work.Advance(work.Phases.Count);
        }

        Patroni.GoOn();
        Patroni.GoOn();
        Zabbix.TakeOver();
    }

    /// <summary>It happened: this life has shown all that it can.</summary>
    public void Violate(string what)
    {
        Violations.Add(what);
        Life.End();
    }

    /// <summary>
    /// The cluster that the tool makes under a token from the snapshot, whose leader key names who led then; or from
    /// the seed of a fresh one.
    /// </summary>
    public EtcdState RestoredAs(string token, bool isFresh)
    {
        if (!_restored.TryGetValue(token, out var state))
        {
            _restored[token] = state = new EtcdState(token, Etcd.Members.Select(node => node.Name))
            {
                IsFresh = isFresh,
            };
            state.Keys[SimulatedPatroni.ConfigurationKey] = SimulatedPatroni.Configuration;
            state.Keys[SimulatedPatroni.Initialize] = "7";
            if (!isFresh)
            {
                state.Keys[SimulatedPatroni.Leader] = With(NodeRole.Postgres).Last().Name;
            }
        }

        if (state.IsFresh != isFresh)
        {
            Violate($"one member of {token} begins with the snapshot, and another with the seed");
        }

        return state;
    }

    /// <summary>
    /// Two members are lost, and with them the quorum: they are stopped, as after the loss of their power.
    /// </summary>
    public void LoseQuorum()
    {
        Patroni.MayDemote = true;
        foreach (var node in Etcd.Members.SkipLast(1))
        {
            node.Units[SimulatedEtcd.Unit].IsActive = false;
        }
    }

    /// <summary>Starts a service.</summary>
    /// <param name="node">The node.</param>
    /// <param name="unit">The service.</param>
    /// <param name="byUs">Whether a run did; false where the node was started anew.</param>
    public void Start(SimulatedNode node, SimulatedUnit unit, bool byUs = true)
    {
        unit.Pid++;
        unit.IsFrozen = false;
        if (unit.Name == SimulatedEtcd.Unit)
        {
            Etcd.Start(node, byUs);
        }
        else
        {
            unit.IsActive = SimulatedSettings.CanStart(node, unit.Name);
        }

        if (unit.Name == SimulatedZabbix.Unit)
        {
            Zabbix.Started(node);
        }
    }

    /// <summary>A service was stopped in order.</summary>
    public void Stopped(SimulatedNode node, string unit)
    {
        if (unit == DatabaseUnit)
        {
            Patroni.GoDown(node);
        }
        else if (unit == SimulatedZabbix.Unit)
        {
            Zabbix.Stopped(node);
        }
    }

    /// <summary>A node is off for a while, and its PostgreSQL with it.</summary>
    public void GoDown(SimulatedNode node)
    {
        Zabbix.Stopped(node);
        if (node.Units.ContainsKey(DatabaseUnit))
        {
            Patroni.GoDown(node);
            for (var rounds = Draw(SimulatedPatroni.Expiry * 3); rounds > 0; rounds--)
            {
                Patroni.GoOn();
            }
        }
    }

    /// <summary>A fencing number was given out.</summary>
    public void Fenced(SimulatedNode node, long before, long number)
    {
        if (number <= before)
        {
            Violate($"{node.Name} gave out {number} after {before}");
        }
    }

    /// <summary>What may have its effect once on a node in a run had it.</summary>
    public void Effect(SimulatedNode node, string what)
    {
        if (!_effects.Add((SimulatedLock.Run(node) ?? "", node.Name, what)))
        {
            Violate($"{what} on {node.Name} twice");
        }
    }

    /// <summary>A node was started anew: what was done to its processes is undone.</summary>
    public void Forget(SimulatedNode node) => _effects.RemoveWhere(effect => effect.Node == node.Name);

    /// <summary>Something may have changed: time goes on, and what must always hold is looked at.</summary>
    public void Changed()
    {
        Patroni.GoOn();
        if (!HasSecondFault && Etcd.AllServing is { Count: > 1 } serving)
        {
            Violate($"{string.Join(" and ", serving.Select(state => state.Cluster))} serve at once");
        }

        foreach (var kept in MayOverwrite ? [] : _kept)
        {
            if (With(NodeRole.Postgres).SelectMany(node => node.Files.Clusters).Count(data => data == kept)
                is not 1 and var copies)
            {
                Violate($"the data {kept.Name} is there {copies.ToString(CultureInfo.InvariantCulture)} times");
            }
        }

        List<EtcdData> there = [.. Etcd.Members.SelectMany(node => node.Files.Data)];
        _used.UnionWith(there.Where(data => data.WasUsed));
        foreach (var lost in _used.Union(_old).Where(data => there.Count(one => one == data) != 1))
        {
            Violate(
                $"the data {lost.Name} is there "
                    + $"{there.Count(one => one == lost).ToString(CultureInfo.InvariantCulture)} times");
        }
    }

    /// <summary>Work that goes on by itself may not have ended yet when somebody looks.</summary>
    public void LetWorkGoOn()
    {
        foreach (var work in Nodes.SelectMany(node => node.Works.Values))
        {
            work.LooksLeft = Draw(2);
        }
    }

    /// <summary>
    /// All that lasts, in words: two runs that end alike leave it alike. The journal of another run is not the run's to
    /// clear, and what lies under /run ends with the boot. The pause of a Zabbix server has a new name each time, so
    /// the few small files of an interrupted one stay.
    /// </summary>
    public string Describe() =>
        string.Join('\n', Nodes.Where(node => node.Name != SimulatedTopology.Elsewhere).Select(DescribeNode))
        + $"\nprimary {string.Join(',', Patroni.Primaries)}, etcd {Etcd.Serving?.Cluster}, "
        + $"leader {Etcd.Serving?.Keys.GetValueOrDefault(SimulatedPatroni.Leader)}";

    /// <summary>The deployment, with other servers of PostgreSQL.</summary>
    public DeploymentSession SessionWith(PostgresClient postgres) => Open(_ => true, postgres);

    private void Install()
    {
        var state = new EtcdState("old", Etcd.Members.Select(node => node.Name));
        state.Keys[SimulatedPatroni.Leader] = With(NodeRole.Postgres).First().Name;
        state.Keys[SimulatedPatroni.Initialize] = "7";
        state.Keys[SimulatedPatroni.ConfigurationKey] = SimulatedPatroni.Configuration;
        foreach (var node in Etcd.Members)
        {
            var data = new EtcdData($"old on {node.Name}", state) { WasUsed = true };
            _old.Add(data);
            node.Units[SimulatedEtcd.Unit] = new SimulatedUnit(SimulatedEtcd.Unit);
            node.Files.MakeDirectory(SimulatedEtcd.Directory, SimulatedEtcd.User);
            node.Files.MakeDirectory(SimulatedEtcd.Member, SimulatedEtcd.User, data);
            node.Files.MakeDirectory(SimulatedEtcd.Member + "/wal", SimulatedEtcd.User);
        }

        foreach (var node in With(NodeRole.Postgres))
        {
            node.Units[DatabaseUnit] = new SimulatedUnit(DatabaseUnit);
            SimulatedPostgres.Fill(node, new PostgresData($"old on {node.Name}"));
            if (DatabaseUnit == SimulatedSingleServer.Unit)
            {
                SimulatedSingleServer.Install(node);
            }
        }

        _kept.Add(SimulatedPostgres.In(Node("pg-a"))!);
        foreach (var node in Zabbix.Servers)
        {
            node.Units[SimulatedZabbix.Unit] = new SimulatedUnit(SimulatedZabbix.Unit);
            node.Files.Write(SimulatedZabbix.ConfigFile, $"HANodeName={node.Name}\n");
        }
    }

    private static string DescribeNode(SimulatedNode node)
    {
        var units = node.Units.Values.Select(
            unit => $"{unit.Name} {unit.ActiveState}{(unit.IsFrozen ? " frozen" : "")}");
        var files = node.Files.All
            .Where(file => !file.Key.Contains(SimulatedRuns.Another, StringComparison.Ordinal)
                && !file.Key.Contains("-zabbix-pause", StringComparison.Ordinal)
                && !file.Key.StartsWith("/run", StringComparison.Ordinal))
            .Select(file => $"{file.Key} {file.Value.Owner} {file.Value.Data?.Name}{file.Value.Cluster?.Describe()}");
        return $"{node.Name}: {string.Join(", ", units)}; {string.Join(", ", files)}";
    }

    private DeploymentSession Open(Func<DrTopologyNode, bool> sees, PostgresClient? postgres = null)
    {
        var reach = new DeploymentReach(
            definition => sees(definition)
                ? Nodes.First(node => node.Definition == definition)
                : new UnseenNode(definition),
            target => new EtcdWire(
                new SimulatedEtcdCalls(Etcd, Nodes.First(node => node.Name == target.Name), Life, Changed),
                SimulatedEtcdCalls.Web()),
            node => new PatroniRest(node, _topology.Patroni!, new SimulatedPatroniApi(Node(node.Name))),
            postgres ?? new SimulatedPostgresClient(this),
            Here);
        return DeploymentSession.Of(_topology, reach);
    }

    public SimulatedNode Node(string name) => Nodes.First(node => node.Name == name);

    public IEnumerable<SimulatedNode> With(NodeRole role) => Nodes.Where(node => node.Definition.Roles.Contains(role));
}
