using ZabbixDR.Engine.Runs.Journals;
using ZabbixDR.Engine.Runs.Plans;

namespace ZabbixDR.Engine.Runs.Leftovers;

/// <summary>What runs have left on the nodes, and the facts that decide how each run can go on.</summary>
internal sealed record RunLeftovers
{
    /// <summary>Nothing was read from the nodes, so only a run's journal decides.</summary>
    public static RunLeftovers None { get; } = new();

    /// <summary>The runs that <see cref="ReadLeftovers.AddRunsAsync"/> has chosen, and not all that exist.</summary>
    public IReadOnlyList<RunHistory> Runs { get; init; } = [];

    /// <summary>The runs that a process of this user on the management host is still working on.</summary>
    public IReadOnlyList<string> Working { get; init; } = [];

    /// <summary>The lock of each node that was read, free or not.</summary>
    public IReadOnlyList<DrLock> Locks { get; init; } = [];

    public IReadOnlyList<UnitBlock> Blocks { get; init; } = [];

    public IReadOnlyList<ServerData> Servers { get; init; } = [];

    /// <summary>The end of the WAL archive. It has a failure too if only some repositories were read.</summary>
    public Fact<WalEnd> Archive { get; init; }

    /// <summary>The nodes that do not answer.</summary>
    public IReadOnlyList<string> Silent { get; init; } = [];

    /// <summary>The failures of nodes and journals that could not be read.</summary>
    public IReadOnlyList<DrException> Failures { get; init; } = [];

    public DrTopology? Topology { get; init; }

    public string PatroniUnit { get; init; } = "";

    /// <summary>etcd's unit, if etcd is known to have no quorum.</summary>
    public string? EtcdWithoutQuorum { get; init; }

    /// <summary>A node that is known to have a full disk. A step that keeps failing may succeed with space.</summary>
    public string? FullNode { get; init; }

    /// <summary>What the run with the lock would lose now. Only advice reads it.</summary>
    public ResumeLoss? Loss { get; init; }

    /// <summary>The undo of the run with the lock, or its refusal. Only advice plans it.</summary>
    public Fact<DrPlan> Undo { get; init; }

    public IEnumerable<ServerData> Writers => Servers.Where(server => server.IsWriter);

    /// <summary>The lock to deal with first. That of a run that has ended keeps any other from continuing.</summary>
    public DrLock? Held => Locks.Where(held => held.Run is not null)
        .OrderBy(held => Find(held.Run)?.Status is DrRunStatus.Failed or DrRunStatus.Unfinished).FirstOrDefault();

    /// <summary>The start for a caller that reads only the servers. The units are named alike everywhere.</summary>
    public static RunLeftovers Unread(DrTopology topology) =>
        new() { Topology = topology, PatroniUnit = new NodePaths(topology, PlatformLayout.Debian).DatabaseUnit };

    public RunHistory? Find(string? run) => Runs.FirstOrDefault(history => history.Plan.Id == run);

    public RunLeftovers WithoutQuorum() =>
        this with { EtcdWithoutQuorum = new NodePaths(Topology!, PlatformLayout.Debian).EtcdUnit };

    public bool IsLockedBy(string run) => Locks.Any(held => held.Run == run);

    public UnitBlock? BlockOn(string node, NodeRole role) =>
        Blocks.FirstOrDefault(block => block.Node == node && block.Role == role);

    /// <summary>
    /// A run that finds a unit blocked keeps that block. So the data is as the run in the block's file has left it, or
    /// any later run that has relied on this block.
    /// </summary>
    public LeftData? DataBehind(UnitBlock block)
    {
        var first = Find(block.Run);
        return Runs.Where(run => first is not null && (run == first || RunSuccession.IsAfter(run, first)))
            .Where(run => run.Plan.Steps.OfType<NodeStep>()
                .Any(step => step.Node == block.Node && step.Stops() == block.Unit && run.Last(step) is not null))
            .Select(run => (run.Plan.Request as RecoveryRequest)?.DataLeftOn(run, block.Node, block.Role))
            .MaxBy(data => data?.Kind);
    }
}
