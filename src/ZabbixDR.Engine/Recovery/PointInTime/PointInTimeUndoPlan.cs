using ZabbixDR.Engine.Backups;
using ZabbixDR.Engine.Observation;
using ZabbixDR.Engine.Patroni;
using ZabbixDR.Engine.Recovery.PointInTime.Steps;
using ZabbixDR.Engine.Recovery.Steps.Files;
using ZabbixDR.Engine.Recovery.Steps.Hosts;
using ZabbixDR.Engine.Recovery.Steps.Patroni;
using ZabbixDR.Engine.Recovery.Steps.Postgres;
using ZabbixDR.Engine.Recovery.Steps.Zabbix;
using ZabbixDR.Engine.Runs.Blocks;
using ZabbixDR.Engine.Runs.Journals;
using ZabbixDR.Engine.Runs.Leftovers;
using ZabbixDR.Engine.Runs.Plans;

namespace ZabbixDR.Engine.Recovery.PointInTime;

/// <summary>
/// Plans the undo of a point-in-time recovery. The undo is possible until Patroni starts on the recovered data. Until
/// then the old data is complete, in place or beside the recovered data, and PostgreSQL can continue on it.
/// </summary>
internal static class PointInTimeUndoPlan
{
    private const string PgControl = "global/pg_control";
    private const string NothingToUndo = "Nothing to undo: this is the state before the run.";

    public static async Task<DrPlan> MakeAsync(
        DeploymentSession deployment,
        RunHistory undone,
        RunLeftovers found,
        string run,
        CancellationToken cancellation)
    {
        var keys = found.Writers.Any() ? null : await ReadKeysAsync(deployment, cancellation).ConfigureAwait(false);
        found = await ReadArchiveEnd.AddAsync(deployment, found, cancellation).ConfigureAwait(false);
        if (!undone.Plan.Steps.OfType<MoveDataAside>().Any())
        {
            return InPlaceUndoPlan.Draft(deployment, undone, found, run, keys).ToUndoPlan(deployment, run, undone.Plan);
        }

        var facts = await ReadFactsAsync(deployment, undone, found, keys, cancellation).ConfigureAwait(false);
        facts = facts with { Keys = keys };
        return Draft(deployment, facts, undone, found, run).ToUndoPlan(deployment, run, undone.Plan);
    }

    /// <summary>Refuses the undo if the old data cannot start, or lists its steps.</summary>
    internal static PlanDraft Draft(
        DeploymentSession deployment, UndoFacts facts, RunHistory undone, RunLeftovers found, string run)
    {
        var move = undone.Plan.Step<MoveDataAside>();
        var (target, old, history) = (deployment.Nodes.Get(move.Node!), facts.Old, undone.Describe());
        if (old == OldData.Gone)
        {
            throw NothingToGoBackTo(undone.Plan, move);
        }

        if (facts.Newer.Count > 0)
        {
            throw WayBackClosed(undone.Plan, target, facts.Timeline, facts.Newer);
        }

        var leader = UndoLeader.Choose(undone, found, facts.Keys) ?? throw InPlaceUndoPlan.OldDataOverwritten(undone);
        DrPlanStep[] steps =
        [
            .. VerifyMembersFenced.BeforeUndo(deployment, undone, found),
            .. RestoreOldData(undone, target, run),
            .. Start(deployment, undone, run, leader.Name),
        ];
        var place = old == OldData.Aside ? move.Aside : $"in place, {move.Member}";
        var progress = $"{history.Done} of {undone.Plan.Steps.Count} steps done";
        return PlanDraft.Undoing(undone.Plan, steps) with
        {
            Loses = facts.Unread is null
                ? leader.Loses
                : $"{leader.Loses ?? "the recovered copy"}. The old data does not start if the archive has a newer "
                    + $"timeline, and that could not be checked: {facts.Unread}",
            ToDo = ToDo(undone),
            Observed =
            [
                new("run", $"{history.Id}, {history.Status}, {progress}"),
                new($"{target.Name} old data", undone.IsDropped(move) ? $"left out; {leader.Name} has it" : place),
            ],
        };
    }

    /// <summary>The steps that leave the recovered server with its old data, and without the copy.</summary>
    internal static IEnumerable<DrPlanStep> RestoreOldData(RunHistory undone, INode target, string run) =>
        [.. DeleteCopy(undone, target), .. PutOldDataBack(undone, run, undone.Plan.Step<MoveDataAside>(), target)];

