using ZabbixDR.Engine.Observation;
using ZabbixDR.Engine.Runs.Leftovers;

namespace ZabbixDR.Engine.Status;

/// <summary>There is no primary, and the Patroni that is started first decides whose data the cluster keeps.</summary>
internal static class StoppedServers
{
    public static ScenarioDraft? Judge(Situation now)
    {
        var state = now.State;
        if (state.Writers.Count > 0 || NewestData.Of(state) is not { Server: { RunsPatroni: false } server } newest
            || (state.Etcd.HasQuorum is not true && now.LostSites.Count == 0) || IsSettled(now, newest)
            || !state.Has(server.Name, NodeRole.Postgres))
        {
            return null;
        }

        var silent = now.SilentServers.Select(node => node.Name).ToList();
        var isVouchedFor = now.Candidate is { Loss.IsPossible: false } known && known.Next.Name == server.Name;
        var unseen = silent is [] || isVouchedFor ? null : $"{string.Join(", ", silent)} may have newer data";
        var loses = (newest.Loses, unseen) switch
        {
            (null, null) => $"nothing: {server.Name} has the newest data",
            (null, _) => $"not known: {unseen}",
            (var found, null) => found,
            (var found, _) => $"{found}; {unseen}",
        };
        var usual = now.Candidate is null ? null : LostSite.Judge(now) ?? LostPrimary.Judge(now);
        var scenario = now.Scenario("The database has no primary", "nothing", loses);
        scenario = LostService.Of(now, server.Name, NodeRole.Postgres, scenario with
        {
            Scenario = usual?.Scenario,
            Since = now.LastWrite,
            Evidence = [.. scenario.Evidence, .. state.Leftovers.Servers.Select(NewestData.Describe)],
            Note = "Start no other Patroni before this one answers. If it cannot start, start that of another server.",
        });
        var choice = newest.Doubt is null
            ? null
            : $"Choose the server whose data the cluster keeps: {newest.Doubt}. Copy the data directories of the "
                + $"others first. The command chooses {server.Name}.";
        var isBlocked = state.Leftovers.BlockOn(server.Name, NodeRole.Postgres) is not null;
        var needsArchive = !isBlocked && IsOldImageOfPrimary(state, server);
        string?[] decisions =
            [unseen is null ? null : DecideOn(silent), choice, needsArchive ? null : scenario.Decision];
        scenario = scenario with
        {
            Decision = string.Join(' ', decisions.OfType<string>()) is { Length: > 0 } all ? all : null,
        };
        if (isBlocked)
        {
            return scenario with { Next = NextCommand.Unblock(silent).With("Node", server.Name).With("Force") };
        }

        return needsArchive ? RecoverFromArchive(now, server, scenario) : scenario;
    }

    /// <summary>Adds the measured WAL to a scenario that goes by Patroni's rules, with its differences.</summary>
    public static ScenarioDraft WithMeasuredWal(Situation now, FailoverCandidate candidate, ScenarioDraft scenario)
    {
        var difference = candidate.Loss.Difference;
        var servers = now.State.Leftovers.Servers
            .Where(one => one.Control.Value is not null && (one.Status is null || difference is not null));
        var decision = $"{candidate.Next} may lack commits: {difference}. If a server has them, start that one first.";
        return scenario with
        {
            Evidence = [.. scenario.Evidence, .. servers.Select(NewestData.Describe)],
            Decision = difference is null ? scenario.Decision : $"{decision} {scenario.Decision}".TrimEnd(),
        };
    }

    public static string DecideOn(IEnumerable<string> silent) =>
        $"Switch {string.Join(", ", silent)} on again: it may have newer data. Or make sure that it stays off.";

    // Patroni first runs the crash recovery of a former primary. That writes a checkpoint where the archive has other
    // records, so the server can no longer replay the archive (Ha.recover in patroni/ha.py).
    private static bool IsOldImageOfPrimary(DeploymentState state, ServerData server) =>
        state.Etcd.HasQuorum is true && server is { WasPrimary: true, Wal: { } own }
        && state.Leftovers.Archive.Value is { } archived && archived.Position > own.Position && !own.Covers(archived)
        && archived.Timeline >= own.Timeline && archived.Timeline <= Math.Max(own.Timeline, state.Keys?.Timeline ?? 0);

    private static ScenarioDraft RecoverFromArchive(Situation now, ServerData server, ScenarioDraft scenario)
    {
        scenario = scenario with
        {
            Loses = "what was not archived; the old data is kept",
            Next = NextCommand.RecoverLatest(server.Name, now.Fenced),
            Note = $"Do not start Patroni on {server.Name}: it would not replay the archive. The command does.",
        };
        return StoppedPgBackRest.Before(now.State, scenario) ?? scenario;
    }

    // The usual rules go by etcd. They hold where the files agree with it, and where a Patroni is in the race already.
    private static bool IsSettled(Situation now, NewestData newest)
    {
        if (now.Candidate is not { } next)
        {
            return false;
        }

        var own = now.State.Leftovers.Servers.FirstOrDefault(server => server.Name == next.Next.Name);
        var hasAll = next.Loss.IsPossible is false;
        if (own is { RunsPatroni: true })
        {
            return hasAll || next.Obstacle is null || newest.Server.Patroni is { ActiveState: "failed" };
        }

        return hasAll && own == newest.Server && newest.Findings.Count == 0;
    }
}
