using ZabbixDR.Engine.Snapshots;

namespace ZabbixDR.Commands.Snapshots;

/// <summary>Removes old etcd snapshots from the management host and from the nodes with copies.</summary>
/// <remarks>
/// <para>It applies the rules in each location separately: on the management host, and on each node in
/// etcd.snapshots.copies. -OlderThan removes what is older than this age. -KeepLast keeps this number of the newest
/// valid snapshots, and everything that is newer than the oldest of them. With both, it removes only what both rules
/// allow. If you pipe snapshots, the rules apply only to these; without a rule, all of them are removed.</para>
/// <para>It never removes the newest valid snapshot in a location, nor the one with the highest revision, because a
/// clock may have been wrong. A warning is shown if a rule selected one of them. First it reads all files completely,
/// where they are stored, to find the valid ones: damaged ones do not count. If a location has no valid snapshot, it
/// removes nothing there and reports an error (SnapshotNoneValid). A node that cannot be queried is also an error; the
/// other locations are still processed. A snapshot that is being written has a different name and is ignored.</para>
/// <para>A file that is dated more than a day in the future does not count for -KeepLast, and no rule removes
/// it.</para>
/// </remarks>
/// <example>
/// <code>Remove-EtcdSnapshot -OlderThan 7d -KeepLast 5 -Confirm:$false</code>
/// <para>For a schedule: removes what is older than a week, but keeps five valid snapshots in each location. Does not
/// prompt.</para>
/// </example>
/// <example>
/// <code>Get-EtcdSnapshot -Verify | Where-Object Status -eq ChecksumMismatch | Remove-EtcdSnapshot</code>
/// <para>Removes the damaged snapshots, and prompts before each one.</para>
/// </example>
/// <seealso cref="GetEtcdSnapshotCommand"/>
/// <seealso cref="SaveEtcdSnapshotCommand"/>
[Cmdlet(VerbsCommon.Remove, "EtcdSnapshot", SupportsShouldProcess = true, ConfirmImpact = ConfirmImpact.High)]
[OutputType(typeof(EtcdSnapshotFile))]
[NeedsCluster]
public sealed class RemoveEtcdSnapshotCommand : StoreCmdlet
{
    private readonly List<EtcdSnapshotFile> _asked = [];

    /// <summary>Snapshots from Get-EtcdSnapshot. Default: all snapshots.</summary>
    [Parameter(ValueFromPipeline = true)]
    [ValidateNotNullOrEmpty]
    [Deserialized(typeof(EtcdSnapshotFile))]
    public EtcdSnapshotFile[]? InputObject { get; set; }

    /// <summary>Minimum age of the snapshots to remove, such as 12h or 7d.</summary>
    [Parameter]
    [Duration]
    public TimeSpan? OlderThan { get; set; }

    /// <summary>Number of the newest valid snapshots to keep in each location, 1 or more.</summary>
    [Parameter]
    [ValidateRange(1, int.MaxValue)]
    public int? KeepLast { get; set; }

    /// <summary>Directory on the management host. Default: etcd.snapshots.directory of the topology.</summary>
    [Parameter]
    [Alias("Path")]
    [ValidateNotNullOrEmpty]
    public string? Directory { get; set; }

    /// <inheritdoc/>
    protected override Task ProcessAsync(CancellationToken cancellation)
    {
        _asked.AddRange(InputObject ?? []);
        return Task.CompletedTask;
    }

    /// <inheritdoc/>
    protected override async Task EndAsync(CancellationToken cancellation)
    {
        var folder = Deployment.Etcd.SnapshotDirectory(Directory is null ? null : FileSystemPath(Directory));
        using var progress = Progress("Removing etcd snapshots");
        var store = new SnapshotStore(Deployment, folder, progress);
        await AskAndRemoveAsync(store, _asked.Count > 0 ? _asked : null, OlderThan, KeepLast, cancellation);
    }
}
