using ZabbixDR.Engine.Configuration.Store;
using ZabbixDR.Engine.Recovery.Site;

namespace ZabbixDR.Commands.Recovery;

/// <summary>Rebuilds a lost site, or individual nodes, on new hosts while the others stay in service.</summary>
/// <remarks>
/// <para>Use it when hosts are permanently lost. Give the new hosts the names of the old ones, install
/// the same packages, and let the management host log in: known_hosts needs the new host keys. Configure nothing.
/// -WhatIf shows the whole plan with its commands and changes nothing.</para>
/// <para>Before it changes anything, it checks these points and refuses if one of them fails:</para>
/// <list type="bullet">
/// <item>Programs, PostgreSQL's extensions, users and groups are present (HostsNotPrepared,
/// ConfigurationOwnersMissing). The error names what the old hosts had. A warning names other packages and enabled
/// units that they had.</item>
/// <item>PostgreSQL has a primary (NoPrimary), and on a cluster etcd has a quorum (EtcdHasNoHealthyMember). If a
/// cluster lacks either, first fail over to the surviving site with Invoke-DrFailover.</item>
/// <item>A new Zabbix server has the major version of the database (ZabbixServerDiffers).</item>
/// <item>Each host is the machine that the topology names (OtherMachine).</item>
/// </list>
/// <para>A service that works is left alone, so you can run the command again. At the end, PostgreSQL has a synchronous
/// standby again if it had one, and all services start at boot. how-it-works.md explains the steps (see
/// about_ZabbixDR_Recovery).</para>
/// <para>It also restores and starts a load balancer, a web server or a proxy that the archive has, and that is lost or
/// stopped. If the roles of that host work, it restores only the files of that service.</para>
/// <para>For a single PostgreSQL server, -Node rebuilds any host but that of the database, which needs
/// Restore-DrCluster.</para>
/// <para>Data and files that are found on the hosts are kept beside the new ones. You must handle /etc/fstab yourself:
/// if it mounts the backup repository, mount it first. At the end, a warning names each check of Test-DrReadiness that
/// fails.</para>
/// <para>The run has a journal, and it holds the deployment's lock. If it is interrupted or fails, resume it with
/// Resume-DrRun. It cannot be rolled back: the old hosts are gone.</para>
/// <para>If a host has a new address, change it in the topology file first. The command replaces the old one in the
/// settings of the services, and -WhatIf shows each line. It refuses if a certificate or a network in pg_hba does not
/// match the new address (NewAddressNotAccepted), or if the old host still answers (OldHostAnswers).</para>
/// </remarks>
/// <example>
/// <code>Restore-DrSite A -WhatIf</code>
/// <para>Shows how the nodes of site A would be rebuilt.</para>
/// </example>
/// <example>
/// <code>Restore-DrSite A</code>
/// <para>Rebuilds all nodes of site A that do not work.</para>
/// </example>
/// <example>
/// <code>Restore-DrSite -Node pg-siteA -ArchivePath ./zabbix-config/prod-20260314T030000Z.tar.gz</code>
/// <para>Rebuilds one node, with its configuration from a chosen archive.</para>
/// </example>
/// <example>
/// <code>Restore-DrSite -Node pg-siteB</code>
/// <para>Rebuilds one lost database host, with its configuration from the newest archive.</para>
/// </example>
/// <example>
/// <code>Restore-DrSite A -AdmitNewAddress -WhatIf</code>
/// <para>Shows the lines that change if the topology file has moved site A into another network.</para>
/// </example>
/// <seealso cref="InvokeDrFailoverCommand"/>
/// <seealso cref="InvokeDrSwitchbackCommand"/>
/// <seealso cref="RestoreDrClusterCommand"/>
/// <seealso cref="Runs.ResumeDrRunCommand"/>
/// <seealso href="about_ZabbixDR_Recovery"/>
[Cmdlet(
    VerbsData.Restore, "DrSite",
    SupportsShouldProcess = true, ConfirmImpact = ConfirmImpact.High, DefaultParameterSetName = "Site")]
[OutputType(typeof(DrRun))]
public sealed class RestoreDrSiteCommand : RunCmdlet
{
    /// <summary>Name of the site. All its nodes are checked, and the lost ones rebuilt.</summary>
    [Parameter(Mandatory = true, Position = 0, ParameterSetName = "Site")]
    [TargetName(TargetKind.Site)]
    [ArgumentCompleter(typeof(SiteCompleter))]
    [ValidateNotNullOrEmpty]
    public string Site { get; set; } = "";

    /// <summary>Names of the nodes to rebuild.</summary>
    [Parameter(Mandatory = true, ParameterSetName = "Node")]
    [ArgumentCompleter(typeof(NodeCompleter))]
    [ValidateNotNullOrEmpty]
    public string[] Node { get; set; } = [];

    /// <summary>
    /// Path of the configuration archive, or NODE:PATH of a copy, as in Location of Get-DrConfigurationBackup. Default:
    /// for each node, the newest one in configuration.directory that has its files.
    /// </summary>
    [Parameter]
    [ArgumentCompleter(typeof(ConfigurationBackupCompleter))]
    [ValidateNotNullOrEmpty]
    public string? ArchivePath { get; set; }

    /// <summary>
    /// For hosts at new addresses: for each pg_hba rule that allowed an old address through its network, adds a copy
    /// for only the new address. Without it, the command names these rules and changes nothing.
    /// </summary>
    [Parameter]
    public SwitchParameter AdmitNewAddress { get; set; }

    /// <inheritdoc/>
    protected override async Task ProcessAsync(CancellationToken cancellation)
    {
        var chosen = ParameterSetName == "Node"
            ? Node.Select(name => Deployment.Nodes.Get(name))
            : SiteRestorePlan.NodesOf(Deployment, Site);
        var nodes = chosen.Distinct().ToList();
        var archives = await FindArchivesAsync(ArchivePath, nodes, cancellation);
        var request = new SiteRestoreRequest(ArchiveOfNodes.ByNode(archives)) { AdmitNewAddress = AdmitNewAddress };
        var plan = await SiteRestorePlan.MakeAsync(Deployment, request, cancellation);
        WarnOfWhatIsLeft(plan);
        await RunPlanAsync(plan, details: null, cancellation);
    }
}
