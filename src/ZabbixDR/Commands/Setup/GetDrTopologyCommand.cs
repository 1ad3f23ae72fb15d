using System.Management.Automation;
using ZabbixDR.Pipeline.Cmdlets;

namespace ZabbixDR.Commands.Setup;

/// <summary>Gets the deployment as its topology file describes it.</summary>
/// <remarks>The result tells where secrets are stored. It does not contain the secrets themselves.</remarks>
/// <example>
/// <code>(Get-DrTopology).Nodes</code>
/// <para>Lists the nodes in the topology file.</para>
/// </example>
/// <seealso cref="NewDrTopologyCommand"/>
/// <seealso cref="Checks.TestDrTopologyCommand"/>
/// <seealso cref="ConnectDrDeploymentCommand"/>
[Cmdlet(VerbsCommon.Get, "DrTopology")]
[OutputType(typeof(DrTopology))]
public sealed class GetDrTopologyCommand : DeploymentCmdlet
{
    /// <inheritdoc/>
    protected override Task EndAsync(CancellationToken cancellation)
    {
        WriteObject(Deployment.Topology);
        return Task.CompletedTask;
    }
}
