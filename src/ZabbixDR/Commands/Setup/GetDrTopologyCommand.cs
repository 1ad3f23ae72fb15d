namespace ZabbixDR.Commands.Setup;

/// <summary>Gets the deployment as its topology file describes it.</summary>
/// <remarks>The result shows where secrets are stored. It does not contain the secrets themselves.</remarks>
/// <example>
/// <code>(Get-DrTopology).Nodes</code>
/// <para>Lists the nodes in the topology file.</para>
/// </example>
/// <example>
/// <code>Get-DrTopology ./zabbixdr.yaml</code>
/// <para>Reads a file. It connects to no node, and the session keeps its deployment.</para>
/// </example>
/// <seealso cref="NewDrTopologyCommand"/>
/// <seealso cref="Checks.TestDrTopologyCommand"/>
/// <seealso cref="ConnectDrDeploymentCommand"/>
[Cmdlet(VerbsCommon.Get, "DrTopology")]
[OutputType(typeof(DrTopology))]
public sealed class GetDrTopologyCommand : DeploymentCmdlet
{
    /// <summary>Path of a topology file. Default: the deployment of Connect-DrDeployment.</summary>
    [Parameter(Position = 0)]
    [TargetName(TargetKind.Topology)]
    [Alias("Path")]
    [ValidateNotNullOrEmpty]
    public override string? Topology { get; set; }

    /// <inheritdoc/>
    protected override Task EndAsync(CancellationToken cancellation)
    {
        WriteObject(Deployment.Topology);
        return Task.CompletedTask;
    }
}
