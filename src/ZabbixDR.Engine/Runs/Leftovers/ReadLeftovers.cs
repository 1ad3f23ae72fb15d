using ZabbixDR.Engine.Runs.Blocks;
using ZabbixDR.Engine.Runs.Journals;
using ZabbixDR.Engine.Runs.Locks;
using ZabbixDR.Engine.Runs.Plans;

namespace ZabbixDR.Engine.Runs.Leftovers;

/// <summary>Reads <see cref="RunLeftovers"/>. A node that fails is a part of the result, and never an error.</summary>
internal static class ReadLeftovers
{
    /// <summary>
    /// Reads all but the trial, with the runs of <see cref="AddRunsAsync"/>. Fenced nodes are not asked: each would
    /// cost its time limit.
    /// </summary>
    public static async Task<RunLeftovers> AllAsync(
        DeploymentSession deployment, IEnumerable<string> fenced, CancellationToken cancellation, string? run = null)
    {
        var nodes = deployment.Nodes.All.ExceptBy(fenced, node => node.Name).ToList();
        var found = await LocksAndBlocksAsync(deployment, nodes, cancellation).ConfigureAwait(false);
        found = await AddRunsAsync(deployment, found, cancellation, run).ConfigureAwait(false);
        return await ReadServerData.AddAsync(deployment, found, deployment.Limits().Longer, cancellation)
            .ConfigureAwait(false);
    }

    /// <summary>Asks some nodes. The others count as silent.</summary>
    public static async Task<RunLeftovers> LocksAndBlocksAsync(
        DeploymentSession deployment, IReadOnlyList<INode> nodes, CancellationToken cancellation)
    {
        // The units have the same names on each platform.
        var paths = new NodePaths(deployment.Topology, PlatformLayout.Debian);
        var (locks, blocks, failures) = (new List<DrLock>(), new List<UnitBlock?>(), new List<DrException>());
        var silent = deployment.Nodes.All.Except(nodes).Select(node => node.Name).ToList();
        var outcomes = nodes.ForEachAsync(ReadAsync, NodeFanOut.DefaultThrottleLimit, cancellation);
        await foreach (var outcome in outcomes.ConfigureAwait(false))
        {
            if (outcome.Failure is { } failure)
            {
                failures.Add(failure);
                silent.AddRange(failure.IsAway ? [outcome.Node.Name] : []);
                continue;
            }

            locks.Add(outcome.Value.Lock);
            blocks.AddRange(outcome.Value.Blocks);
        }

        return new RunLeftovers
        {
            Locks = locks,
            Blocks = [.. blocks.OfType<UnitBlock>()],
            Silent = silent,
            Failures = failures,
            Topology = deployment.Topology,
            PatroniUnit = paths.DatabaseUnit,
        };

        async Task<(DrLock Lock, UnitBlock?[] Blocks)> ReadAsync(INode node, CancellationToken stop)
        {
            var held = NodeLock.ReadAsync(node, stop);
            var units = Task.WhenAll(node.Definition.Roles.Where(role => paths.UnitOf(role) is not null)
                .Select(role => ServiceBlock.ReadBlockAsync(node, role, paths.UnitOf(role)!, stop)));
            await Task.WhenAll(held, units).ConfigureAwait(false);
            return (await held.ConfigureAwait(false), await units.ConfigureAwait(false));
        }
    }

    /// <summary>
    /// Adds the runs that matter: the one with the given id, those that still work or hold a lock, and those since the
    /// oldest block. See <see cref="RunLeftovers.DataBehind"/>.
    /// </summary>
    public static async Task<RunLeftovers> AddRunsAsync(
        DeploymentSession deployment, RunLeftovers found, CancellationToken cancellation, string? run = null)
    {
        var nodes = deployment.Nodes.All.ExceptBy(found.Silent, node => node.Name);
        var catalog = await RunCatalog.OpenAsync(deployment, cancellation, nodes).ConfigureAwait(false);
        var owners = catalog.Outlines.Where(one => found.Blocks.Any(block => block.Run == one.Plan.Id)).ToList();
        var chosen = catalog.Outlines.Where(one => one.Plan.Id == run || found.IsLockedBy(one.Plan.Id) || IsWorking(one)
            || owners.Exists(owner => one == owner || RunSuccession.IsAfter(one, owner)));
        var runs = await catalog.ReadAsync(chosen, cancellation).ConfigureAwait(false);
        var (working, failures) = (runs.Where(IsWorking).Select(one => one.Plan.Id), catalog.Failures);
        found = found with { Runs = runs, Working = [.. working], Failures = [.. found.Failures, .. failures] };
        return found with { Blocks = [.. found.Blocks.Select(block => block with { Data = found.DataBehind(block) })] };

        bool IsWorking(RunHistory one) =>
            one.Status == DrRunStatus.Unfinished && deployment.Journals.IsHeld(one.Plan.Id);
    }

    /// <summary>For a caller without a reading of etcd. A member with a closed port may be part of a quorum.</summary>
    public static async Task<RunLeftovers> AddQuorumAsync(
        DeploymentSession deployment, RunLeftovers found, CancellationToken cancellation)
    {
        var members = deployment.Topology.Etcd is null ? [] : deployment.Nodes.With(NodeRole.Etcd);
        var answers = await Task.WhenAll(members.ExceptBy(found.Silent, node => node.Name)
            .Select(node => DrException.TryAsync(() => deployment.Etcd.LookAsync(node.Name, cancellation))))
            .ConfigureAwait(false);
        var isLost = members.Count > 0 && !answers.Any(one => one.Value?.State == EtcdEndpointState.Healthy)
            && answers.Count(one => one.Value?.HasLeader is not false) * 2 <= members.Count;
        return isLost ? found.WithoutQuorum() : found;
    }

    /// <summary>Works out the way on that advice would name: the loss of a resume, or else the undo.</summary>
    public static async Task<RunLeftovers> AddTrialAsync(
        DeploymentSession deployment, RunLeftovers found, CancellationToken cancellation)
    {
        // The profile Observe may not read what an undo needs. Its refusal would say nothing about the undo.
        if (deployment.Topology.Postgres?.MonitorUser is not null
            || found.Find(found.Held?.Run) is not { Plan.Request: RecoveryRequest request } run)
        {
            return found;
        }

        var options = new RunOptions(run, found);
        if (options.Resume is not null)
        {
            var (loss, _) = await DrException
                .TryAsync(() => request.ReadLossAsync(deployment, run, found, cancellation)).ConfigureAwait(false);
            found = found with { Loss = loss };
        }

        if (options.Undo is null || options is { Resume: not null, IsResumeInVain: false })
        {
            return found;
        }

        var undo = new UndoRequest(run.Plan.Id) { Fenced = options.MissingForUndo };
        var planning = () => UndoPlan.MakeAsync(deployment, undo, found, RunIdentity.NewId(Clock.Now), cancellation);
        return found with { Undo = await DrException.TryAsync(planning).ConfigureAwait(false) };
    }
}
