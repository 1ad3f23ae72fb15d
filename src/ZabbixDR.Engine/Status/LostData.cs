namespace ZabbixDR.Engine.Status;

/// <summary>No PostgreSQL server with data answers. Only backups, or hosts that are off, have the database.</summary>
internal static class LostData
{
    public static DrScenario? Judge(Situation now)
    {
        var state = now.State;
        if (state.Servers.Count == 0 || now.Servers.Count > 0 || state.Primary is not null)
        {
            return null;
        }

        var silent = state.Servers.Where(server => !state.Answers(server.Name)).ToList();
        var scenario = now.Scenario("No PostgreSQL server is left", "nothing", "what was not archived") with
        {
            Scenario = FailureScenario.FullRebuild,
            Since = now.LastLifeOfSilent,
            Decision = now.Silent.Count == 0
                ? null
                : $"Switch on what still has its disks, and replace the rest: {string.Join(", ", now.Silent)}.",
            Note = silent.Count == 0 ? null : $"Nothing is lost if {string.Join(" and ", silent)} can be started.",
        };
        if (state.Etcd.HasQuorum is not true || state.Keys?.SystemIdentifier is null)
        {
            return scenario with { Next = "Restore-DrCluster" };
        }

        // etcd still has Patroni's keys, so only the database is recovered.
        var unconfigured = state.Servers
            .Where(server => state.Node(server.Name).Service(NodeRole.Postgres)?.IsConfigured is not true)
            .Select(server => server.Name).ToList();
        return scenario with
        {
            Next = unconfigured.Count > 0
                ? $"Restore-DrConfiguration -Node {NextCommand.Names(unconfigured)}"
                : NextCommand.RecoverLatest(state.Servers[0].Name, []),
        };
    }
}
