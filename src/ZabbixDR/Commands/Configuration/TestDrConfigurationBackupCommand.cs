using ZabbixDR.Engine.Configuration;

namespace ZabbixDR.Commands.Configuration;

/// <summary>Tests whether configuration archives are complete and undamaged.</summary>
/// <remarks>
/// <para>It reads each archive from beginning to end, and compares every file in it with the SHA-256 of the manifest.
/// An encrypted archive needs configuration.key, and is first verified to be unchanged. A copy on a node is transferred
/// to this machine for the test.</para>
/// <para>Only Complete means that the archive has everything. Partial is usable, and Reason names the gaps. Never
/// restore from a Damaged archive. The test also refuses archives that could do harm: names that point outside a node's
/// folder, devices, and content that the manifest does not have.</para>
/// <para>The tar.gz of a backup script is NoManifest if gzip's checksum and its entries are valid.</para>
/// </remarks>
/// <example>
/// <code>Get-DrConfigurationBackup | Test-DrConfigurationBackup</code>
/// <para>Tests all archives and their copies.</para>
/// </example>
/// <example>
/// <code>Test-DrConfigurationBackup /mnt/usb/*.tar.gz.enc</code>
/// <para>Tests archives in another directory.</para>
/// </example>
/// <seealso cref="GetDrConfigurationBackupCommand"/>
/// <seealso cref="BackupDrConfigurationCommand"/>
[Cmdlet(VerbsDiagnostic.Test, "DrConfigurationBackup")]
[OutputType(typeof(DrConfigurationBackup))]
public sealed class TestDrConfigurationBackupCommand : DeploymentCmdlet
{
    /// <summary>Paths of the archives. Wildcards are permitted on the management host.</summary>
    [Parameter(Mandatory = true, Position = 0, ValueFromPipeline = true, ValueFromPipelineByPropertyName = true)]
    [ArgumentCompleter(typeof(ConfigurationBackupCompleter))]
    [Alias("FullName", "PSPath")]
    [ValidateNotNullOrEmpty]
    [SupportsWildcards]
    [TargetName(TargetKind.ConfigurationBackup, LeavesOthers = true)]
    public string[] Path { get; set; } = [];

    /// <summary>Node that has the archives. Default: the management host.</summary>
    [Parameter(ValueFromPipelineByPropertyName = true)]
    [ArgumentCompleter(typeof(NodeCompleter))]
    public string? Node { get; set; }

    /// <inheritdoc/>
    protected override async Task ProcessAsync(CancellationToken cancellation)
    {
        using var progress = Progress("Testing configuration archives");
        var node = string.IsNullOrEmpty(Node) ? null : Node;
        foreach (var path in node is null ? Path.SelectMany(Files) : Path)
        {
            progress.Report(new OperationProgress(path));
            try
            {
                WriteObject(await TestConfigurationBackup.RunAsync(Deployment.Configuration, node, path, cancellation));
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
