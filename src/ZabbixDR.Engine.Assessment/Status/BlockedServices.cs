using ZabbixDR.Engine.Observation.Diagnosis;
using ZabbixDR.Engine.Runs;
using ZabbixDR.Engine.Runs.Journals;
using ZabbixDR.Engine.Runs.Leftovers;
using ZabbixDR.Engine.Runs.Plans;

namespace ZabbixDR.Engine.Status;

/// <summary>A run has ended, and units that it has blocked cannot start.</summary>
internal static class BlockedServices
{
    public static ScenarioDraft? Judge(Situation now)
    {
        var (state, blocks) = (now.State, now.State.Leftovers.Blocks);
        if (blocks.Count == 0)
        {
            return null;
        }

        var title = state.Primary is null
            ? "The database has no primary: a run has left services blocked"
            : $"A run has left services blocked; {state.Primary} is the primary";
        var scenario = now.Scenario(title, "the blocked services do not start by themselves", "nothing");
        if (state.Etcd.HasQuorum is false && MixedEtcd(now, scenario) is { } mixed)
        {
            return mixed;
        }

        var rules = RulesFor(now);
        var safe = blocks.Where(block => rules.FindObstacle(block) is null).ToList();
        if (safe.Count == 0)
        {
            return OfEtcd(now, rules, scenario);
        }

        var off = safe.Exists(rules.Leads) ? rules.UnreadServers : [];
        return safe.Exists(block => NodeDisks.FindFull(state, block.Node) is not null)
            ? FullDisk.OnAnyNode(now)
            : scenario with
            {
                Loses = rules.FindLoss(safe) ?? "nothing",
                Decision = off is [] ? null : StoppedServers.DecideOn(off),
                Next = NextCommand.Unblock(off),
                Note = state.Primary is not null && safe.Exists(block => block.Role == NodeRole.Postgres)
                    ? $"The server becomes a standby of {state.Primary}."
                    : null,
            };
    }

    /// <summary>Corrects the advice of rules that know nothing of blocks: a blocked unit does not start.</summary>
    public static ScenarioDraft WithoutBlockedStart(Situation now, ScenarioDraft scenario)
    {
        // The watch would never show that a block can be lifted now.
        if (scenario.Next == NextCommand.Watch && now.State.Leftovers.Blocks is [var first, ..])
        {
            return scenario with { Next = NextCommand.AskAgain, Note = $"{first}. {scenario.Note}".TrimEnd() };
        }

        var blocked = now.State.Leftovers.Blocks.FirstOrDefault(block =>
            scenario.Next is ProgramCall call && (call.Node, call.StartedUnit) == (block.Node, block.Unit));
        if (blocked is { Data.Kind: LeftDataKind.HalfRebuilt } && now.State.Primary is not null)
        {
            var rebuild = NextCommand.Rebuild(now.State, [now.State.Node(blocked.Node)]);
            return scenario with { Cause = $"{blocked}", Decision = null, Next = rebuild };
        }

        return blocked is null ? scenario : scenario with
        {
            Cause = $"{blocked}",
            Decision = $"Correct this first: {RulesFor(now).FindObstacle(blocked) ?? "its run holds the lock"}.",
            Next = NextCommand.Status,
        };
    }

    private static BlockRules RulesFor(Situation now) => new(now.State, now.Silent.Select(node => node.Name));

    // Members of two clusters refuse each other, so their start would never bring a quorum.
    private static ScenarioDraft? MixedEtcd(Situation now, ScenarioDraft scenario)
    {
        var (state, found) = (now.State, now.State.Leftovers);
        var (mixed, restore) = (
            from block in found.Blocks
            let owner = found.Find(block.Run)
            where owner is not null
            from run in found.Runs
            where run == owner || run.Plan.Id == owner.Plan.Undoes || RunSuccession.IsAfter(run, owner)
            let repeat = (run.Plan.Request as RecoveryRequest)?.RepeatIfEtcdIsMixed(run, state.Answers)
            where repeat is not null
            select (run, repeat)).FirstOrDefault();

        // A restore blocks every Patroni. If one is free, etcd has served since, and only a returning host is blocked.
        if (mixed is null || now.Servers.Any(server => found.BlockOn(server.Name, NodeRole.Postgres) is null))
        {
            return null;
        }

        var options = new RunOptions(mixed, found);
        var (off, undo) = (options.MissingForUndo, options.Rollback);
        var isUndone = mixed.UndoneBy is not null && undo is not null;
        return scenario with
        {
            Title = "etcd has no quorum: its restore was abandoned",
            Cause = $"run {mixed.Plan.Id} has left the members with the data of different clusters",
            Loses = state.Primary is null
                ? "not known: the command shows it in its confirmation prompt"
                : "nothing in PostgreSQL",
            Decision = off is [] ? null : $"Power on {string.Join(", ", off)} again, or replace it.",
            Next = off is not [] ? NextCommand.ListNodes : isUndone ? undo : restore,
            Note = undo is null ? null : $"If each member still has its old data, this puts it back: {undo}",
        };
    }

    // Null where the usual rules lead on: they rebuild a new host, and bring back a member that was left out.
    private static ScenarioDraft? OfEtcd(Situation now, BlockRules rules, ScenarioDraft scenario)
    {
        var (state, blocks) = (now.State, now.State.Leftovers.Blocks);
        var old = blocks.Where(block => block is { Role: NodeRole.Etcd, Data: not { Kind: LeftDataKind.HalfRebuilt } })
            .Select(block => block.Node).ToList();
        if (state.Etcd.HasQuorum is not false)
        {
            return null;
        }

        if (LostQuorum.WithData(state) is [] && old.Find(node => state.Has(node, NodeRole.Etcd)) is { } survivor)
        {
            var off = state.Readings.Etcd.Select(member => member.Name).Where(node => !state.Answers(node)).ToList();
            return scenario with
            {
                Title = "etcd has no quorum: its repair was abandoned",
                Loses = state.Primary is null ? $"not known: {survivor} may name an earlier leader" : now.LossOfRepair,
                Decision = off is [] ? null : $"Power on {string.Join(", ", off)} again, or keep it off.",
                Next = NextCommand.RepairQuorum(off).With("Survivor", survivor),
            };
        }

        // Without a server that may start, no failover can repair etcd. A rebuild founds it anew.
        var waitsForEtcd = blocks.Any(rules.IsFrozen) || old.Count > 0
            || (now.Servers.Count == 0 && blocks.All(block => block.Data is not { Kind: LeftDataKind.HalfRebuilt }));
        return waitsForEtcd ? LostQuorum.Judge(now) : null;
    }
}
