using ZabbixDR.Engine.Backups;
using ZabbixDR.Engine.Snapshots;

namespace ZabbixDR.Commands.Snapshots;

/// <summary>Saves a snapshot of etcd to a file on the management host, and copies it to nodes.</summary>
/// <remarks>
/// <para>It takes the snapshot from the healthy member with the highest revision, and not from the leader if another
/// member has the same revision. First it checks that there is enough disk space (SnapshotDiskFull). The database is
/// sent over TLS. The file gets its final name only when it is complete, its SHA-256 is the one that the member sent,
/// and it is on disk. Only its owner can read it. After a failure or Ctrl+C, no file is left behind.</para>
/// <para>A snapshot on one host is lost with that host. Therefore it is copied to the nodes in etcd.snapshots.copies,
/// into etcd.snapshots.nodeDirectory, and each node computes the SHA-256 of its copy. A copy that fails is an error.
/// Copies shows which ones are verified.</para>
/// <para>If the topology has etcd.snapshots.keepDays, older snapshots are removed afterwards, on the management host
/// and on the nodes with copies. The newest valid one in each location stays. With -Directory, nothing is
/// removed. If keepDays is shorter than at the last expiry, the command prompts. If nobody can answer, the longer time
/// stays.</para>
/// <para>It warns about a member with an alarm, a revision below that of the newest snapshot in the directory, and a
/// cluster without a quorum. Without a quorum, the snapshot comes from the member with the most data, and only a client
/// certificate with CN=root can get it.</para>
/// </remarks>
/// <example>
/// <code>Save-EtcdSnapshot | Test-EtcdSnapshot</code>
/// <para>Saves a snapshot into the directory that the topology names, and tests the file.</para>
/// </example>
/// <example>
/// <code>Save-EtcdSnapshot -Endpoint etcd-2 -Directory /mnt/rescue</code>
/// <para>Takes the snapshot from etcd-2, even if it is not healthy, and saves it into another directory.</para>
/// </example>
/// <seealso cref="GetEtcdSnapshotCommand"/>
/// <seealso cref="TestEtcdSnapshotCommand"/>
/// <seealso cref="Recovery.RestoreEtcdSnapshotCommand"/>
/// <seealso cref="Schedules.InstallDrScheduleCommand"/>
[Cmdlet(VerbsData.Save, "EtcdSnapshot", SupportsShouldProcess = true, ConfirmImpact = ConfirmImpact.Medium)]
[OutputType(typeof(EtcdSnapshot))]
[NeedsCluster]
public sealed class SaveEtcdSnapshotCommand : StoreCmdlet
{
    /// <summary>
    /// Member that provides the snapshot, by its name in the topology or the address of its endpoint. Default: the
    /// healthy member with the newest data.
    /// </summary>
    [Parameter(Position = 0, ValueFromPipeline = true)]
    [TargetName(TargetKind.EtcdNode, Properties = ["Endpoint", "Member"])]
    [Alias("Member")]
    [ArgumentCompleter(typeof(EtcdMemberCompleter))]
    [ValidateNotNullOrEmpty]
    public string? Endpoint { get; set; }

    /// <summary>Existing directory for the file. Default: etcd.snapshots.directory of the topology.</summary>
    [Parameter]
    [Alias("Path")]
    [ValidateNotNullOrEmpty]
    public string? Directory { get; set; }

    /// <inheritdoc/>
    protected override async Task ProcessAsync(CancellationToken cancellation)
    {
        var folder = Deployment.Etcd.SnapshotDirectory(Directory is null ? null : FileSystemPath(Directory));
        var source = await Deployment.Etcd.ChooseSnapshotSourceAsync(Endpoint, cancellation);
        using var progress = Progress($"Saving etcd snapshot from {source.Name}");
        var store = new SnapshotStore(Deployment, folder, progress);
        var keeping = store.DescribeKeeping(expires: Directory is null);
        if (Directory is null)
        {
            await RequireInService.RunAsync(Deployment, "Saving an etcd snapshot", cancellation);
        }

        if (AskToChange($"{source.Name} to {folder}{keeping}", "Save etcd snapshot") is not { } permit)
        {
            return;
        }

        foreach (var note in source.Notes)
        {
            WriteWarning(note);
        }

        var kept = Deployment.Etcd.NewestSnapshotIn(folder);
        var snapshot = await source.SaveAsync(folder, progress, cancellation);
        if (snapshot.Revision < kept?.Revision)
        {
            WriteWarning(
                $"The revision {snapshot.Revision} is below that of {kept.Path}, {kept.Revision}. "
                + $"Either the cluster was restored or bootstrapped again, or {source.Name} is behind.");
        }

        var copies = new List<EtcdSnapshotCopy>();
        var outcomes = await store.CopyAsync(snapshot.Path, snapshot.Sha256, permit, cancellation);
        foreach (var (node, path, failure) in outcomes)
        {
            WriteFailuresLast(failure is null ? [] : [failure]);
            copies.Add(new() { Node = node, Path = path, IsProven = failure is null, Reason = failure?.Message });
        }

        WriteObject(snapshot with { Copies = copies });
        if (Directory is null)
        {
            progress.Begin("Removing old etcd snapshots", new("Listing them"));
            await ExpireAsync(store, permit, cancellation);
        }
    }
}
