using ZabbixDR.Engine.Observation.Diagnosis;

namespace ZabbixDR.Engine.Status;

/// <summary>There are two primaries or two etcd clusters, or the archive has what a second primary wrote.</summary>
internal static class SplitBrain
{
    public static ScenarioDraft? Judge(Situation now)
    {
        var (state, rivals) = (now.State, now.State.Etcd.SecondCluster);
        if (state.Writers.Count < 2 && rivals.Count == 0)
        {
            return null;
        }

        var title = state.Writers.Count > 1
            ? $"{state.Writers.Count} servers accept writes: {string.Join(", ", state.Writers)}"
            : "There are two etcd clusters";
        var scenario = now.Scenario(title, "split brain: each side has or gets a primary, and their data diverges", "");
        var leader = state.Servers.FirstOrDefault(server => state.MemberName(server) == state.Keys?.Leader);
        if (state.Etcd.IsDisputed && state.Writers.Count < 2 && FindAbandonedMember(state) is { } stale)
        {
            return scenario with
            {
                Loses = "nothing: the data is in PostgreSQL",
                Next = NextCommand.Systemctl(state, stale, "stop", NodeRole.Etcd),
                Note = $"{stale} has the cluster from a repair that a later repair has superseded.",
            };
        }

        if (state.Etcd.IsDisputed || (rivals.Count == 0 && !state.Writers.Contains(leader)))
        {
            return scenario with
            {
                Loses = "what was written only on the side that you stop",
                Decision = "Choose the side that continues: etcd does not show which. "
                    + "Stop Patroni and Zabbix on the other one"
                    + (rivals.Count == 0 ? "." : ", and etcd too."),
                Next = NextCommand.Status,
            };
        }

        var why = rivals.Count == 0
            ? $"etcd names {leader} as the leader."
            : $"A repair has left {string.Join(", ", rivals)} out. They have formed the old cluster again.";
        return state.Servers.FirstOrDefault(server => IsWrong(state, server, leader)) is { } wrong
            ? scenario with
            {
                Loses = $"what was written on {wrong} only",
                Next = Stop(state, wrong),
                Note = $"{why} Stop Zabbix at site {wrong.Node.Site} too, and do not restart its hosts.",
            }
            : scenario with
            {
                Loses = "nothing more",
                Next = NextCommand.Systemctl(state, rivals[0].Name, "stop", NodeRole.Etcd),
                Note = $"{why} Do not start Patroni at their site until they are back in the new cluster.",
            };
    }

    /// <summary>
    /// Completes a scenario in which the old cluster serves, and the site of the repair is lost. If that site is off,
    /// it is no way back: its PostgreSQL would follow the newer timeline in the archive, and fail to start.
    /// </summary>
    public static ScenarioDraft WithoutRepairedSite(Situation now, OldEtcdCluster old, ScenarioDraft scenario)
    {
        var (primary, lost) = (now.State.Primary!, now.State.Node(old.Survivor).Site);
        return OfOldCluster(now, old, $"site {lost}", scenario) with
        {
            Loses = $"what was written only at the site that you give up: {primary} may lack what site {lost} has "
                + "committed since the repair",
            Decision = $"If site {lost} still runs behind a broken network link, stop Zabbix, Patroni and etcd on the "
                + "hosts that answer, repair the link, and run Get-DrScenario again. If it is off, keep it off, and "
                + "replace its hosts. Keep their disks for the commits that are only there.",
        };
    }

    /// <summary>Completes a scenario in which the old cluster serves, and the repair's survivor is lost.</summary>
    public static ScenarioDraft OfOldCluster(Situation now, OldEtcdCluster old, string lost, ScenarioDraft scenario)
    {
        var members = string.Join(", ", now.State.Etcd.Healthy);
        var repair = $"run {old.Run} has left {members} out of etcd, and they have formed the old cluster again";
        return scenario with
        {
            Evidence = [.. scenario.Evidence, repair],
            Alone = $"{lost} does not rejoin. If {old.Survivor} starts as it is, it is a second etcd cluster, and "
                + "Patroni can run a second primary (split brain)",
            Decision = $"Keep {lost} off, and replace it.",
            Note = $"{scenario.Note} If you have added {members} back to etcd by hand since that run, there is "
                + $"only one cluster: power on {lost}.",
        };
    }

    // The survivor of an abandoned repair comes back as a cluster of one, and with that run's lock.
    private static string? FindAbandonedMember(DeploymentState state) => state.Leftovers.Locks
        .Where(held => state.Leftovers.Find(held.Run) is { OvertakenBy: not null }).Select(held => held.Node)
        .FirstOrDefault(node => state.Etcd.All.Any(one => one.Name == node && one.Members.Value is [_]));

    // A Patroni that talks to the second cluster leads there, or can win its next race.
    private static bool IsWrong(DeploymentState state, ServerReading server, ServerReading? leader)
    {
        var rivals = state.Etcd.SecondCluster;
        var name = state.MemberName(server);
        var isTheirs = rivals.Any(rival => rival.Keys.Value?.Leader == name)
            || (rivals.Any(rival => rival.Endpoint.Site == server.Node.Site)
                && !state.Etcd.Healthy.Any(node => state.Node(node).Site == server.Node.Site));
        var isSecond = state.Writers.Count > 1 && state.Writers.Contains(leader) && state.Writers.Contains(server);
        var runs = state.Writers.Contains(server) || server.Patroni.Status is not null;
        return server != leader && runs && (isTheirs || isSecond);
    }

    // PostgreSQL outlives a Patroni that is paused or killed.
    private static ProgramCall Stop(DeploymentState state, ServerReading server)
    {
        if (state.Node(server.Name).Service(NodeRole.Postgres) is not { IsStopped: true, Paths: { } paths })
        {
            return NextCommand.Systemctl(state, server.Name, "stop", NodeRole.Postgres);
        }

        string[] stop = [$"{paths.PostgresBinDirectory}/pg_ctl", "stop", "-D", paths.PostgresDataDirectory!];
        return NextCommand.Sudo(state, server.Name, ["-u", state.Topology.Postgres!.User, .. stop]);
    }
}
