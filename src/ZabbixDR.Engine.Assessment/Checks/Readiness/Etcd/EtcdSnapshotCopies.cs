using ZabbixDR.Engine.Etcd.Snapshots;

namespace ZabbixDR.Engine.Checks.Readiness.Etcd;

/// <summary>
/// No other job saves snapshots into the directory of the copies. Such a script usually deletes by age whatever is
/// called etcd-snapshot-*.db, whichever retention the topology has.
/// </summary>
internal sealed class EtcdSnapshotCopies : NodeCheck<(string Directory, string? Foreign)>
{
    private const string Expected = "no other job in the directory";
    private const string Remedy = "Set etcd.snapshots.nodeDirectory to another directory, or let Install-DrSchedule "
        + "retire the other job.";

    public override string Id => "etcd.snapshot-copies";

    public override string Title => "No other job deletes the copies of etcd's snapshots";

    public override string Tries => "Lists the directory of the copies on each node that keeps them.";

    public override string? NotApplicable(DrTopology topology) => Sections.MissingEtcd(topology)
        ?? (topology.Etcd!.SnapshotCopies.Count == 0 ? Sections.Missing("etcd.snapshots.copies") : null);

    public override DrCheck Evaluate(
        DrTopologyNode node, (string Directory, string? Foreign) facts, CheckThresholds limits)
    {
        var (directory, other) = facts;
        var finding = $"another job has saved {other} in {directory}, and may delete the copies there by its own rule";
        return other is null
            ? Verdict.Pass(node.Name, Expected, directory)
            : Verdict.Warn(node.Name, Expected, other, finding, Remedy);
    }

    protected override async Task<(string Directory, string? Foreign)> ReadAsync(
        CheckContext context, INode node, CancellationToken cancellation)
    {
        var directory = context.Deployment.Topology.Etcd!.SnapshotNodeDirectory;
        var files = await SnapshotsOnNode.ListAsync(node, directory, verify: false, [], cancellation)
            .ConfigureAwait(false);
        var recent = files.Where(file => context.Now - file.CreatedAt < context.Thresholds.SnapshotAge)
            .Select(file => Path.GetFileName(file.Path));
        return (directory, recent.FirstOrDefault(name => SnapshotName.Read(name, []).At is null));
    }

    protected override IReadOnlyList<INode> Nodes(CheckContext context) =>
        [.. context.Deployment.Topology.Etcd!.SnapshotCopies.Select(context.Deployment.Nodes.Get)];
}
