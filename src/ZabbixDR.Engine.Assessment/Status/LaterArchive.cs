using System.Text.Json.Nodes;
using ZabbixDR.Engine.Patroni.Config;
using ZabbixDR.Engine.Runs.Leftovers;

namespace ZabbixDR.Engine.Status;

/// <summary>
/// The WAL archive has commits that no server has. A server that takes over without replaying them begins a timeline
/// without them, so the advice is a recovery from the archive.
/// </summary>
internal static class LaterArchive
{
    /// <summary>Replaces the advice to start or promote a server; null if that would leave nothing behind.</summary>
    public static ScenarioDraft? Recover(Situation now, string name, ScenarioDraft scenario)
    {
        var state = now.State;
        if (state.Leftovers.Servers.FirstOrDefault(one => one.Name == name) is not { } server
            || !IsOnlyInArchive(now, server) || WhyNotReplayed(state, server) is not { } why)
        {
            return null;
        }

        var faster = server.WasPrimary ? "" : $" To recover sooner, without those commits, run {scenario.Next}.";
        scenario = scenario with
        {
            Loses = "what was not archived",
            Decision = "A recovery from the archive takes as long as the restore of a backup.",
            Next = NextCommand.RecoverLatest(name, now.Fenced),
            Note = $"{why} Restore-PgPointInTime -Latest replays it.{faster}",
        };
        return state.Etcd.HasQuorum is true ? scenario : WithQuorumFirst(now, server, scenario);
    }

    // A recovery needs a quorum. As soon as there is one, a running Patroni may promote its server.
    private static ScenarioDraft WithQuorumFirst(Situation now, ServerData server, ScenarioDraft scenario) =>
        scenario with
        {
            Decision = $"Power on {string.Join(", ", now.Fenced)} again, or make sure that it stays off. "
                + "Then stop Patroni, repair etcd's quorum, and recover from the archive. That takes as long as the "
                + "restore of a backup.",
            Next = now.State.Leftovers.Servers.Prepend(server).FirstOrDefault(one => one.RunsPatroni) is { } running
                ? NextCommand.Systemctl(now.State, running.Name, "stop", NodeRole.Postgres)
                : NextCommand.RepairQuorum([.. now.Fenced, .. now.State.Etcd.UnknownMembers]),
        };

    // A recovery refuses a paused cluster. Where members are only stopped, etcd needs no repair.
    private static bool IsOnlyInArchive(Situation now, ServerData server) =>
        now.State is { Patroni: not { Paused: true }, Leftovers.Archive.Value: { } archived } state
        && (state.Etcd.HasQuorum is true || (state.Etcd.HasQuorum is false && now.LostSites.Count > 0
            && LostQuorum.WithData(state).Count > 0 && !LostQuorum.HasMajorityOfData(now)))
        && server.Wal is { } own && archived.Position > own.Position
        && !state.Leftovers.Servers.Any(one => one.Wal?.Covers(archived) is true)
        && archived.Timeline >= own.Timeline && archived.Timeline <= Math.Max(own.Timeline, state.Keys?.Timeline ?? 0);

    private static string? WhyNotReplayed(DeploymentState state, ServerData server)
    {
        // Patroni first runs the crash recovery of a former primary. That writes a checkpoint where the archive has
        // other records, so the server can no longer replay the archive (Ha.recover in patroni/ha.py).
        if (server.WasPrimary)
        {
            return $"Do not start Patroni on {server.Name}: it would not replay the archive.";
        }

        var shared = JsonNode.Parse(state.Keys?.Configuration ?? "{}")!.AsObject();
        var command = state.Server(server.Name).Facts.Value?.RestoreCommand
            ?? new RecoverySettings(shared, server.Settings).RestoreCommand?.Value;
        return string.IsNullOrWhiteSpace(command)
            ? $"{server.Name} has no known restore_command, so its promotion would not replay the archive."
            : null;
    }
}
