using ZabbixDR.Engine.Nodes.Probes;
using ZabbixDR.Engine.Observation.Diagnosis;

namespace ZabbixDR.Engine.Checks.Readiness.Nodes;

/// <summary>The file systems that the services of a node fill have free space and free inodes.</summary>
internal sealed class NodeDiskSpace : NodeCheck<IReadOnlyList<DiskSpace>>
{
    private const string Remedy = "Free some space, or enlarge the file system. "
        + "When a file system is full, services stop and backups fail.";

    private const string OfWal = "Never delete files in pg_wal. If it grows, cluster.slots or archiver.status shows "
        + "the cause.";

    public override string Id => "node.room";

    public override string Title => "The file systems of the node have free space";

    public override string Tries => "Measures the free space and inodes on each node: of the data directories, "
        + "pg_wal, the repositories, the logs, /run, /tmp and /.";

    public override DrCheck Evaluate(DrTopologyNode node, IReadOnlyList<DiskSpace> facts, CheckThresholds limits)
    {
        var least = limits.FreePercent;
        var disks = facts.DistinctBy(disk => disk.MountPoint).ToList();
        var (expected, actual) = ($"at least {least} % free", string.Join(", ", disks.Select(Describe)));
        if (disks.FindAll(disk => disk.FreePercent < least || disk.FreeInodePercent < least) is [_, ..] full)
        {
            var finding = $"free disk space is low: {string.Join(", ", full.Select(Describe))}";
            return Verdict.Fail(
                node.Name, expected, actual, finding, full.Exists(NodeDisks.HoldsWal) ? $"{Remedy} {OfWal}" : Remedy);
        }

        if (disks.Find(disk => disk.Size is null) is not { } unknown)
        {
            return Verdict.Pass(node.Name, expected, actual);
        }

        var why = $"the login user cannot read {unknown.MountPoint}, or it does not answer";
        var result = Verdict.Unknown(node.Name, why, "Run df -h as root on the node.");
        return result with { Expected = expected, Actual = actual };

        string Describe(DiskSpace disk) => disk switch
        {
            { Free: null } => $"{disk.MountPoint} unknown",
            _ when disk.FreeInodePercent < least => $"{disk.MountPoint} {disk.FreeInodePercent} % of its inodes",
            _ => $"{disk.MountPoint} {disk.FreePercent} % ({ByteSize.ToText(disk.Free.Value)})",
        };
    }

    protected override async Task<IReadOnlyList<DiskSpace>> ReadAsync(
        CheckContext context, INode node, CancellationToken cancellation)
    {
        var topology = context.Deployment.Topology;
        using var deadline = new Deadline(context.StateTimeLimit, cancellation);
        var zabbix = node.Definition.Roles.Contains(NodeRole.ZabbixServer)
            ? await ZabbixReading.ReadAsync(topology, node, deadline).ConfigureAwait(false)
            : null;
        var repositories = RepositoryHost.ReachedBy(topology, node.Definition)
            .Where(one => one.Type.IsFileSystem()).Select(one => one.Path);
        var others = repositories.Concat(zabbix?.Settings.Value?.Folders ?? []);
        return await NodeDisks.ReadAsync(topology, node, others, cancellation).ConfigureAwait(false);
    }
}
