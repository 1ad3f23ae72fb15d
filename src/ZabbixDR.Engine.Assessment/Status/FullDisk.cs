using ZabbixDR.Engine.Checks;
using ZabbixDR.Engine.Nodes.Probes;
using ZabbixDR.Engine.Observation.Diagnosis;
using ZabbixDR.Engine.Runs.Waits;

namespace ZabbixDR.Engine.Status;

/// <summary>A file system of a service is full. No restart and no rebuild cures that.</summary>
internal static class FullDisk
{
    /// <summary>The primary cannot go on writing, or no server can start for lack of space.</summary>
    public static ScenarioDraft? StopsDatabase(Situation now)
    {
        var state = now.State;
        var isOnlyCause = state.Etcd.HasQuorum is true && now.Silent.Count == 0;
        IEnumerable<ServerReading> servers = state.Primary is { } primary ? [primary] : now.Servers;
        var full = servers.FirstOrDefault(one => NodeDisks.FindFull(state, one.Name) is { } disk
            && NodeDisks.HoldsData(state, one.Name, disk));
        return (full, state.Primary) switch
        {
            (null, _) => null,
            (_, not null) => Of(now, full.Name, $"The primary {full} cannot continue writing: its disk is full") with
            {
                Alone = "PostgreSQL stops when it needs the next WAL segment",
            },
            _ when isOnlyCause => Of(now, full.Name, $"The database has no primary: the disk of {full} is full") with
            {
                Alone = "Patroni starts PostgreSQL again when it has space, or promotes a standby",
                Loses = now.LossUnlessItStarts(full),
                Since = now.LastWrite,
                Note = now.Candidate is { } next && next.Next != full
                    ? $"If that takes long, run {NextCommand.Failover(next, [])}. It loses {next.Loss.InSentence}."
                    : null,
            },
            _ => null,
        };
    }

    public static ScenarioDraft? OnAnyNode(Situation now)
    {
        var state = now.State;
        if (state.Nodes.FirstOrDefault(one => NodeDisks.FindFull(state, one.Name) is not null) is not { } node)
        {
            return null;
        }

        var services = string.Join(", ", node.Node.Roles.Select(role => role switch
        {
            NodeRole.Postgres => node.Name == state.Primary?.Name ? "PostgreSQL primary" : "PostgreSQL standby",
            NodeRole.Etcd => "etcd",
            NodeRole.ZabbixServer => "Zabbix server",
            _ => "repository",
        }));
        return Of(now, node.Name, $"A disk of {node} ({services}) is full");
    }

    public static string? RemedyOf(DeploymentState state, string node) => Causes.RemedyOf(FaultKind.DiskFull, node)
        + (state.Node(node).KeptData is [] ? null : " Remove-PgKeptData deletes kept data that you no longer need.");

    public static ScenarioDraft Of(Situation now, string node, string title)
    {
        var state = now.State;
        var disk = NodeDisks.FindFull(state, node)!;
        var facts = state.Servers.FirstOrDefault(one => one.Name == node)?.Facts.Value;
        var remedy = RemedyOf(state, node);
        var unmounted = NodeDisks.FindUnmounted(state, node, disk);
        var isArchiving = unmounted is not null || (facts?.Archiver.IsFailing is true && NodeDisks.HoldsWal(disk));
        return now.Scenario(title, IfYouWait.NoRecovery, now.LossNow()) with
        {
            Cause = Causes.Join(
                [Causes.OfDisk(state, node), .. state.Node(node).Services.Select(one => Causes.Of(node, one))]),
            Decision = NodeDisks.FindRetainingSlot(facts, disk) switch
            {
                { } slot => LayoutAdvice.Of(state.Topology).DropSlot(slot),
                _ when isArchiving => $"Fix WAL archiving: PostgreSQL keeps all WAL until then. {remedy}",
                _ => remedy,
            },
            Next = unmounted is not null ? NextCommand.Mount(state, node, unmounted)
                : isArchiving ? NextCommand.Diagnose
                : ShowUsage(state, node, disk),
        };
    }

    private static AdvisedCommand ShowUsage(DeploymentState state, string node, DiskSpace disk)
    {
        // One level is rarely enough to find the culprit, and the threshold keeps the list on one screen.
        string[] unit = NodeDisks.LacksInodes(disk)
            ? ["--inodes", $"--threshold={disk.Inodes / 20}"]
            : ["-h", $"--threshold={disk.Size / 20}"];
        return state.Node(node).KeptData is []
            ? NextCommand.Sudo(state, node, ["du", "-x", "--max-depth=5", .. unit, disk.MountPoint])
            : new CmdletCall("Get-PgKeptData").On(node);
    }
}
