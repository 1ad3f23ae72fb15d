using ZabbixDR.Engine.Recovery.Everything;
using ZabbixDR.Engine.Runs;
using ZabbixDR.Engine.Runs.Leftovers;

namespace ZabbixDR.Engine.Status;

/// <summary>No PostgreSQL server with data answers. Only backups, or hosts that are off, have the database.</summary>
internal static class LostData
{
    /// <summary>What a restore of a set past the retention loses.</summary>
    public static string LossAfter(PgBackRestBackup kept) =>
        $"what was committed after {kept.StoppedAt:u}, when {kept.Label} ended: the later WAL has expired";

    public static ScenarioDraft? Judge(Situation now)
    {
        var state = now.State;
        if (state.Servers.Count == 0 || now.Servers.Count > 0 || state.Primary is not null)
        {
            return null;
        }

        var silent = state.Servers.Where(server => !state.Answers(server.Name)).ToList();
        var loss = state.Backups.Value?.LastResortOf(null) is { } kept ? LossAfter(kept) : "what was not archived";
        var scenario = now.Scenario("No PostgreSQL server is left", IfYouWait.NoRecovery, loss) with
        {
            Scenario = FailureScenario.FullRebuild,
            Since = now.LastLifeOfSilent,
            Decision = now.Silent.Count == 0
                ? null
                : $"Power on the hosts with intact disks, and replace the rest: {string.Join(", ", now.Silent)}.",
            Note = silent.Count == 0 ? null : $"Nothing is lost if {string.Join(" and ", silent)} can be started.",
        };
        var (configured, fenced) = (state.Servers.Except(silent).Where(IsConfigured).ToList(), now.Fenced.ToList());
        var outdated = state.Leftovers.Blocks.Select(block => block.Data).FirstOrDefault(
            data => data is { Kind: LeftDataKind.Outdated or LeftDataKind.HalfRestored })?.Run.Plan;
        if (state.Etcd.HasQuorum is not true || state.Keys?.SystemIdentifier is null)
        {
            var smaller = "To continue without a host, remove it from the topology file, and connect again.";
            var note = state.Leftovers.Blocks is [] || fenced is [] ? scenario.Note : smaller;

            // Without its parameters, a rebuild would pass its target, or meet the same damage again.
            var run = state.Leftovers.Blocks.Select(block => block.Data?.Run)
                .Where(one => one?.Plan.Request is ClusterRestoreRequest).MaxBy(one => one!.Plan.Id);
            var instead = run is null ? null : NewAttempt.In(new RunOptions(run, state.Leftovers).LastFailure);
            var same = run?.Plan.Request is ClusterRestoreRequest request ? request with { Node = null } : null;
            var next = instead?.Command ?? same?.Command() ?? new CmdletCall("Restore-DrCluster");
            return scenario with { Next = next, Loses = instead?.Loses ?? scenario.Loses, Note = note };
        }

        // etcd still has Patroni's keys, so only the database is recovered.
        var isAnyOn = silent.Count < state.Servers.Count;
        var off = $"Power on the hosts with intact disks, and keep the rest off: {string.Join(", ", now.Silent)}.";
        scenario = isAnyOn && fenced.Count > 0 ? scenario with { Decision = off } : scenario;
        var unconfigured = state.Servers.Except(configured).Except(isAnyOn ? silent : []).ToList();
        if (unconfigured.Count > 0)
        {
            return scenario with { Next = NextCommand.RestoreConfiguration(unconfigured.Select(one => one.Name)) };
        }

        return scenario with
        {
            Title = outdated is null ? scenario.Title : "No PostgreSQL server has data that is fit for a primary",
            Next = NextCommand.RecoverLatest(configured[0].Name, fenced),
            Note = outdated is null
                ? scenario.Note
                : $"Run {outdated.Id} was to \"{outdated.Title}\". If its new timeline was not archived, -Latest "
                    + "brings back the data from before that run. To be sure, specify that target instead.",
        };

        bool IsConfigured(ServerReading server) =>
            state.Node(server.Name).Service(NodeRole.Postgres)?.IsConfigured is true;
    }
}
