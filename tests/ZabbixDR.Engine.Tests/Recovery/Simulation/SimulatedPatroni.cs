using System.Text.Json.Nodes;

namespace ZabbixDR.Engine.Tests.Recovery.Simulation;

/// <summary>Patroni and PostgreSQL of two nodes, the first of which is the primary.</summary>
/// <remarks>
/// Observed on the lab: a frozen Patroni answers nothing and moves nothing while PostgreSQL goes on; a killed main
/// process leaves PostgreSQL running, and a new one takes it over (EtcdRestoreTests,
/// It_is_rolled_back_and_keeps_what_was_and_PostgreSQL_never_stops); a primary that finds another's name in the leader
/// key, or no etcd and no failsafe mode, demotes itself (UndoTests,
/// Where_there_was_no_data_before_Patroni_is_resumed_and_etcd_is_not_started_empty).
/// </remarks>
internal sealed class SimulatedPatroni(
    IReadOnlyList<SimulatedNode> nodes,
    SimulatedEtcd etcd,
    SimulatedPostgres postgres,
    Random random,
    Action<string> violate)
{
    public const string Unit = "patroni.service";
    public const string Leader = "/service/zabbix-cluster/leader";

    public const string Initialize = "/service/zabbix-cluster/initialize";

    /// <summary>The key of what a person has set, and that.</summary>
    public const string ConfigurationKey = "/service/zabbix-cluster/config";
    public const string Configuration = """{"synchronous_mode":true,"ttl":20}""";

    /// <summary>How often what happens once the time to live is over is drawn: once in so many.</summary>
    public const int Expiry = 6;
    private readonly HashSet<string> _primaries = [nodes[0].Name];

    private readonly HashSet<string> _down = [];

    /// <summary>The synchronous standby; null for none.</summary>
    public SimulatedNode? Synchronous { get; private set; } = nodes.ElementAtOrDefault(1);

    /// <summary>The dynamic configuration, as the REST API has it.</summary>
    public JsonObject Settings { get; } = new() { ["synchronous_mode"] = nodes.Count > 1 };

    public bool IsInSynchronousMode => (bool?)Settings["synchronous_mode"] is true;

    /// <summary>Whether the standby is too far behind to become synchronous.</summary>
    public bool IsStandbyBehind { get; set; }

    /// <summary>Whether a primary may be demoted: where etcd was away before, it is.</summary>
    public bool MayDemote { get; set; }

    /// <summary>The nodes whose PostgreSQL takes writes.</summary>
    public IReadOnlyCollection<string> Primaries => _primaries;

    /// <summary>PostgreSQL ends with its node.</summary>
    public void GoDown(SimulatedNode node)
    {
        _primaries.Remove(node.Name);
        _down.Add(node.Name);
        Synchronous = null;
    }

    /// <summary>What may have happened by now has happened.</summary>
    public void GoOn()
    {
        if (nodes is [var single])
        {
            StartAlone(single);
            return;
        }

        var state = etcd.Serving;
        if (state is not null
            && state.Keys.TryGetValue(Leader, out var holder)
            && !nodes.Any(node => node.Name == holder && Works(node))
            && random.Next(Expiry) == 0)
        {
            state.Keys.Remove(Leader);
        }

        foreach (var node in nodes.Where(Works))
        {
            if (_down.Contains(node.Name) && _primaries.Count == 0 && postgres.WaitsForPrimary(node))
            {
                continue;
            }

            if (_down.Remove(node.Name))
            {
                postgres.StartUnderPatroni(node, nodes.FirstOrDefault(other => _primaries.Contains(other.Name)));
            }

            if (state is null)
            {
                Demote(node, now: random.Next(Expiry) == 0);
            }
            else if (!state.Keys.TryGetValue(Leader, out holder))
            {
                Race(node, state);
            }
            else if (holder == node.Name)
            {
                Promote(node);
            }
            else
            {
                Demote(node, now: true);
                Follow(node, holder);
            }
        }
    }

    /// <summary>Whether PostgreSQL runs under Patroni on a data directory.</summary>
    public bool Serves(SimulatedNode node, string data) =>
        data == SimulatedPostgres.Directory && !_down.Contains(node.Name);

    /// <summary>The primary stops, and hands the leader key over. The candidate is promoted in its next loop.</summary>
    public void SwitchTo(SimulatedNode candidate)
    {
        _primaries.Clear();
        Synchronous = null;
        etcd.Serving!.Keys[Leader] = candidate.Name;
        SimulatedPostgres.In(candidate)!.Timeline++;
    }

    /// <summary>The primary makes a standby that streams its synchronous one.</summary>
    public void ChooseSynchronous() => Synchronous ??= nodes.FirstOrDefault(
        node => IsInSynchronousMode && !IsStandbyBehind
            && _primaries.Count > 0 && !_primaries.Contains(node.Name) && !_down.Contains(node.Name));

    /// <summary>Changes the dynamic configuration. Null removes a key.</summary>
    public void Patch(JsonObject patch)
    {
        foreach (var (key, value) in patch)
        {
            Settings.Remove(key);
            if (value is not null)
            {
                Settings[key] = value.DeepClone();
            }
        }

        Synchronous = IsInSynchronousMode ? Synchronous : null;
    }

    /// <summary>What psql prints for a commit; null where it takes none.</summary>
    public string? Commit(SimulatedNode node) => _primaries.Contains(node.Name) ? "0/3000060" : null;

    public static bool Works(SimulatedNode node) =>
        node.Units[node.Deployment.DatabaseUnit] is { IsActive: true, IsFrozen: false };

    // Without Patroni, the unit starts whatever data it finds, and that accepts writes at once.
    private void StartAlone(SimulatedNode node)
    {
        if (Works(node) && _down.Remove(node.Name))
        {
            postgres.StartUnderPatroni(node, primary: null);
            SimulatedSingleServer.Started(node);
            _primaries.Add(node.Name);
        }
    }

    private void Race(SimulatedNode node, EtcdState state)
    {
        // A standby asks the others first, and leaves the key to a primary that answers.
        if (_primaries.Contains(node.Name) || !nodes.Any(other => Works(other) && _primaries.Contains(other.Name)))
        {
            if (!state.RequiresLogin)
            {
                violate($"{node.Name} took the leader key in an etcd without authentication");
            }

            state.Keys[Leader] = node.Name;
            state.Keys[Initialize] = "7";
            if (node.Deployment.HasSecondFault)
            {
                state.Keys.TryAdd(ConfigurationKey, Configuration);
            }

            Promote(node);
        }
    }

    private void Promote(SimulatedNode node)
    {
        if (!_primaries.Add(node.Name))
        {
            return;
        }

        postgres.Promote(node);
        if (_primaries.Count > 1)
        {
            violate($"{string.Join(" and ", _primaries)} take writes");
        }
    }

    private void Demote(SimulatedNode node, bool now)
    {
        if (now && _primaries.Remove(node.Name) && !MayDemote)
        {
            violate($"PostgreSQL was demoted on {node.Name}");
        }
    }

    // What is a primary is followed: a standby that has gone another way is rewound by Patroni.
    private void Follow(SimulatedNode node, string holder)
    {
        if (_primaries.Contains(holder))
        {
            SimulatedPostgres.Rewind(node, nodes.Single(other => other.Name == holder));
        }
    }
}
