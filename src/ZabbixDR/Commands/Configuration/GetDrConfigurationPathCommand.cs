using ZabbixDR.Engine.Configuration.Paths;

namespace ZabbixDR.Commands.Configuration;

/// <summary>Gets the paths that Backup-DrConfiguration reads on each node.</summary>
/// <remarks>
/// <para>The roles of a node determine its paths. configuration.include and configuration.exclude of the topology add
/// and remove some. Use the list to configure a central backup agent, or to see what is covered.</para>
/// <para>A backup also includes the files that units, cron jobs and configuration files refer to. The list ends with
/// those that the newest archive has.</para>
/// <para>The command connects to no node. Packages of Debian and of RHEL use different paths, so a node has only some
/// of the optional ones. localhost is the management host.</para>
/// </remarks>
/// <example>
/// <code>Get-DrConfigurationPath pg-siteA</code>
/// <para>Shows what is backed up from one node.</para>
/// </example>
/// <example>
/// <code>Get-DrConfigurationPath | Select-Object Node, Path | Export-Csv paths.csv</code>
/// <para>Writes all paths to a file for a backup agent.</para>
/// </example>
/// <seealso cref="BackupDrConfigurationCommand"/>
/// <seealso cref="CompareDrConfigurationCommand"/>
[Cmdlet(VerbsCommon.Get, "DrConfigurationPath")]
[OutputType(typeof(DrConfigurationPath))]
public sealed class GetDrConfigurationPathCommand : NamedCmdlet
{
    /// <summary>Names of the nodes. Wildcards are permitted. Default: all nodes.</summary>
    [Parameter(Position = 0, ValueFromPipeline = true)]
    [TargetName(TargetKind.NodeOfAnything)]
    [ArgumentCompleter(typeof(NodeCompleter))]
    [SupportsWildcards]
    [Alias("Name")]
    [ValidateNotNullOrEmpty]
    public string[]? Node { get; set; }

    /// <summary>Adds the SSH host keys, as the same switch of Backup-DrConfiguration does.</summary>
    [Parameter]
    public SwitchParameter IncludeHostKey { get; set; }

    /// <inheritdoc/>
    protected override string[]? Given => Node;

    /// <inheritdoc/>
    protected override async Task EndAsync(CancellationToken cancellation)
    {
        var (topology, nodes) = (Deployment.Topology, Deployment.Nodes);
        var chosen = Names.Choose(
            ConfigurationPaths.Sources(topology).ToList(),
            node => [node.Name],
            name => WriteFailure(nodes.NodeNotInTopology(name)));
        var named = await Deployment.Configuration.FindNamedPathsAsync(cancellation);
        var paths =
            from node in chosen
            from path in ConfigurationPaths.For(node, topology, IncludeHostKey).Concat(named[node.Name])
            select new DrConfigurationPath
            {
                Node = node.Name,
                Path = path.Path,
                IsRequired = !path.Optional,
                Purpose = path.Purpose,
            };
        WriteObject(paths, enumerateCollection: true);
    }
}
