using ZabbixDR.Engine.Configuration.Store;
using ZabbixDR.Engine.Recovery.Configuration;
using ZabbixDR.Pipeline.Output;

namespace ZabbixDR.Commands.Recovery;

/// <summary>Restores configuration files of nodes from an archive of Backup-DrConfiguration.</summary>
/// <remarks>
/// <para>It restores what differs from the archive, on the same host or on a rebuilt one: content, owner, group, mode,
/// times, links, ACLs and user attributes. -WhatIf and the Details choice at the prompt show the changed lines, with
/// secrets masked. Files that the archive does not have stay. Nothing is deleted. You must handle /etc/fstab yourself,
/// because a rebuilt host has different disks.</para>
/// <para>Before it changes anything, it checks these points and refuses if one of them fails:</para>
/// <list type="bullet">
/// <item>The archive is complete and unchanged since Backup-DrConfiguration wrote it
/// (ConfigurationArchiveDamaged).</item>
/// <item>The paths are among those that Backup-DrConfiguration covers on the node (ConfigurationPathNotCovered).</item>
/// <item>The users and groups that own the files exist (ConfigurationOwnersMissing). On a new host, install the
/// packages first.</item>
/// </list>
/// <para>Then it writes all files next to their destinations, on all nodes, and swaps them by renaming. The old files
/// are kept beside them, in hidden folders whose names begin with .zabbixdr-RUN, and Undo-DrRun puts them back. Where
/// SELinux is on, the files get their labels. If units have changed, systemd reloads them.</para>
/// <para>The result's ToDo names the running services that use the files and must be restarted. With -RestartService,
/// the run restarts them, one after the other. On a cluster, it restarts a member of etcd only while the others are a
/// healthy majority, and Patroni only on replicas. A stopped service is never started: on a rebuilt host, its data must
/// be there first. ToDo has the command that starts it. The run never restarts the firewall or sshd, because that could
/// lock you out: ToDo names them.</para>
/// <para>With -RestartService, the run also applies restored kernel settings and modules, udev rules, tmpfiles, CA
/// certificates and locales. Without it, ToDo has the commands.</para>
/// <para>It can also restore from a tar.gz that your own backup script has made. If the files do not show which node
/// they belong to, name that node with -Node.</para>
/// <para>The run has a journal, and it holds the deployment's lock. If it is interrupted or fails, resume it with
/// Resume-DrRun or roll it back with Undo-DrRun.</para>
/// </remarks>
/// <example>
/// <code>Restore-DrConfiguration -Node pg-siteA -WhatIf</code>
/// <para>Shows what would change on a node, line by line. Changes nothing.</para>
/// </example>
/// <example>
/// <code>Restore-DrConfiguration -Node zbx-siteB</code>
/// <para>Restores all configuration files of a rebuilt node from the newest archive.</para>
/// </example>
/// <example>
/// <code>Get-DrConfigurationBackup | Select-Object -First 1 | Restore-DrConfiguration -Node zbx-siteB</code>
/// <para>Restores them from the newest archive in any location. Use it if the management host is new and only the nodes
/// have copies.</para>
/// </example>
/// <example>
/// <code>Restore-DrConfiguration -Node pg-* -Path /etc/pgbackrest, '/etc/cron.d/pgbackrest-*'</code>
/// <para>Restores a folder with everything in it, and some files, on the PostgreSQL nodes.</para>
/// </example>
/// <example>
/// <code>Compare-DrConfiguration | Where-Object Path -like *.yml | Restore-DrConfiguration -RestartService</code>
/// <para>Restores some of the changed files, and restarts the services that use them.</para>
/// </example>
/// <seealso cref="Configuration.CompareDrConfigurationCommand"/>
/// <seealso cref="Configuration.GetDrConfigurationBackupCommand"/>
/// <seealso cref="Runs.ResumeDrRunCommand"/>
/// <seealso cref="Runs.UndoDrRunCommand"/>
/// <seealso href="about_ZabbixDR_Recovery"/>
[Cmdlet(
    VerbsData.Restore, "DrConfiguration",
    SupportsShouldProcess = true, ConfirmImpact = ConfirmImpact.High, DefaultParameterSetName = "Path")]
[OutputType(typeof(DrRun))]
public sealed class RestoreDrConfigurationCommand : RunCmdlet
{
    private readonly List<DrConfigurationDifference> _piped = [];
    private readonly List<string?> _archives = [];
    private readonly NameFilter _names = new();