    // 1. Stop what the run has started beside the old data, and delete what it has restored.
    private static IEnumerable<DrPlanStep> DeleteCopy(RunHistory undone, INode target)
    {
        var (restore, server) = (undone.Plan.Step<RestoreBackupSet>(), undone.Plan.Step<RecoverToTarget>().Server);
        return undone.Last(restore) is null
            ? []
            :
            [
                StopLeftoverServer.Plan(
                    target, restore.Data, server.BinDirectory, restore.User, "The run started it for the recovery."),
                EndUnits.Plan(
                    target,
                    undone.Plan.Id,
                    $"Stop the units that the run started, and delete {restore.Data}",
                    "The restored data was never in use.",
                    restore.Id,
                    StandaloneServer.Step) with { Data = restore.Data },
            ];
    }

    // 2. Put the old data back, if the run has moved it. Likewise its WAL, once the recovered data has left the volume.
    private static IEnumerable<DrPlanStep> PutOldDataBack(
        RunHistory undone, string run, MoveDataAside move, INode target)
    {
        if (undone.Last(move) is null)
        {
            yield break;
        }

        var back = PutDataBack.Plan(target, move.Unit, move.Member, move.Aside, PgControl, move.Mark, run);
        yield return back;
        if (LinkOfTarget(undone) is { } link && undone.Last(undone.Plan.Step<UnlinkWal>()) is not null)
        {
            if (undone.Last(link) is not null)
            {
                yield return UnlinkWal.Plan(target, back.Kept, link.Target, move.User, run);
            }

            yield return LinkWal.Plan(target, link.Data, link.Target);
        }
    }

    /// <summary>The step that links pg_wal of the recovered server; null if that is no link.</summary>
    internal static LinkWal? LinkOfTarget(RunHistory undone) =>
        undone.Plan.Steps.OfType<LinkWal>().FirstOrDefault(step => step.Unit is null);

    /// <summary>The plan's fence of Patroni on each server.</summary>
    internal static IEnumerable<FenceUnit> Patronis(RunHistory undone) =>
        undone.Plan.Steps.OfType<FenceUnit>().Where(fence => IsPatroni(undone, fence));

    /// <summary>The fences that the run has set.</summary>
    internal static List<FenceUnit> Begun(RunHistory undone) =>
        [.. undone.Plan.Steps.OfType<FenceUnit>().Where(step => undone.Last(step) is not null)];

    /// <summary>
    /// Starts what the run has stopped: Patroni on the server that becomes the primary, then the other servers and
    /// Zabbix.
    /// </summary>
    internal static IEnumerable<DrPlanStep> Start(
        DeploymentSession deployment, RunHistory undone, string run, string primary)
    {
        var fences = Begun(undone);
        var primaryNode = deployment.Nodes.Get(primary);
        var servers = deployment.Nodes.With(NodeRole.Postgres).ExceptBy(undone.Dropped, node => node.Name)
            .OrderByDescending(node => node.Name == primary);
        var zabbix = fences.Where(fence => !IsPatroni(undone, fence)).ToList();
        var patronis = fences.Except(zabbix).OrderBy(fence => fence.Node != primary).ToList();
        var replicas = patronis.Where(fence => fence.Node != primary);
        if (WasDown(undone))
        {
            return fences.Select(LeaveStopped);
        }

        var isPrimaryLost = undone.Dropped.Contains(new InterruptedRecovery(undone).OldPrimary);
        var waits = patronis.Count > 0 || (isPrimaryLost && zabbix.Count > 0);

        // Beside the old primary, any standby may start. Without it, the first one to start could win the race.
        var first = patronis.Take(1).Where(fence => fence.Node == primary || !isPrimaryLost).ToList();
        IEnumerable<DrPlanStep?> steps =
        [
            .. first.Select(Unfence),
            waits ? WaitForWrites.For(deployment, primaryNode, "its old data", 0, NothingToUndo) : null,
            .. patronis.Except(first).Select(Unfence),
            zabbix.Count == 0 || isPrimaryLost
                ? null
                : CompareZabbixSchema.Plan(primaryNode) with { IsRollback = true },
            .. zabbix.Select(Unfence),
            zabbix.Count == 0 ? null : WaitForZabbix.Plan(),
            .. replicas.Select(fence => WaitForReplica.Plan(deployment.Nodes.Get(fence.Node!), primaryNode, 0)),
            patronis.Count == 0 ? null : CommitTestMessage.Plan(servers, deployment.Topology.Postgres!, run),
        ];
        return steps.OfType<DrPlanStep>();

        LiftFence LeaveStopped(FenceUnit fence) => LiftFence.Plan(deployment.Nodes.Get(fence.Node!), fence.Unit) with
        {
            Why = "PostgreSQL was down before the run.",
        };

        UnfenceUnit Unfence(FenceUnit fence) =>
            UnfenceUnit.Plan(deployment.Nodes.Get(fence.Node!), fence.Unit, "It has its data from before the run.");
    }

