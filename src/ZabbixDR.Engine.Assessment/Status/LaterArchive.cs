using System.Text.Json.Nodes;
using ZabbixDR.Engine.Observation;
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
            || !IsOnlyInArchive(state, server) || WhyNotReplayed(state, server) is not { } why)
        {
            return null;
        }

        var faster = server.WasPrimary ? "" : $" To recover sooner, without those commits, run {scenario.Next}.";
        scenario = scenario with
        {
            Loses = "what was not archived; the old data is kept",
            Decision = "A recovery from the archive takes as long as the restore of a backup.",
            Next = NextCommand.RecoverLatest(name, now.Fenced),
            Note = $"{why} Restore-PgPointInTime -Latest replays it.{faster}",
        };
        return StoppedPgBackRest.Before(state, scenario) ?? scenario;
    }

    // A recovery needs a quorum, and refuses a paused cluster.
    private static bool IsOnlyInArchive(DeploymentState state, ServerData server) =>
        state is { Etcd.HasQuorum: true, Patroni: not { Paused: true }, Leftovers.Archive.Value: { } archived }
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