    /// <summary>Differences from Compare-DrConfiguration. Exactly their paths are restored.</summary>
    [Parameter(Mandatory = true, ValueFromPipeline = true, ParameterSetName = "Difference")]
    [ValidateNotNullOrEmpty, Deserialized(typeof(DrConfigurationDifference))]
    public DrConfigurationDifference[] InputObject { get; set; } = [];

    /// <summary>Names of the nodes. Wildcards are permitted. Default: all nodes.</summary>
    [Parameter(Position = 0, ValueFromPipeline = true, ParameterSetName = "Path")]
    [TargetName(TargetKind.Node, LeavesOthers = true)]
    [ArgumentCompleter(typeof(NodeCompleter))]
    [SupportsWildcards, ValidateNotNullOrEmpty]
    public string[]? Node { get; set; }

    /// <summary>
    /// Absolute paths on the nodes, each with everything below it. Wildcards are permitted. Default: all files of the
    /// services. A named path also selects the host's other files.
    /// </summary>
    [Parameter(ParameterSetName = "Path")]
    [Form(TextForm.AbsolutePath)]
    [SupportsWildcards, ValidateNotNullOrEmpty]
    public string[]? Path { get; set; }

    /// <summary>
    /// Path of the archive, or NODE:PATH of a copy, as in Location of Get-DrConfigurationBackup. A copy is fetched into
    /// configuration.directory first. With -WhatIf, it is fetched into a temporary folder. Default: for each node, the
    /// newest archive in configuration.directory that has its files.
    /// </summary>
    [Parameter(ValueFromPipelineByPropertyName = true, ParameterSetName = "Path")]
    [ArgumentCompleter(typeof(ConfigurationBackupCompleter))]
    [Alias("Location", "FullName")]
    [ValidateNotNullOrEmpty]
    [PropertyOf(typeof(DrConfigurationBackup), typeof(FileInfo))]
    public string? ArchivePath { get; set; }

    /// <summary>
    /// Restores the other files of configuration.hostFiles, which a rebuild only lists, instead of the files of the
    /// services. A file of the host's identity, network, disks or logins is restored only if -Path names it exactly.
    /// </summary>
    [Parameter(ParameterSetName = "Path")]
    public SwitchParameter OtherFile { get; set; }

    /// <summary>Applies restored system settings, and restarts the running services that use the files.</summary>
    [Parameter]
    public SwitchParameter RestartService { get; set; }

    /// <inheritdoc/>
    protected override Task ProcessAsync(CancellationToken cancellation)
    {
        _piped.AddRange(InputObject);
        _names.Add(InputObject.Length > 0 ? InputObject.Select(one => one.Node) : Node);
        _archives.Add(ArchivePath);
        return Task.CompletedTask;
    }

    /// <inheritdoc/>
    protected override async Task EndAsync(CancellationToken cancellation)
    {
        var files = new FilesToRestore(_piped, [.. (Path ?? []).Select(PathFilter.Of)]) { OnlyOthers = OtherFile };
        var archives = await ChooseArchivesAsync(files, cancellation);
        var found = await files.FindAsync(Deployment, archives, cancellation);
        found.Failures.ToList().ForEach(failure => WriteFailure(failure));
        if (found.Differences.Count > 0)
        {
            await RestoreAsync(found.Differences, cancellation);
        }
        else if (found.Failures.Count == 0)
        {
            var paths = string.Join(", ", archives.Select(archive => archive.Path));
            Say($"Nothing to restore: these files on the nodes already match {paths}.");
        }
    }

    private async Task<IReadOnlyList<ArchiveOfNodes>> ChooseArchivesAsync(
        FilesToRestore files, CancellationToken cancellation)
    {
        var nodes = _names.ChooseSome(
            Deployment.Nodes.All, node => [node.Name], name => throw Deployment.Nodes.NodeNotInTopology(name));
        if (_piped.Count > 0)
        {
            return files.ArchivesOf(nodes);
        }

        return _archives.Distinct().Count() == 1
            ? await FindArchivesAsync(_archives[0], nodes, cancellation, needsAll: Node is not null)
            : throw FilesToRestore.ConfigurationArchiveUnclear();
    }

    private async Task RestoreAsync(IReadOnlyList<DrConfigurationDifference> found, CancellationToken cancellation)
    {
        var archives = found.DistinctBy(one => one.Node).ToDictionary(one => one.Node, one => one.ArchivePath!);
        var files = found.Select(one => new ConfigurationFile(one.Node, one.Path));
        var request = new ConfigurationRestoreRequest(archives, [.. files], RestartService);
        var plan = await ConfigurationRestorePlan.MakeAsync(Deployment, request, cancellation);
        WarnOfWhatIsLeft(plan);
        await RunPlanAsync(plan, DifferenceText.Of(found), cancellation);
    }
}
