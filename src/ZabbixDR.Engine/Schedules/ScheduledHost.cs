using ZabbixDR.Engine.Schedules.Windows;

namespace ZabbixDR.Engine.Schedules;

/// <summary>A host with scheduled jobs that share a program.</summary>
/// <param name="Node">The host.</param>
/// <param name="Jobs">The jobs that it can have, with the times of the topology.</param>
/// <param name="IsManagement">Whether the jobs need the module. Otherwise they need only pgBackRest.</param>
internal sealed record ScheduledHost(INode Node, IReadOnlyList<JobTime> Jobs, bool IsManagement)
{
    private static readonly DrScheduledJob[] s_ofPgBackRest =
        [DrScheduledJob.FullBackup, DrScheduledJob.DiffBackup, DrScheduledJob.Verify];

    /// <summary>A node with pgBackRest's jobs, this machine with those of the module, or both.</summary>
    public static IEnumerable<ScheduledHost> On(DeploymentSession deployment, INode node)
    {
        var topology = deployment.Topology;
        var times = topology.Schedule.Where(time => NotApplicable(topology, time.Job) is null)
            .ToLookup(time => s_ofPgBackRest.Contains(time.Job));
        if (RepositoryHost.ReachedBy(topology, node.Definition).Count > 0 && times[true].Any())
        {
            yield return new ScheduledHost(node, [.. times[true]], IsManagement: false);
        }

        if (node == deployment.Nodes.Here)
        {
            yield return new ScheduledHost(node, [.. times[false]], IsManagement: true);
        }
    }

    /// <summary>The command that starts an installed job now, and the file with the output of its last run.</summary>
    public static (string Start, string Log) ByHand(DrSchedule job) => (
        $"Start-DrSchedule {job.Node} -Job {job.Job}",
        TaskService.Here is null || s_ofPgBackRest.Contains(job.Job)
            ? JobRun.LogOf(job.Unit)
            : TaskTimers.LogOf(job.Unit));

    /// <summary>Why the deployment cannot have a job; null if it can.</summary>
    public static string? NotApplicable(DrTopology topology, DrScheduledJob job) => job switch
    {
        DrScheduledJob.Readiness => null,
        DrScheduledJob.EtcdSnapshot when topology.Etcd?.SnapshotDirectory is null =>
            Missing("etcd.snapshots.directory"),
        DrScheduledJob.Configuration when topology.Configuration is null => Missing("configuration"),
        DrScheduledJob.EtcdSnapshot or DrScheduledJob.Configuration => null,
        _ when topology.PgBackRest is null => Missing("pgbackrest"),
        _ => topology.Postgres is null ? Missing("postgres") : null,
    };

    private static string Missing(string section) => $"the topology file has no {section}";
}
