namespace ZabbixDR.Engine.Status;

/// <summary>There is no primary, and the Patroni that is started first decides whose data the cluster keeps.</summary>
internal static class StoppedServers
{
    public static ScenarioDraft? Judge(Situation now)
    {
        var state = now.State;
        if (state.Writers.Count > 0 || NewestData.Of(state) is not { } newest
            || (state.Etcd.HasQuorum is not true && now.LostSites.Count == 0)
            || !state.Has(newest.Server.Name, NodeRole.Postgres))
        {
            return null;
        }

        if (newest.Server.RunsPatroni)
        {
            return WaitForNewest(now, newest);
        }

        return IsSettled(now, newest) ? null : StartNewest(now, newest);
    }

    /// <summary>The servers' WAL was not read in time. Their roles alone do not show which has every commit.</summary>
    public static ScenarioDraft? Late(Situation now) =>
        now.State is { Writers: [], Leftovers: { Servers: [], Failures: [{ IsLate: true } late, ..] } }
        && now.Servers.Count > 0
            ? now.Scenario(
                "The database has no primary, and its servers were not read in time", IfYouWait.Unknown, "") with
            {
                Loses = "not known",
                Cause = late.Finding,
                Decision = "Do not start Patroni anywhere until you know which server has the newest data.",
                Next = NextCommand.AskAgain,
            }
            : null;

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
        $"Power on {string.Join(", ", silent)} again: it may have newer data. Or make sure that it stays off.";

    public static string ChooseData(string doubt, string chosen) =>
        $"Choose the server whose data the cluster keeps: {doubt}. Copy the data directories of the others first. "
        + $"The command chooses {chosen}.";

    private static ScenarioDraft StartNewest(Situation now, NewestData newest)
    {
        var (state, server) = (now.State, newest.Server);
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
        var scenario = now.Scenario("The database has no primary", IfYouWait.NoRecovery, loses);
        scenario = LostService.Of(now, server.Name, NodeRole.Postgres, scenario with
        {
            Scenario = usual?.Scenario,
            Since = now.LastWrite,
            Evidence = [.. scenario.Evidence, .. state.Leftovers.Servers.Select(NewestData.Describe)],
            Note = "Start no other Patroni until this one answers. If it cannot start, start Patroni on "
                + "another server.",
        });
        var choice = newest.Doubt is { } doubt ? ChooseData(doubt, server.Name) : null;
        var isBlocked = state.Leftovers.BlockOn(server.Name, NodeRole.Postgres) is not null;
        scenario = isBlocked
            ? scenario with { Next = NextCommand.Unblock(silent).With("Node", server.Name).With("Force") }
            : LaterArchive.Recover(now, server.Name, scenario) ?? scenario;
        string?[] decisions = [unseen is null ? null : DecideOn(silent), choice, scenario.Decision];
        return scenario with
        {
            Decision = string.Join(' ', decisions.OfType<string>()) is { Length: > 0 } all ? all : null,
        };
    }

    // Patroni needs some seconds before it answers. A server with older data that is started or promoted meanwhile
    // would lead, and Patroni would then rewind the newest one.
    private static ScenarioDraft? WaitForNewest(Situation now, NewestData newest)
    {
        var (state, server) = (now.State, newest.Server);
        var isOlder = now.Candidate is { Obstacle: not null } next && next.LacksCommitsOf(server, state);
        if (!isOlder || state.Patroni is { Paused: true } || !LostService.IsNew(state, server.Name, NodeRole.Postgres))
        {
            return null;
        }

        var loses = newest.Loses ?? $"nothing that {server.Name} has, if it starts";
        var scenario = LostService.Joining(server.Name, now.Scenario("The database has no primary", "", loses));
        return scenario with
        {
            Since = now.LastWrite,
            Evidence = [.. scenario.Evidence, .. state.Leftovers.Servers.Select(NewestData.Describe)],
            Note = $"Do not start or promote another server meanwhile: {server.Name} has newer data.",
        };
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
