using ZabbixDR.Engine.Cluster;

namespace ZabbixDR.Commands.Cluster;

/// <summary>Gets the nodes of the Zabbix server's high-availability cluster.</summary>
/// <remarks>
/// <para>It reads table ha_node in Zabbix's database on the primary. It uses the server's Unix socket and needs no
/// database password. If there is no primary, it reads a standby that answers, and warns that the data may be
/// old.</para>
/// <para>Age is the time since the last report of a node, by the clock of the database. If an active node has not
/// reported for longer than the failover delay, a standby is about to replace it.</para>
/// </remarks>
/// <example>
/// <code>Get-ZabbixHaNode</code>
/// <para>Shows the active node and the standbys.</para>
/// </example>
/// <example>
/// <code>Get-ZabbixHaNode | Where-Object Status -eq Active</code>
/// <para>Shows which node is active.</para>
/// </example>
/// <seealso cref="Status.GetDrStatusCommand"/>
/// <seealso cref="Checks.TestZabbixFrontendCommand"/>
[Cmdlet(VerbsCommon.Get, "ZabbixHaNode")]
[OutputType(typeof(ZabbixHaNode))]
public sealed class GetZabbixHaNodeCommand : NamedCmdlet
{
    /// <summary>Names of the nodes in Zabbix (HANodeName). Wildcards are permitted. Default: all nodes.</summary>
    [Parameter(Position = 0, ValueFromPipeline = true)]
    [TargetName(TargetKind.ZabbixNode)]
    [ArgumentCompleter(typeof(SeenCompleter<ZabbixHaNode>))]
    [SupportsWildcards]
    [ValidateNotNullOrEmpty]
    public string[]? Name { get; set; }

    /// <inheritdoc/>
    protected override string[]? Given => Name;

    /// <inheritdoc/>
    protected override async Task EndAsync(CancellationToken cancellation)
    {
        var reading = await ReadZabbixHaNodes.RunAsync(Deployment, cancellation);
        if (reading.Caveat is { } caveat)
        {
            WriteWarning(caveat);
        }

        var named = Names.Choose(
            reading.Nodes,
            node => [node.Name],
            name => WriteFailure(reading.ZabbixHaNodeUnknown(name)));
        WriteObject(named, enumerateCollection: true);
    }
}