    internal static string[] ToDo(RunHistory undone) => WasDown(undone)
        ? ["PostgreSQL was down before the run, so it and Zabbix stay stopped. Get-DrScenario shows the next command."]
        : [];

    // A single server that was down may have damaged data. A wait for it would keep the lock and the fences.
    private static bool WasDown(RunHistory undone) =>
        new InterruptedRecovery(undone).OldPrimary is null && undone.Plan.IsForSingleServer();

    private static async Task<DcsKeys?> ReadKeysAsync(DeploymentSession deployment, CancellationToken cancellation) =>
        (await ReadDeployment.PartsAsync(deployment, StateParts.Etcd, deployment.Limits().Usual, cancellation)
            .ConfigureAwait(false)).Keys;

    private static async Task<UndoFacts> ReadFactsAsync(
        DeploymentSession deployment,
        RunHistory undone,
        RunLeftovers found,
        DcsKeys? keys,
        CancellationToken cancellation)
    {
        var move = undone.Plan.Step<MoveDataAside>();
        var target = deployment.Nodes.Get(move.Node!);
        var old = undone.IsDropped(move)
            ? OldData.InPlace
            : await FindOldDataAsync(target, move, cancellation).ConfigureAwait(false);

        // Patroni starts the old data as a standby, which looks for the newest timeline in the archive.
        var startsAsStandby = !undone.Plan.IsForSingleServer();
        if (old == OldData.Gone || !startsAsStandby || !Begun(undone).Exists(fence => IsPatroni(undone, fence)))
        {
            return new UndoFacts(old, 0, []);
        }

        var leader = UndoLeader.Choose(undone, found, keys)?.Name;
        var control = found.Servers.FirstOrDefault(server => server.Name == leader)?.Control.Value;

        // A dead repository must not block the undo, so the question names it.
        var limit = ReadRepositories.DefaultTimeLimit;
        var reading = () => ReadRepositories.RunAsync(deployment, null, limit, cancellation);
        var (read, failure) = await DrException.TryAsync(reading).ConfigureAwait(false);
        var late = (read?.Failures ?? [failure!]).FirstOrDefault(one => one.IsUnanswered)?.Finding;
        var stanza = deployment.Topology.PgBackRest!.Stanza;
        if (read is null || control is not { End: var (timeline, _) })
        {
            return new UndoFacts(old, 0, []) { Unread = late };
        }

        var newer = NewerTimeline.Above(read.Repositories, stanza, read.Cluster.SystemIdentifier, timeline);
        return new UndoFacts(old, timeline, newer) { Unread = late };
    }

    /// <summary>Whether a fence is Patroni's. A node may have a Zabbix server too.</summary>
    internal static bool IsPatroni(RunHistory undone, FenceUnit fence)
    {
        // The servers besides the recovered one, and the unit that is started there at last.
        var steps = undone.Plan.Steps;
        return steps.OfType<VerifyServersStopped>().Any(step => step.Units.GetValueOrDefault(fence.Node!) == fence.Unit)
            || steps.OfType<UnfenceUnit>().Any(
                step => step.PointOfNoReturn && step.Node == fence.Node && step.Unit == fence.Unit);
    }

    private static async Task<OldData> FindOldDataAsync(INode node, MoveDataAside move, CancellationToken cancellation)
    {
        var control = $"{move.Aside}/{PgControl}";
        if (await NodeFiles.StatAsync(node, control, cancellation).ConfigureAwait(false) is not null)
        {
            return OldData.Aside;
        }

        var mark = await NodeFiles.StatAsync(node, move.Mark, cancellation).ConfigureAwait(false);
        return mark is null ? OldData.InPlace : OldData.Gone;
    }

    /// <error>A newer timeline in the archive prevents the rollback.</error>
    private static DrException WayBackClosed(
        DrPlan undone, INode target, int timeline, IReadOnlyList<NewerTimeline> newer) => DrException.Of(
        DrErrorKind.Precondition,
        target.Name,
        $"Planning the undo of run {undone.Id}",
        $"the old data is on timeline {timeline}, and a copy of the database has archived "
            + $"a newer one ({string.Join(", ", newer)}). The old server would look for that timeline and not start",
        "Get-DrScenario shows the next step: a recovery uses a higher timeline. "
            + "If you must undo the run, first move those files out of the repository.");

    /// <error>The run cannot be rolled back: its old data is gone, or it passed the point of no return.</error>
    private static DrException NothingToGoBackTo(DrPlan undone, MoveDataAside move) => DrException.Of(
        DrErrorKind.Precondition,
        move.Node,
        $"Looking for the old data of run {undone.Id}",
        $"{move.Aside} holds no PostgreSQL data: there was none, or it has since been deleted",
        "A rollback is not possible. Get-DrScenario shows the next step.");
}
