using ZabbixDR.Engine.Nodes;

namespace ZabbixDR.Commands.Cluster;

/// <summary>Tests whether the etcd members are healthy.</summary>
/// <remarks>
/// <para>It asks every member at the same time for its status, logs in, and runs a linearizable read, which needs a
/// quorum. State is Healthy, or one of these, with the cause in Reason:</para>
/// <list type="bullet">
/// <item>Unreachable: the member does not answer. Detecting this takes access.connectTimeout of the topology (10
/// seconds by default), and 5 seconds for an answer. It does not delay the other members.</item>
/// <item>Refused: the member's certificate or our password is not accepted.</item>
/// <item>Unhealthy: the member has no leader, or an alarm.</item>
/// </list>
/// <para>Quota comes from /metrics, if the member serves it on the client port. Latency is the time of the linearizable
/// read only.</para>
/// </remarks>
/// <example>
/// <code>Test-EtcdEndpoint</code>
/// <para>Tests all members.</para>
/// </example>
/// <example>
/// <code>Test-EtcdEndpoint | Where-Object State -ne Healthy | Format-List Name, State, Reason</code>
/// <para>Shows what is wrong with the members, and what to do.</para>
/// </example>
/// <example>
/// <code>Test-EtcdEndpoint | Where-Object CertificateExpiresAt -lt (Get-Date).AddDays(30)</code>
/// <para>Finds members whose server certificate must be renewed within 30 days.</para>
/// </example>
/// <seealso cref="GetEtcdMemberCommand"/>
/// <seealso cref="Recovery.RepairEtcdQuorumCommand"/>
[Cmdlet(VerbsDiagnostic.Test, "EtcdEndpoint")]
[OutputType(typeof(EtcdEndpoint))]
[NeedsCluster]
public sealed class TestEtcdEndpointCommand : NamedCmdlet
{
    /// <summary>Names of the members in the topology. Wildcards are permitted. Default: all members.</summary>
    [Parameter(Position = 0, ValueFromPipeline = true)]
    [TargetName(TargetKind.EtcdNode)]
    [ArgumentCompleter(typeof(EtcdMemberCompleter))]
    [SupportsWildcards]
    [ValidateNotNullOrEmpty]
    public string[]? Name { get; set; }

    /// <summary>Maximum number of members to query at the same time, 1 to 1024. Default: 16.</summary>
    [Parameter]
    [ValidateRange(1, 1024)]
    public int ThrottleLimit { get; set; } = NodeFanOut.DefaultThrottleLimit;

    /// <inheritdoc/>
    protected override string[]? Given => Name;

    /// <inheritdoc/>
    protected override async Task EndAsync(CancellationToken cancellation)
    {
        var etcd = Deployment.Etcd;
        var members = Names.Choose(
            Deployment.Nodes.With(NodeRole.Etcd),
            node => [node.Name],
            name => WriteFailure(etcd.EtcdMemberNotInTopology(name)));
        await foreach (var outcome in members.ForEachAsync(
            (node, stop) => etcd.LookAsync(node.Name, stop), ThrottleLimit, cancellation))
        {
            // The fault of a member is a result. An exception means a file or a secret of this machine: it affects all.
            WriteObject(outcome.Failure is null ? outcome.Value : throw outcome.Failure);
        }
    }
}
