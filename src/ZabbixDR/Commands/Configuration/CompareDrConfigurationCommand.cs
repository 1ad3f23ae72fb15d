using ZabbixDR.Engine.Configuration.Compare;
using ZabbixDR.Engine.Nodes;
using ZabbixDR.Pipeline.Output;

namespace ZabbixDR.Commands.Configuration;

/// <summary>
/// Compares the configuration files of the nodes with an archive, or on a cluster with each node's peer at the other
/// site.
/// </summary>
/// <remarks>
/// <para>It returns one object for each path that differs, and nothing if there are no differences. Changed: the
/// content, owner, mode or link target differs. Added: the archive does not have the path. Removed: only the archive
/// has it. Timestamps are ignored.</para>
/// <para>It reads the paths that Backup-DrConfiguration stored, as root. Only the hashes are transferred, and the
/// content of changed text files up to 256 KiB. Difference shows their lines as a unified diff.</para>
/// <para>Difference has the settings of Zabbix, PostgreSQL, Patroni, etcd, pgBackRest, PgBouncer, systemd and the
/// kernel. ******** replaces their passwords, commands, UserParameters and comments, and the paths of URLs. Of any
/// other file, such as a script or a crontab, it has no line without -ShowAllLines.</para>
/// <para>With -Twin, each node of a cluster is compared with the node at the other site that has the same roles, which
/// takes the place of the archive. Their own names and addresses are ignored. Expect differences in certificates and
/// keys.</para>
/// <para>Pipe the result to Restore-DrConfiguration to put the archived files back.</para>
/// </remarks>
/// <example>
/// <code>Compare-DrConfiguration</code>
/// <para>Compares all nodes with the newest archive.</para>
/// </example>
/// <example>
/// <code>Compare-DrConfiguration pg-* | ForEach-Object Difference</code>
/// <para>Shows the changed lines of the PostgreSQL nodes.</para>
/// </example>
/// <example>
/// <code>Get-DrNode *-siteA | Compare-DrConfiguration</code>
/// <para>Compares the nodes from the pipeline with the newest archive.</para>
/// </example>
/// <example>
/// <code>Get-DrConfigurationBackup | Select-Object -Last 1 | Compare-DrConfiguration</code>
/// <para>Compares all nodes with the oldest archive.</para>
/// </example>
/// <example>
/// <code>Compare-DrConfiguration -ArchivePath ./old.tar.gz -DifferencePath ./new.tar.gz</code>
/// <para>Shows what changed from one archive to another.</para>
/// </example>
/// <example>
/// <code>Compare-DrConfiguration -Twin</code>
/// <para>Shows whether both sites of a cluster are configured alike.</para>
/// </example>
/// <example>
/// <code>
/// Compare-DrConfiguration pg-siteA | Where-Object Path -like '/etc/patroni/*' |
///     Restore-DrConfiguration -WhatIf
/// </code>
/// <para>Shows what a restore of Patroni's changed files would do.</para>
/// </example>
/// <seealso cref="BackupDrConfigurationCommand"/>
/// <seealso cref="GetDrConfigurationBackupCommand"/>
/// <seealso cref="Recovery.RestoreDrConfigurationCommand"/>
[Cmdlet(VerbsData.Compare, "DrConfiguration", DefaultParameterSetName = "Archive")]
[OutputType(typeof(DrConfigurationDifference))]
public sealed class CompareDrConfigurationCommand : ArchiveCmdlet
{
    private readonly NameFilter _names = new();
    private readonly List<string?> _archives = [];

    /// <summary>Names of the nodes. Wildcards are permitted. Default: all nodes.</summary>
    [Parameter(Position = 0, ValueFromPipeline = true)]
    [TargetName(TargetKind.Node, LeavesOthers = true)]
    [ArgumentCompleter(typeof(NodeCompleter))]
    [SupportsWildcards]
    [ValidateNotNullOrEmpty]
    public string[]? Node { get; set; }

    /// <summary>
    /// Path of the archive, or NODE:PATH of a copy, as in Location of Get-DrConfigurationBackup. A copy is fetched into
    /// configuration.directory first. Default: for each node, the newest archive there that has its files.
    /// </summary>
    [Parameter(ValueFromPipelineByPropertyName = true, ParameterSetName = "Archive")]
    [ArgumentCompleter(typeof(ConfigurationBackupCompleter))]
    [Alias("Location", "FullName")]
    [ValidateNotNullOrEmpty]
    [PropertyOf(typeof(DrConfigurationBackup), typeof(DrConfigurationDifference), typeof(FileInfo))]
    public string? ArchivePath { get; set; }

    /// <summary>Path of a newer archive to compare with the first one, instead of the nodes.</summary>
    [Parameter(ParameterSetName = "Archive")]
    [ArgumentCompleter(typeof(ConfigurationBackupCompleter))]
    [ValidateNotNullOrEmpty]
    public string? DifferencePath { get; set; }

    /// <summary>
    /// Compares the other files of configuration.hostFiles instead of the files of the services. It shows none of their
    /// lines. A file that a node has got since the archive appears only in a comparison with a newer archive.
    /// </summary>
    [Parameter(ParameterSetName = "Archive")]
    public SwitchParameter OtherFile { get; set; }

    /// <summary>
    /// Also shows scripts, commands and the files of other programs. Only the paths of URLs, and what follows a word
    /// such as password, are then masked, so the output can contain secrets. Private keys are never shown.
    /// </summary>
    [Parameter]
    public SwitchParameter ShowAllLines { get; set; }

    /// <summary>On a cluster, compares each node with its peer at the other site, instead of an archive.</summary>
    [Parameter(Mandatory = true, ParameterSetName = "Twin")]
    public SwitchParameter Twin { get; set; }

    /// <summary>Maximum number of nodes to read at the same time, 1 to 1024. Default: 16.</summary>
    [Parameter]
    [ValidateRange(1, 1024)]
    public int ThrottleLimit { get; set; } = NodeFanOut.DefaultThrottleLimit;

    /// <inheritdoc/>
    protected override Task ProcessAsync(CancellationToken cancellation)
    {
        _names.Add(Node);
        _archives.Add(ArchivePath);
        return Task.CompletedTask;
    }

    /// <inheritdoc/>
    protected override async Task EndAsync(CancellationToken cancellation)
    {
        var nodes = _names.Choose(
            Deployment.Nodes.All,
            node => [node.Name],
            name => WriteFailure(Deployment.Nodes.NodeNotInTopology(name)));
        var comparison = new ConfigurationComparison(Deployment.Configuration)
        {
            OfServices = !OtherFile,
            OfOthers = OtherFile,
            ShowsAllLines = ShowAllLines,
        };
        if (Twin)
        {
            Deployment.RequireCluster("-Twin");
            Write(await comparison.WithTwinsAsync(nodes, ThrottleLimit, cancellation));
            return;
        }

        foreach (var archive in _archives.Distinct())
        {
            try
            {
                var found = await FindArchivesAsync(archive, nodes, cancellation, needsAll: Node is not null);
                foreach (var (path, compared, _) in found)
                {
                    Write(await comparison.WithArchiveAsync(
                        path, FileSystemPath(DifferencePath), compared, ThrottleLimit, cancellation));
                }
            }
            catch (DrException failure) when (!ErrorRecords.EndsThePipeline(failure))
            {
                WriteFailure(failure);
            }
        }
    }

    private void Write(ConfigurationComparisonOutcome outcome)
    {
        outcome.Failures.ToList().ForEach(failure => WriteFailure(failure));
        WriteObject(outcome.Differences, enumerateCollection: true);
    }
}
