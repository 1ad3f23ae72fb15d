using ZabbixDR.Engine.Etcd.Snapshots;
using ZabbixDR.Engine.Snapshots;

namespace ZabbixDR.Commands.Snapshots;

/// <summary>Tests whether etcd snapshot files are complete and undamaged.</summary>
/// <remarks>
/// <para>It reads each file, compares it with the SHA-256 at its end, and reads the database in it. It also works on
/// files that etcdctl saved. It needs neither etcd nor a connection. A copy on a node, as Get-EtcdSnapshot lists it, is
/// verified there, by its checksum only.</para>
/// <para>Status is Valid or names the fault, and Reason says what to do. A database file without the checksum, such as
/// one from a member's data directory, is ChecksumMissing: its integrity cannot be verified.</para>
/// </remarks>
/// <example>
/// <code>Save-EtcdSnapshot | Test-EtcdSnapshot</code>
/// <para>Saves a snapshot and tests the file.</para>
/// </example>
/// <example>
/// <code>Get-EtcdSnapshot | Test-EtcdSnapshot</code>
/// <para>Tests all snapshots, each where it is.</para>
/// </example>
/// <example>
/// <code>Get-ChildItem /var/lib/etcd/backup/*.db | Test-EtcdSnapshot | Where-Object Status -ne Valid</code>
/// <para>Finds the files that you must not restore from.</para>
/// </example>
/// <seealso cref="GetEtcdSnapshotCommand"/>
/// <seealso cref="SaveEtcdSnapshotCommand"/>
/// <seealso cref="Recovery.RestoreEtcdSnapshotCommand"/>
[Cmdlet(VerbsDiagnostic.Test, "EtcdSnapshot")]
[OutputType(typeof(EtcdSnapshotCheck))]
[NeedsCluster]
public sealed class TestEtcdSnapshotCommand : DeploymentCmdlet
{
    private CheckSnapshotCopies? _copies;

    /// <summary>Paths of the files. Wildcards are permitted.</summary>
    [Parameter(Mandatory = true, Position = 0, ValueFromPipeline = true, ValueFromPipelineByPropertyName = true)]
    [ArgumentCompleter(typeof(SnapshotCompleter))]
    [Alias("FullName", "PSPath")]
    [ValidateNotNullOrEmpty]
    [SupportsWildcards]
    [TargetName(TargetKind.EtcdSnapshot, LeavesOthers = true)]
    public string[] Path { get; set; } = [];

    /// <summary>Node that has the files. Default: the management host.</summary>
    [Parameter(ValueFromPipelineByPropertyName = true)]
    [ArgumentCompleter(typeof(NodeCompleter))]
    public string? Node { get; set; }

    /// <inheritdoc/>
    protected override async Task ProcessAsync(CancellationToken cancellation)
    {
        var copies = string.IsNullOrEmpty(Node) ? null : _copies ??= new CheckSnapshotCopies(Deployment);
        foreach (var file in copies is null ? Path.SelectMany(Files) : Path)
        {
            try
            {
                // A file on this machine needs no deployment, which the base class would ask for.
                CommandRuntime.WriteObject(
                    await (copies?.RunAsync(Node!, file, cancellation) ?? SnapshotFile.CheckAsync(file, cancellation)));
            }
            catch (DrException failure)
            {
                WriteFailure(failure);
            }
        }
    }

    private IEnumerable<string> Files(string path) => WildcardPattern.ContainsWildcardCharacters(path)
        ? GetResolvedProviderPathFromPSPath(path, out _)
        : [FileSystemPath(path)];
}
