using ZabbixDR.Engine.Observation;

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
        var isKnown = newest.Doubt is null
            && (silent is [] || (now.Candidate is { Loss.IsPossible: false } known && known.Next.Name == server.Name));
        var loses = isKnown
            ? $"nothing: {server.Name} has the newest data"
            : $"not known: {newest.Doubt ?? $"{string.Join(", ", silent)} may have newer data"}";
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
            ? DecideOn(silent)
            : "Choose the server whose data the cluster keeps, and copy the data directories of the others first. "
                + $"The command chooses {server.Name}.";
        return scenario with
        {
            Decision = isKnown ? scenario.Decision : $"{choice} {scenario.Decision}".TrimEnd(),
            Next = state.Leftovers.BlockOn(server.Name, NodeRole.Postgres) is null
                ? scenario.Next
                : NextCommand.Unblock(silent).With("Node", server.Name).With("Force"),
        };
    }

    public static string DecideOn(IEnumerable<string> silent) =>
        $"Switch {string.Join(", ", silent)} on again: it may have newer data. Or make sure that it stays off.";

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

        return hasAll && (newest.Server.Control.Unknown is not null || (own == newest.Server && newest.Doubt is null));
    }
}
