using ZabbixDR.Engine.Observation;
using ZabbixDR.Engine.Observation.Drift;
using ZabbixDR.Engine.Recovery.EtcdRestore.Steps;
using ZabbixDR.Engine.Recovery.Steps.Etcd;
using ZabbixDR.Engine.Recovery.Steps.Files;
using ZabbixDR.Engine.Recovery.Steps.Hosts;
using ZabbixDR.Engine.Recovery.Steps.Patroni;
using ZabbixDR.Engine.Recovery.Steps.Postgres;
using ZabbixDR.Engine.Recovery.Steps.Systemd;
using ZabbixDR.Engine.Runs.Journals;
using ZabbixDR.Engine.Runs.Leftovers;
using ZabbixDR.Engine.Runs.Plans;
using ZabbixDR.Engine.Runs.Waits;

namespace ZabbixDR.Engine.Recovery.EtcdRestore;

/// <summary>Plans the undo of an etcd restore. The state of the nodes decides, not the journal.</summary>
internal static class EtcdRestoreUndoPlan
{
    public static async Task<DrPlan> MakeAsync(
        DeploymentSession deployment,
        RunHistory undone,
        RunLeftovers found,
        string run,
        CancellationToken cancellation)
    {
        if (!InterruptedRestore.HasMajority(undone))
        {
            throw RunRefusals.RunNeedsNode(undone.Plan.Id, undone.Dropped, "Get-DrScenario shows the next step.");
        }

        var looking = undone.Plan.Steps.OfType<SwapMember>().Where(swap => !undone.IsDropped(swap))
            .Select(swap => MemberToPutBack.LookAsync(deployment.Nodes.Get(swap.Node!), undone, swap, cancellation));
        var members = await Task.WhenAll(looking).ConfigureAwait(false);

        // Before the servers are read: their errors would hide that no undo is possible.
        RequireOldData(undone.Plan, members);
        var state = await ReadDeployment.ForChangeAsync(deployment, PatroniUnit.PartsFor(deployment), cancellation)
            .ConfigureAwait(false);
        state = await RestoreLeader.MeasureAsync(deployment, state, cancellation).ConfigureAwait(false);
        var units = await PatroniUnit.ReadAsync(deployment, state, cancellation, undone.Dropped).ConfigureAwait(false);
        var patronis = await Task.WhenAll(units.Select(unit => PatroniUnitState.ReadAsync(unit, cancellation)))
            .ConfigureAwait(false);
        var draft = Draft(deployment, state, (members, patronis), undone, run);
        draft = draft with
        {
            Steps = [.. VerifyMembersFenced.BeforeUndo(deployment, undone, found), .. draft.Steps],
            Loses = InterruptedRestore.FindLoss(undone, found)?.Text ?? draft.Loses,
        };
        return draft.ToUndoPlan(deployment, run, undone.Plan);
    }

    /// <summary>Refuses the undo if old data is gone, or lists its steps.</summary>
    internal static PlanDraft Draft(
        DeploymentSession deployment,
        DeploymentState state,
        (MemberToPutBack[] Members, PatroniUnitState[] Patronis) facts,
        RunHistory undone,
        string run)
    {
        // The service is down until the undo has run, and the journal says what to put back.
        state.Drift.Require(NeededAgreements.None);
        var members = facts.Members;
        RequireOldData(undone.Plan, members);
        HeldPatroni[] patronis =
        [
            .. facts.Patronis.Select(one => new HeldPatroni(
                one.Unit.In(state), one.Report, one.IsFenced, undone.HasTouched<FreezePatroni>(one.Unit.Node.Name))),
        ];

        // Until the undo holds the lock, the last command of a dead run may still arrive. A swap that was started
        // counts as done.
        var isSwapped = Array.TrueForAll(members, member => member.Old != OldData.Gone)
            && Array.Exists(members, member => member.IsRestored || member.IsToPutBack);
        var isNeeded = isSwapped
            || Array.Exists(patronis, one => one.IsHeld)
            || Array.Exists(members, member => member.WasStopped);
        var servers = Array.ConvertAll(patronis, one => one.Patroni);
        var chosen = state.Writers.Count == 0 ? InterruptedRestore.ChosenLeader(undone) : null;
        var leader = isNeeded ? RestoreLeader.Choose(state, servers, chosen, undone.Dropped) : null;
        var first = leader?.In(servers);
        DrPlanStep[] steps =
        [
            .. isSwapped
                ? SwapBack(deployment, run, members, servers, first)
                : StartAgain(deployment, run, members, patronis, first),
            .. members.Select(member => DeleteLeftovers.Plan(member, undone.Plan.Id)),
        ];
        return PlanDraft.Undoing(undone.Plan, steps) with
        {
            Loses = leader?.Loses,
            Observed = [.. Observe(undone, members, patronis, first)],
        };
    }

