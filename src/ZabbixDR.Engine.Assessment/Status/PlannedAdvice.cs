using ZabbixDR.Engine.Configuration.Store;
using ZabbixDR.Engine.Recovery;
using ZabbixDR.Engine.Recovery.EtcdQuorum;
using ZabbixDR.Engine.Recovery.EtcdRestore;
using ZabbixDR.Engine.Recovery.Everything;
using ZabbixDR.Engine.Recovery.Everything.Surviving;
using ZabbixDR.Engine.Recovery.Failover;
using ZabbixDR.Engine.Recovery.PointInTime;
using ZabbixDR.Engine.Recovery.Site;
using ZabbixDR.Engine.Recovery.Steps.Hosts;
using ZabbixDR.Engine.Recovery.Unblock;
using ZabbixDR.Engine.Runs;
using ZabbixDR.Engine.Runs.Journals;
using ZabbixDR.Engine.Runs.Plans;

namespace ZabbixDR.Engine.Status;

/// <summary>
/// The rules choose a recovery, but only its planner knows whether it would run, and what it would lose. So the advice
/// is planned as the command would plan it, and is then completed or replaced.
/// </summary>
/// <param name="state">The state that the rules have judged.</param>
/// <param name="plan">Makes the plan and tries its prerequisites, without a change.</param>
internal sealed class PlannedAdvice(DeploymentState state, Func<RecoveryRequest, Task<Fact<DrPlan>>> plan)
{
    /// <summary>The request of an advised command; null if it is no recovery that can be planned beforehand.</summary>
    public static RecoveryRequest? RequestOf(AdvisedCommand? command)
    {
        if (command is not CmdletCall call)
        {
            return null;
        }

        var fenced = call.ValueOf("Fenced") as List<string> ?? [];
        return call.Name switch
        {
            "Restore-PgPointInTime" => new PointInTimeRequest(RecoveryTarget.Latest, null, null, null, Text("Node"))
            {
                Fenced = fenced,
            },
            "Invoke-DrFailover" => new FailoverRequest(Text("To")!, fenced, call.ValueOf("Force") is true),
            "Repair-EtcdQuorum" => new EtcdRepairRequest(Text("Survivor"), fenced, SurvivorOnly: false),
            "Restore-EtcdSnapshot" => new EtcdFreshRequest(null, Force: false) { Leader = Text("Leader") },
            "Unblock-DrService" => new UnblockRequest([], fenced, Force: false),
            _ => null,
        };

        string? Text(string parameter) => call.ValueOf(parameter) as string;
    }

    /// <summary>
    /// The same for a rebuild. While a host does not answer, the advice is to replace it first, so no plan is possible.
    /// </summary>
    public static RecoveryRequest? RebuildOf(AdvisedCommand? command, DeploymentState state)
    {
        if (command is CmdletCall { Name: "Restore-DrCluster", Arguments: [] })
        {
            return state.Nodes.All(IsReachable) ? AdvisedRebuild.Plain.Request : null;
        }

        if (command is not CmdletCall { Name: "Restore-DrSite", Arguments: [(_, var named)] })
        {
            return null;
        }

        // The archives are chosen when it is planned.
        var nodes = state.Nodes.Where(node => (named as List<string>)?.Contains(node.Name) ?? named.Equals(node.Site));
        return nodes.All(IsReachable) ? new SiteRestoreRequest(nodes.ToDictionary(node => node.Name, _ => "")) : null;

        static bool IsReachable(NodeReading node) => node.State == NodeState.Reachable;
    }

    /// <summary>Plans the request on the deployment, until a deadline.</summary>
    public static async Task<ScenarioDraft> ReadAsync(
        DeploymentSession deployment,
        DeploymentState state,
        ScenarioDraft scenario,
        RecoveryRequest request,
        Deadline deadline)
    {
        FailedRecovery? failed = null;
        if (request is PointInTimeRequest recovery)
        {
            var (runs, _) = await deadline.AskAsync(null, "Reading the journals", ReadRunsAsync).ConfigureAwait(false);
            failed = FailedRecovery.Find(recovery, state, runs ?? []);
        }

        // Each further parameter means another plan, which needs the same listings.
        var reads = new SharedReads();
        await using var ending = reads.ConfigureAwait(false);
        var advice = new PlannedAdvice(
            state, one => reads.Start(() => deadline.AskAsync(null, "Planning it", stop => PlanAsync(one, stop))));
        var further = failed?.Loses ?? scenario.Rebuild?.Loses;
        return await advice.ApplyAsync(failed?.Avoid(scenario) ?? scenario, failed?.Request ?? request, further)
            .ConfigureAwait(false);

        async Task<IEnumerable<RunHistory>> ReadRunsAsync(CancellationToken stop)
        {
            var nodes = deployment.Nodes.All.Where(node => state.Node(node.Name).State == NodeState.Reachable);
            var (runs, _) = await KnownRuns.ReadAsync(deployment, stop, nodes, FailedRecovery.Candidates)
                .ConfigureAwait(false);
            return runs;
        }

        async Task<DrPlan> PlanAsync(RecoveryRequest one, CancellationToken stop)
        {
            if (one is SiteRestoreRequest site)
            {
                var archives = await deployment.Configuration
                    .FindNewestAsync([.. site.Archives.Keys.Select(name => deployment.Nodes.Get(name))], stop)
                    .ConfigureAwait(false);
                one = site with { Archives = ArchiveOfNodes.ByNode(archives) };
            }

            // Without a path, the command takes the newest snapshot.
            if (one is EtcdFreshRequest fresh)
            {
                one = fresh with { Snapshot = EtcdFreshPlan.FindNewestSnapshot(deployment) };
            }

            var made = one is ClusterRestoreRequest rebuild
                ? await RebuildPreview.PlanAsync(deployment, rebuild, stop).ConfigureAwait(false)
                : await one.PlanAsync(deployment, RunIdentity.NewId(Clock.Now), stop).ConfigureAwait(false);
            await PlanPrerequisites.TryAsync(deployment, made, null, stop).ConfigureAwait(false);
            return made;
        }
    }

