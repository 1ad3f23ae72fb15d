using System.Management.Automation;
using ZabbixDR.Completers;
using ZabbixDR.Engine;
using ZabbixDR.Engine.Etcd.Snapshots;
using ZabbixDR.Pipeline;

namespace ZabbixDR.Commands.Snapshots;

/// <summary>Tests if etcd snapshot files are complete and undamaged.</summary>
/// <remarks>
/// <para>It reads each file, compares it with the SHA-256 at its end, and reads the database in it. It also works on
/// files that etcdctl saved. It needs neither etcd nor a connection.</para>
/// <para>Status is Valid or names the fault, and Reason says what to do. A database file without the checksum, such as
/// one from a member's data directory, is ChecksumMissing: its integrity cannot be verified.</para>
/// </remarks>
/// <example>
/// <code>Save-EtcdSnapshot | Test-EtcdSnapshot</code>
/// <para>Saves a snapshot and tests the file.</para>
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
public sealed class TestEtcdSnapshotCommand : AsyncCmdlet
{
    /// <summary>Paths of the files. Wildcards are permitted.</summary>
    [Parameter(Mandatory = true, Position = 0, ValueFromPipeline = true, ValueFromPipelineByPropertyName = true)]
    [ArgumentCompleter(typeof(SnapshotCompleter))]
    [Alias("FullName", "PSPath")]
    [ValidateNotNullOrEmpty]
    [SupportsWildcards]
    public string[] Path { get; set; } = [];

    /// <inheritdoc/>
    protected override async Task ProcessAsync(CancellationToken cancellation)
    {
        foreach (var file in Path.SelectMany(Files))
        {
            try
            {
                WriteObject(await SnapshotFile.CheckAsync(file, cancellation));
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