    private static void RequireOldData(DrPlan undone, MemberToPutBack[] members)
    {
        if (members.Any(member => member.IsRestored) && members.Any(member => member.Old == OldData.Gone))
        {
            throw NothingToGoBackTo(undone, members);
        }
    }

    /// <summary>The procedure if the data was swapped. It is that of the restore, with the old data.</summary>
    private static IEnumerable<DrPlanStep> SwapBack(
        DeploymentSession deployment,
        string run,
        MemberToPutBack[] members,
        PatroniToReplace[] patronis,
        PatroniToReplace? first)
    {
        var nodes = members.Select(member => member.Node.Name).ToList();
        var primaryFirst = patronis.OrderByDescending(patroni => patroni == first).ToList();
        var primaryLast = patronis.OrderBy(patroni => patroni == first).ToList();
        var servers = primaryFirst.Select(patroni => patroni.Node);
        IEnumerable<DrPlanStep?> steps =
        [
            // 1. Freeze Patroni: the primary last. PostgreSQL continues.
            .. primaryLast.Select(patroni => FreezePatroni.Plan(patroni, first, run)),
            first is null ? null : VerifyPrimaryUnchanged.Plan("primary-frozen", first, primaryLast),

            // 2. Stop etcd on all members, put the old data back, and start etcd.
            .. members.Select(member => StopUnit.Plan(member.Node, member.Unit, EtcdRestorePlan.StopTogether)),
            .. members.Where(member => member.IsToPutBack).SelectMany(member => PutBack(member, run)),
            .. members.Select(member => StartUnit.Plan(member.Node, member.Unit, EtcdRestorePlan.StartTogether)),
            WaitForEtcd.Plan(nodes),

            // 3. Replace the frozen Patroni processes: the primary first. It becomes the leader again.
            first is null ? null : VerifyPrimaryUnchanged.Plan("primary-unmoved", first, primaryLast),
            first is null ? null : DeleteLeader(deployment, nodes[0], first),
            .. primaryFirst.Select(patroni => ReplacePatroni.Plan(patroni, leads: patroni == first, nodes[0])),
            first is null ? null : CommitTestMessage.Plan(servers, deployment.Topology.Postgres!, run),
        ];
        return steps.OfType<DrPlanStep>();
    }

    /// <summary>
    /// The procedure if no data was moved: start what the run stopped, and replace the Patroni processes that it froze.
    /// Their leader key has expired meanwhile. If the old process continued, it would notice that, and demote
    /// PostgreSQL.
    /// </summary>
    private static IEnumerable<DrPlanStep> StartAgain(
        DeploymentSession deployment,
        string run,
        MemberToPutBack[] members,
        HeldPatroni[] patronis,
        PatroniToReplace? first)
    {
        var stopped = members.Where(member => member.WasStopped && member.Old == OldData.InPlace).ToList();
        var running = members.Where(member => member.IsUp || stopped.Contains(member)).ToList();
        var frozen = patronis.Where(one => one.IsHeld).Select(one => one.Patroni).OrderByDescending(IsFirst).ToList();
        var start = stopped.Select(member => StartUnit.Plan(member.Node, member.Unit, "The run stopped it."));
        if (stopped.Count + frozen.Count == 0)
        {
            return [];
        }

        // Without a quorum of etcd, a new Patroni process could not log in.
        if (running.Count <= members.Length / 2)
        {
            return [.. start, .. frozen.Select(UnfreezePatroni.Plan)];
        }

        // A Patroni that is not frozen may be the leader, or become it. Then no other can be required to lead.
        var isNoneFree = Array.TrueForAll(patronis, one => one.IsBound);
        var servers = patronis.Select(one => one.Patroni).OrderByDescending(IsFirst).Select(patroni => patroni.Node);
        IEnumerable<DrPlanStep?> steps =
        [
            .. start,
            WaitForEtcd.Plan(running.Select(member => member.Node.Name)),
            .. frozen.Select(patroni => ReplacePatroni.Plan(patroni, leads: isNoneFree && IsFirst(patroni))),
            first is null ? null : CommitTestMessage.Plan(servers, deployment.Topology.Postgres!, run),
        ];
        return steps.OfType<DrPlanStep>();

        bool IsFirst(PatroniToReplace patroni) => patroni.Node == first?.Node;
    }

