using ZabbixDR.Engine.Snapshots;
using ZabbixDR.Engine.Store;

namespace ZabbixDR.Commands.Snapshots;

/// <summary>Gets the etcd snapshots on the management host and their copies on the nodes, newest first.</summary>
/// <remarks>
/// <para>It lists the files that Save-EtcdSnapshot wrote: in etcd.snapshots.directory on the management host, and in
/// etcd.snapshots.nodeDirectory on the nodes in etcd.snapshots.copies. Revision is known only for files on the
/// management host. A snapshot that is dated more than a day ahead indicates a wrong clock, and is listed last.</para>
/// <para>It also lists etcd-snapshot-*.db in /var/lib/etcd/backup on all members of etcd, where a script of your own
/// may have saved them. Pipe one to Restore-EtcdSnapshot to restore it. This needs the Operate sudo profile.</para>
/// <para>With -Verify, every file is read completely where it is stored, and Status shows whether the checksum at its
/// end is correct. No file is sent over the network for this. A node that cannot be queried is an error; the other
/// locations are still listed.</para>
/// </remarks>
/// <example>
/// <code>Get-EtcdSnapshot</code>
/// <para>Lists all snapshots and copies.</para>
/// </example>
/// <example>
/// <code>Get-EtcdSnapshot *20261122T* | Remove-EtcdSnapshot -WhatIf</code>
/// <para>Shows which snapshots of one day would be removed.</para>
/// </example>
/// <example>
/// <code>Get-EtcdSnapshot -Verify | Where-Object Status -ne Valid | Format-List Node, Path, Status, Reason</code>
/// <para>Finds the files that you must not restore from.</para>
/// </example>
/// <seealso cref="SaveEtcdSnapshotCommand"/>
/// <seealso cref="TestEtcdSnapshotCommand"/>
/// <seealso cref="RemoveEtcdSnapshotCommand"/>
/// <seealso cref="Recovery.RestoreEtcdSnapshotCommand"/>
[Cmdlet(VerbsCommon.Get, "EtcdSnapshot")]
[OutputType(typeof(EtcdSnapshotFile))]
[NeedsCluster]
public sealed class GetEtcdSnapshotCommand : NamedCmdlet
{
    /// <summary>Names of the files. Wildcards are permitted. Default: all files.</summary>
    [Parameter(Position = 0, ValueFromPipeline = true)]
    [TargetName(TargetKind.EtcdSnapshot)]
    [ArgumentCompleter(typeof(SnapshotCompleter))]
    [SupportsWildcards]
    [ValidateNotNullOrEmpty]
    public string[]? Name { get; set; }

    /// <summary>Directory on the management host. Default: etcd.snapshots.directory of the topology.</summary>
    [Parameter]
    [Alias("Path")]
    [ValidateNotNullOrEmpty]
    public string? Directory { get; set; }

    /// <summary>Reads every file completely and checks its checksum.</summary>
    [Parameter]
    public SwitchParameter Verify { get; set; }

    /// <summary>Short for -Verbose.</summary>
    [Parameter(DontShow = true)]
    public SwitchParameter V { get; set => field = ShortVerbose.Set(this, value); }

    /// <inheritdoc/>
    protected override string[]? Given => Name;

    /// <inheritdoc/>
    protected override async Task EndAsync(CancellationToken cancellation)
    {
        var folder = Deployment.Etcd.SnapshotDirectory(Directory is null ? null : FileSystemPath(Directory));
        using var progress = Progress("Listing etcd snapshots");
        var store = new SnapshotStore(Deployment, folder, progress);
        var listing = store.ListScriptedAsync(Verify, cancellation);
        var (kept, failures) = await store.ListAsync(Verify, cancellation);
        foreach (var failure in failures)
        {
            WriteFailure(failure);
        }

        var (others, warnings) = await listing;
        foreach (var warning in warnings)
        {
            WriteWarning(warning);
        }

        var files = StoredBackups.NewestFirst(kept.Concat(others));
        var named = Names.Choose(files, NamesOf, name => WriteFailure(SnapshotStore.EtcdSnapshotMissing(name)));
        WriteObject(named, enumerateCollection: true);
    }

    private static IEnumerable<string?> NamesOf(EtcdSnapshotFile file) => [Path.GetFileName(file.Path), file.Path];
}
