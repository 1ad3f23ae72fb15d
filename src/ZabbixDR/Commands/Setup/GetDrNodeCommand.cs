using ZabbixDR.Engine.Nodes;
using ZabbixDR.Engine.Nodes.Probes;
using ZabbixDR.Engine.Topology;

namespace ZabbixDR.Commands.Setup;

/// <summary>Gets the nodes of the deployment and shows whether they can be reached.</summary>
/// <remarks>
/// It logs in to all nodes at the same time. A node that does not answer is Unreachable; one that answers but rejects
/// the login is Refused. Reason says why. A node that does not answer takes access.connectTimeout of the topology (10
/// seconds by default) and does not delay the others.
/// </remarks>
/// <example>
/// <code>Get-DrNode</code>
/// <para>Shows all nodes.</para>
/// </example>
/// <example>
/// <code>Get-DrNode -Site B -Role Postgres</code>
/// <para>Shows the database servers of site B.</para>
/// </example>
/// <example>
/// <code>Get-DrNode pg-* | Test-DrNode</code>
/// <para>Tests the nodes whose names begin with pg-.</para>
/// </example>
/// <example>
/// <code>Get-DrNode | Where-Object State -ne Reachable | Format-List Name, Reason</code>
/// <para>Shows why nodes cannot be reached.</para>
/// </example>
/// <seealso cref="Checks.TestDrNodeCommand"/>
/// <seealso cref="Status.GetDrStatusCommand"/>
/// <seealso cref="ConnectDrDeploymentCommand"/>
[Cmdlet(VerbsCommon.Get, "DrNode")]
[OutputType(typeof(DrNode))]
public sealed class GetDrNodeCommand : ObservedNodesCmdlet
{
    /// <summary>Return only nodes with one of these roles.</summary>
    [Parameter]
    public NodeRole[]? Role { get; set; }

    /// <summary>Return only nodes of these sites. Wildcards are permitted.</summary>
    [Parameter]
    [TargetName(TargetKind.Site)]
    [ArgumentCompleter(typeof(SiteCompleter))]
    [SupportsWildcards]
    [ValidateNotNullOrEmpty]
    public string[]? Site { get; set; }

    /// <summary>Maximum number of nodes to query at the same time, 1 to 1024. Default: 16.</summary>
    [Parameter]
    [ValidateRange(1, 1024)]
    public int ThrottleLimit { get; set; } = NodeFanOut.DefaultThrottleLimit;

    /// <inheritdoc/>
    protected override async Task EndAsync(CancellationToken cancellation)
    {
        var (filter, topology) = (new NameFilter(), Deployment.Topology);
        filter.Add(Site);
        var sites = filter.Choose(
            topology.Sites, site => [site.Name], name => WriteFailure(SiteNames.SiteUnknown(topology, name)));
        var chosen = ChosenNodes().Where(node => sites.Any(site => site.Name == node.Definition.Site))
            .Where(node => Role is null || node.Definition.Roles.Intersect(Role).Any());
        await foreach (var outcome in chosen.ForEachAsync(NodeProbe.LookAsync, ThrottleLimit, cancellation))
        {
            if (outcome.Failure is { } failure)
            {
                WriteFailure(failure);
            }
            else
            {
                WriteObject(outcome.Value! with { Site = topology.ShownSite(outcome.Value.Site) });
            }
        }
    }
}