    private static DeleteLeaderKey DeleteLeader(DeploymentSession deployment, string member, PatroniToReplace first) =>
        DeleteLeaderKey.Plan(member, EtcdRestorePlan.LeaderKey(deployment), first.Node.Name);

    private static IEnumerable<PutDataBack> PutBack(MemberToPutBack member, string run)
    {
        var (data, inside) = ($"{member.Data}/member", MemberToPutBack.TypicalFolder(member.Swap));
        if (member.Swap.Wal is { } wal)
        {
            var step = PutDataBack.Plan(
                member.Node, member.Unit, wal.Path, wal.Aside, ".", member.Swap.Mark, $"{run}-wal");
            yield return step with { Id = $"put-wal-back-{member.Node.Name}" };
        }

        yield return PutDataBack.Plan(member.Node, member.Unit, data, member.AsidePath, inside, member.Swap.Mark, run);
    }

    private static IEnumerable<DrObservation> Observe(
        RunHistory undone, MemberToPutBack[] members, HeldPatroni[] patronis, PatroniToReplace? first)
    {
        var run = undone.Describe();
        yield return new("run", $"{run.Id}, {run.Status}, {run.Done} of {run.Steps.Count} steps done");
        foreach (var member in members)
        {
            yield return new($"{member.Node.Name} etcd", member.Found);
        }

        foreach (var (patroni, unit, isFenced, _) in patronis)
        {
            var state = (unit.IsFrozen ? "frozen" : unit.ActiveState) + (isFenced ? ", fenced" : "");
            yield return new($"{patroni.Node.Name} PostgreSQL", $"{patroni.Found}; Patroni is {state}");
        }

        if (first is not null)
        {
            yield return new("first", first.Node.Name);
        }
    }

    /// <error>The run cannot be rolled back: its old data is gone, or it passed the point of no return.</error>
    private static DrException NothingToGoBackTo(DrPlan undone, MemberToPutBack[] members)
    {
        var lost = Array.FindAll(members, member => member.Old == OldData.Gone);
        var found = lost.Select(member => $"on {member.Node.Name} {member.Where}, or that is the restored data");
        return DrException.Of(
            DrErrorKind.Precondition,
            lost[0].Node.Name,
            $"Looking for the old data of run {undone.Id}",
            string.Join("; ", found),
            "The run cannot be rolled back. If the run stopped early, Get-DrScenario shows the next step. "
                + "Otherwise restore another snapshot with Restore-EtcdSnapshot.");
    }

    /// <summary>A Patroni that the restore may have frozen or fenced.</summary>
    private sealed record HeldPatroni(PatroniToReplace Patroni, UnitReport Unit, bool IsFenced, bool WasFrozen)
    {
        /// <summary>Whether this Patroni cannot change the leader.</summary>
        public bool IsBound => Unit.IsFrozen || (IsFenced && Unit.IsDown);

        /// <summary>
        /// Whether the restore holds this Patroni: frozen, or fenced after a reboot of its node. It also counts if the
        /// run has tried to freeze it, since the run's last command may still arrive.
        /// </summary>
        public bool IsHeld => Unit.IsFrozen || IsFenced || WasFrozen;
    }
}
