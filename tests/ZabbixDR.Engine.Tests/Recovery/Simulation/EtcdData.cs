namespace ZabbixDR.Engine.Tests.Recovery.Simulation;

/// <summary>What a cluster of etcd holds; its members share it.</summary>
/// <param name="cluster">
/// The cluster, told from others by its token, and by the member that left its others behind.
/// </param>
/// <param name="voters">Its voters, by node.</param>
internal sealed class EtcdState(string cluster, IEnumerable<string> voters)
{
    private readonly List<string> _removed = [];

    public string Cluster => cluster;

    public SortedSet<string> Voters { get; } = new(voters, StringComparer.Ordinal);

    /// <summary>The nodes that were added and have no vote yet.</summary>
    public SortedSet<string> Learners { get; } = new(StringComparer.Ordinal);

    /// <summary>Whether its others were left behind by force.</summary>
    public bool IsForced { get; init; }

    /// <summary>Whether it was made for Patroni alone, without a snapshot's keys.</summary>
    public bool IsFresh { get; init; }

    public SortedDictionary<string, string> Keys { get; } = new(StringComparer.Ordinal);

    /// <summary>Whether the package of a new host made it. Nobody else connects to it.</summary>
    public bool IsOfPackage { get; init; }

    public IReadOnlyList<string> Users { get; set; } = ["root"];

    public bool HasRootRole { get; set; }

    public bool RequiresLogin { get; set; } = true;

    public long Revision { get; set; } = 100;

    /// <summary>The id of a node's member. The successor of a removed member has another one.</summary>
    public ulong IdOf(string node) => node[^1] + (256 * (ulong)_removed.Count(removed => removed == node));

    /// <summary>Removes a member; false if there is none with this id.</summary>
    public bool Remove(ulong id)
    {
        var names = Voters.Union(Learners).Where(name => IdOf(name) == id).ToList();
        _removed.AddRange(names);
        Voters.ExceptWith(names);
        Learners.ExceptWith(names);
        return names.Count > 0;
    }

    /// <summary>
    /// The cluster that one member makes of itself by force: it keeps what there is, and drops the other members.
    /// </summary>
    public EtcdState Alone(string member)
    {
        var alone = new EtcdState($"{cluster} of {member}", [member])
        {
            IsForced = true,
            Users = Users,
            Revision = Revision,
        };
        foreach (var (key, value) in Keys)
        {
            alone.Keys[key] = value;
        }

        return alone;
    }
}

/// <summary>A member's data directory, wherever it was moved to.</summary>
/// <param name="name">What it is called in what the tests say.</param>
/// <param name="state">The cluster's state.</param>
internal sealed class EtcdData(string name, EtcdState state)
{
    public string Name => name;

    public EtcdState State { get; set; } = state;

    /// <summary>Whether etcd ever ran on it: from then on it may hold what nothing else holds.</summary>
    public bool WasUsed { get; set; }
}
