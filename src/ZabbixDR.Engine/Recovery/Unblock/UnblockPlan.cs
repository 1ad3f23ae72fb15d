using ZabbixDR.Engine.Observation;
using ZabbixDR.Engine.Observation.Drift;
using ZabbixDR.Engine.Patroni;
using ZabbixDR.Engine.Recovery.Steps.Hosts;
using ZabbixDR.Engine.Recovery.Steps.Patroni;
using ZabbixDR.Engine.Recovery.Steps.Zabbix;
using ZabbixDR.Engine.Runs.Blocks;
using ZabbixDR.Engine.Runs.Leftovers;
using ZabbixDR.Engine.Runs.Locks;
using ZabbixDR.Engine.Runs.Plans;

namespace ZabbixDR.Engine.Recovery.Unblock;

/// <summary>
/// Plans the start of the services that an ended run has left blocked, as far as <see cref="BlockRules"/> allow it now.
/// </summary>
public static class UnblockPlan
{
    private const string Tried = "Planning the start of blocked services";

    /// <summary>Reads the state of the deployment and makes the plan. Changes nothing.</summary>
    /// <exception cref="DrException">
    /// <c>NothingBlocked</c>, <c>BlockNeeded</c>, <c>ForceNeedsNode</c>, <c>LockHeld</c>, <c>EtcdSplit</c>,
    /// <c>FencedUnknown</c>, <c>FencedNodeAnswers</c>.
    /// </exception>
    public static Task<DrPlan> MakeAsync(
        DeploymentSession deployment, UnblockRequest request, CancellationToken cancellation) =>
        MakeAsync(deployment, request, RunIdentity.NewId(Clock.Now), cancellation);

    internal static async Task<DrPlan> MakeAsync(
        DeploymentSession deployment, UnblockRequest request, string run, CancellationToken cancellation)
    {
        request = request is { Force: true, Nodes.Count: not 1 }
            ? throw ForceNeedsNode()
            : request with { Nodes = [.. request.Nodes.Select(name => deployment.Nodes.Get(name).Name)] };

        // At the same time, since each waits for the nodes that are off.
        var fencing = FencedNames.RequireOffAsync(deployment, request.Fenced, cancellation);
        var reading = ReadDeployment.ForChangeAsync(deployment, StateParts.Etcd | StateParts.ServerRoles, cancellation);
        var finding = ReadLeftovers.AllAsync(deployment, [], cancellation);
        await Task.WhenAll(fencing, reading, finding).ConfigureAwait(false);
        var readings = (await reading.ConfigureAwait(false)).Readings;
        var found = await ReadArchiveEnd.AddAsync(deployment, await finding.ConfigureAwait(false), cancellation)
            .ConfigureAwait(false);
        var state = new DeploymentState(readings with { Leftovers = found });
        return Draft(deployment, state, await fencing.ConfigureAwait(false), request, run)
            .ToPlan(deployment, run, request);
    }

    internal static PlanDraft Draft(
        DeploymentSession deployment,
        DeploymentState state,
        IReadOnlyList<string> off,
        UnblockRequest request,
        string run)
    {
        if (state.Leftovers.Held is { } held)
        {
            throw LockErrors.LockHeld(held);
        }

        state.RequireOneEtcdCluster(Tried);
        state.Drift.Require(new(Agreement.Leader));
        var rules = new BlockRules(state, off, request.Force ? request.Nodes[0] : null);
        var named = state.Leftovers.Blocks.Where(block => request.Nodes is [] || request.Nodes.Contains(block.Node))
            .ToList();
        var safe = named.FindAll(block => rules.FindObstacle(block) is null);
        var kept = named.Except(safe)
            .Select(block => $"{block.Unit} on {block.Node} stays blocked: {rules.FindObstacle(block)}").ToList();
        if (safe.Count == 0)
        {
            var unread = state.Leftovers.Failures.FirstOrDefault(failure => request.Nodes.Contains(failure.Node));
            throw unread ?? (kept is [] ? NothingBlocked() : BlockNeeded(kept));
        }

        DrPlanStep[] steps =
        [
            .. VerifyMembersFenced.Before(deployment, off),
            .. FreeLeaderKey(deployment, state, safe.FindAll(rules.IsFrozen)),
            .. state.Primary is { } primary && safe.Exists(block => block.Role == NodeRole.ZabbixServer)
                ? [CompareZabbixSchema.Plan(deployment.Nodes.Get(primary.Name))]
                : Array.Empty<DrPlanStep>(),
            .. PlanSteps.InParallel(safe.SelectMany(block => Steps(deployment, state, rules, block, run))),
        ];
        return new PlanDraft($"Unblock {string.Join(", ", safe.Select(one => $"{one.Unit} on {one.Node}"))}", steps)
        {
            Loses = rules.FindLoss(safe),
            Observed = [new("primary", state.Primary?.Name ?? "none"), .. safe.Select(Observe)],
            ToDo = [.. kept.Select(text => $"{text}."), "Run Get-DrScenario: it shows whether the services come up."],
        };
    }

