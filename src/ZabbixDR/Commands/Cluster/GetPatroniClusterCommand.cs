namespace ZabbixDR.Commands.Cluster;

/// <summary>Gets the Patroni cluster: its leader, its replicas and their state.</summary>
/// <remarks>
/// <para>It asks the REST API of every node with role postgres at the same time, by the route in patroni.rest.via of
/// the topology. One node that can read the DCS is enough. Each member that answers adds its own state, which is newer.
/// A member that does not answer is listed with the reason.</para>
/// <para>If no member can read the DCS, the result contains what the members say about themselves, and AnsweredBy is
/// empty. It is an error only if no Patroni answers at all (PatroniSilent).</para>
/// </remarks>
/// <example>
/// <code>Get-PatroniCluster</code>
/// <para>Shows the cluster and its members.</para>
/// </example>
/// <example>
/// <code>(Get-PatroniCluster).SyncStandbys</code>
/// <para>Names the members that can be promoted without losing data.</para>
/// </example>
/// <seealso cref="GetPatroniMemberCommand"/>
/// <seealso cref="GetPatroniConfigurationCommand"/>
/// <seealso cref="GetPgReplicationStatusCommand"/>
/// <seealso cref="InvokePatroniSwitchoverCommand"/>
[Cmdlet(VerbsCommon.Get, "PatroniCluster")]
[OutputType(typeof(PatroniCluster))]
[NeedsCluster]
public sealed class GetPatroniClusterCommand : DeploymentCmdlet
{
    /// <inheritdoc/>
    protected override async Task EndAsync(CancellationToken cancellation) =>
        WriteObject(await Deployment.Patroni.GetClusterAsync(cancellation));
}