    /// <param name="scenario">The advice of the rules.</param>
    /// <param name="request">The request of its command.</param>
    /// <param name="further">A loss that the plan cannot know of; null for none.</param>
    public async Task<ScenarioDraft> ApplyAsync(ScenarioDraft scenario, RecoveryRequest request, string? further = null)
    {
        var (made, refusal) = await plan(request).ConfigureAwait(false);
        if (made is not null)
        {
            var notes = request is PointInTimeRequest ? PointInTimeOutline.Notes(made) : RebuildPreview.Notes(made);
            return scenario with
            {
                Loses = Losses(made.Loses ?? LossOf(request) ?? scenario.Loses, further)!,
                Note = Sentences([.. notes, scenario.Note]),
            };
        }

        if (request is ClusterRestoreRequest rebuild && AdvisedRebuild.FindWay(rebuild, refusal!) is { } other)
        {
            scenario = scenario with { Decision = Sentences(scenario.Decision, other.Decision) };
            return await ApplyAsync(
                scenario with { Next = other.Request.Command() }, other.Request, Losses(further, other.Loses))
                .ConfigureAwait(false);
        }

        if (request is not PointInTimeRequest recovery || RefusedRecovery.FindWay(recovery, refusal!) is not { } way)
        {
            scenario = scenario with { Loses = Losses(LossOf(request) ?? scenario.Loses, further)! };
            return refusal!.IsLate ? Unchecked(scenario, refusal) : Refused(scenario, refusal);
        }

        var decision = Sentences(scenario.Decision, way.Decision);
        scenario = scenario with { Decision = decision, Next = way.Request.Command() };
        return await ApplyAsync(scenario, way.Request, Losses(further, way.Loses)).ConfigureAwait(false);
    }

    private ScenarioDraft Unchecked(ScenarioDraft scenario, DrException late) => scenario with
    {
        Cause = Causes.Join(scenario.Cause, DescribeStatus.BackupFailure(state)?.Finding),
        Note = Sentences(
            $"It is not known whether this command can run: {late.CameBack}. It checks that before it changes "
                + $"anything. To find out first, run {NextCommand.AskAgain}.",
            scenario.Note),
    };

    private ScenarioDraft Refused(ScenarioDraft scenario, DrException refusal)
    {
        var then = $"Get-DrScenario then advises the recovery, {scenario.Next}.";
        if (StoppedPgBackRest.Before(state, scenario) is { } stopped)
        {
            return stopped with { Note = then };
        }

        if (refusal is { Cause: WalVolumeFault fault, Node: { } server })
        {
            var repair = NextCommand.Sudo(state, server, fault.Repair);
            return scenario with
            {
                Title = $"PostgreSQL on {server} cannot use the volume of its WAL",
                Decision = $"{refusal.Finding}. {refusal.Remedy}",
                Loses = fault.MayHaveWal ? "nothing, if the volume is intact" : "what was not archived",
                Next = fault.MayHaveWal
                    ? repair.Then(NextCommand.Systemctl(state, server, "restart", NodeRole.Postgres))
                    : repair,
                Note = fault.MayHaveWal ? null : then,
            };
        }

        var step = state.Readings.Unmounted is [var (node, repository), ..]
            ? NextCommand.Mount(state, node, repository)
            : null;
        step = refusal.AdvisedCmdlets is [RepairCmdlets.ResumeCluster]
            ? new CmdletCall(RepairCmdlets.ResumeCluster)
            : step;
        var asRoot = refusal.Cause as RootCommandNeeded;
        step = asRoot is null ? step : NextCommand.Sudo(state, refusal.Node!, asRoot.Words);
        var remedy = step is null || asRoot is not null ? refusal.Remedy : null;
        var refused = $"{scenario.Next} would be refused now. {refusal.Finding}.";
        return scenario with
        {
            Decision = Sentences(scenario.Decision, refused, remedy),
            Next = step ?? NextCommand.Scenario,
            Note = step is null ? scenario.Note : then,
        };
    }

    // The rules name the loss of a recovery to the end of the archive. Without a plan, that must not stand for less.
    private static string? LossOf(RecoveryRequest request) => request switch
    {
        PointInTimeRequest { Target.Kind: RecoveryTargetKind.Immediate } or ClusterRestoreRequest { Immediate: true } =>
            "what was committed after the end of the backup set",
        PointInTimeRequest { StopAtWalGap: true } or ClusterRestoreRequest { StopAtWalGap: true, Time: null } =>
            "what was committed after the gap in the archive's WAL",
        ClusterRestoreRequest { Time: not null } => "what was committed after the target, or after an earlier WAL gap",
        _ => null,
    };

    private static string? Losses(params string?[] all) =>
        string.Join("; and ", all.OfType<string>()) is { Length: > 0 } text ? text : null;

    private static string? Sentences(params string?[] all) =>
        string.Join(' ', all.OfType<string>()) is { Length: > 0 } text ? text : null;
}
