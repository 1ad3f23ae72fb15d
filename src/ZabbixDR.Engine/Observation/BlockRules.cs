using ZabbixDR.Engine.Runs.Leftovers;

namespace ZabbixDR.Engine.Observation;

/// <summary>Decides where a block that a run has left may be lifted. The advice and the plan both ask here.</summary>
/// <param name="state">The state, with its leftovers.</param>
/// <param name="fenced">The nodes that are off, and stay so.</param>
/// <param name="chosen">The server that the operator wants to lead, whatever the evidence is.</param>
internal sealed class BlockRules(DeploymentState state, IEnumerable<string> fenced, string? chosen = null)
{
    /// <summary>The servers that could not be read. Each may have newer data, or accept writes.</summary>
    public IReadOnlyList<string> UnreadServers =>
        [.. state.Servers.Where(server => server.IsWriter is null).Select(server => server.Name)];

    /// <summary>Whether the unit's start decides who becomes the primary.</summary>
    public bool Leads(UnitBlock block) => block.Role == NodeRole.Postgres && state.Writers.Count == 0;

    public bool IsFrozen(UnitBlock block) => block.Role == NodeRole.Postgres
        && state.Leftovers.Servers.Any(server => server.Name == block.Node && server.Patroni is { IsFrozen: true });

    /// <summary>Why the unit must stay blocked for now; null if it may start.</summary>
    public string? FindObstacle(UnitBlock block) => block switch
    {
        { Data.Kind: LeftDataKind.HalfRebuilt } when block.Node != state.Primary?.Name => $"{block.Data}",
        { Role: NodeRole.Etcd } => OfEtcd(block),
        _ when state.Writers.Count > 1 => "more than one server accepts writes",
        { Role: NodeRole.Postgres } => state.Topology.Layout().Choose<Func<UnitBlock, string?>>(
            OfPatroni, OfSingleServer)(block),
        _ => state.Primary is null ? "there is no primary" : null,
    };

    /// <summary>What the start of these units loses; null for nothing.</summary>
    public string? FindLoss(IReadOnlyCollection<UnitBlock> blocks)
    {
        if (blocks.FirstOrDefault(Leads) is not { } leader)
        {
            var followers = blocks.Where(block => block.Role == NodeRole.Postgres && block.Node != state.Primary?.Name)
                .Select(block => block.Node).ToList();
            return followers is []
                ? null
                : $"nothing that {state.Primary} has. Patroni discards data that exists only on "
                    + string.Join(", ", followers);
        }

        var sources = WalSources.Of(state.Leftovers, state.Keys);
        var own = NewestData.Among(sources, server => server.Name == leader.Node);
        var others = own is null ? [.. state.Servers.Select(one => one.Name).Except([leader.Node])] : UnreadServers;
        var overwritten = state.Leftovers.Blocks.Where(block => block.Data is { Kind: LeftDataKind.HalfRestored });
        var names = string.Join(", ", others.Union(overwritten.Select(block => block.Node)));
        var reasons = WalFinding.Join(own?.Findings ?? []) is { } found ? $"; {found}" : "";
        return names.Length == 0 ? own?.Loses : $"not known: the commits of {names} that {leader.Node} lacks{reasons}";
    }

    private string? OfEtcd(UnitBlock block)
    {
        if (state.Etcd.HasQuorum is not true)
        {
            return block.Data is not null || state.Leftovers.Find(block.Run) is null
                ? "its data may belong to a cluster that was replaced"
                : null;
        }

        return state.Etcd.Members?.Any(one => one.Node == block.Node && one is { IsStarted: true, IsLearner: false })
            is true ? null : "it is not a voter of the cluster that has the quorum";
    }

    // Nobody else can lead, so the server may start whenever its data is whole.
    private string? OfSingleServer(UnitBlock block) => block switch
    {
        _ when state.Primary is not null => null,
        { Data.Kind: > LeftDataKind.Moved } => $"{block.Data}",
        _ when state.Leftovers.Servers.Any(one => one.Timeline == 0) => "it has no data that can be read",
        _ => chosen is null && NewestData.Of(state)?.Doubt is { } doubt ? $"its data may lack commits: {doubt}" : null,
    };

    private string? OfPatroni(UnitBlock block)
    {
        // A new Patroni without etcd would stop the writes that the frozen one leaves alone.
        if (state.Etcd.HasQuorum is not true && (IsFrozen(block) || state.Primary is not null))
        {
            return "etcd has no quorum";
        }

        if (state.Primary is { } primary)
        {
            return primary.Name == block.Node || primary.IsProvenPrimary
                ? null
                : $"Patroni is not managing the primary {primary}, so this standby could be promoted as a "
                    + "second primary";
        }

        if (block.Data is { Kind: > LeftDataKind.Moved })
        {
            return $"{block.Data}, and there is no primary to follow";
        }

        if (UnreadServers.Except(fenced).FirstOrDefault() is { } unread)
        {
            return $"{unread} does not answer, and may accept writes. If it will stay powered off, name it "
                + "with -Fenced";
        }

        return NewestData.Of(state) switch
        {
            _ when state.Leftovers.Servers.Any(one => one.Name == block.Node && one.Timeline == 0) =>
                "it has no data that can be read, and there is no primary to follow",
            _ when chosen is not null => chosen == block.Node ? null : $"{chosen} must become the leader first",
            null => "its database is not the cluster's",
            { Doubt: { } doubt } => $"it is not known which server has the newest data: {doubt}",
            { Server.Name: var newest } =>
                newest == block.Node ? null : $"{newest} has the newest data, and must become the leader",
        };
    }
}