    // The leader key of a restored snapshot may name another server. The primary's new Patroni would demote it.
    private static IEnumerable<DrPlanStep> FreeLeaderKey(
        DeploymentSession deployment, DeploymentState state, List<UnitBlock> frozen) =>
        from block in frozen
        where block.Node == state.Primary?.Name
        where state.Leftovers.Servers.All(server => server.Patroni is { IsFrozen: true } or { IsDown: true })
        let key = $"{DcsKeys.Folder(deployment.Patroni.Settings)}/leader"
        select DeleteLeaderKey.Plan(state.Etcd.Healthy[0], key, block.Node);

    private static DrObservation Observe(UnitBlock block) => new(block.Node, $"{block}");

    private static IEnumerable<DrPlanStep> Steps(
        DeploymentSession deployment, DeploymentState state, BlockRules rules, UnitBlock block, string run)
    {
        var (node, found) = (deployment.Nodes.Get(block.Node), state.Leftovers);
        var status = found.Servers.FirstOrDefault(server => server.Name == block.Node)?.Status;
        if (rules.IsFrozen(block))
        {
            var patroni = PatroniToReplace.Of(node, block.Unit, state.Server(node.Name).Postgres);
            return [ReplacePatroni.Plan(patroni, leads: patroni.IsWritable)];
        }

        if (block.Role == NodeRole.ZabbixServer && found.Find(block.Run) is { Plan.Request: RecoveryRequest own } owner
            && own.KeepsZabbixStopped(owner))
        {
            return [LiftFence.UntilStart(node, block.Unit) with { UnlessFits = state.Primary?.Name }];
        }

        // Somebody may have started PostgreSQL by hand. Data that is in use is never cleaned up.
        var cleanUp = status is null && block.Data is { Run.Plan.Request: RecoveryRequest recovery } data
            ? recovery.CleanUp(data, node, run)
            : [];
        var why = rules.Leads(block)
            ? "No server accepts writes, and this one is to become the primary."
            : "Its run has ended.";
        return [.. cleanUp, UnfenceUnit.Plan(node, block.Unit, why)];
    }

    /// <error>No run has left a blocked service on these nodes.</error>
    private static DrException NothingBlocked() => DrException.Of(
        DrErrorKind.NotFound,
        null,
        Tried,
        "no service is blocked on these nodes, as far as they could be reached",
        "Get-DrScenario shows why a service is not running.");

    /// <error>Starting any of the blocked services could lose data, or cause a split brain.</error>
    private static DrException BlockNeeded(IEnumerable<string> reasons) => DrException.Refusal(
        DrErrorKind.Precondition,
        null,
        Tried,
        string.Join("; ", reasons),
        "Get-DrScenario shows the next command.");

    /// <error>-Force chooses which server becomes the primary, so it needs exactly one node.</error>
    private static DrException ForceNeedsNode() => DrException.Of(
        DrErrorKind.InvalidInput, null, Tried, "-Force chooses the new primary", "Name that server with -Node.");
}
