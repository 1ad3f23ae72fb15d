using ZabbixDR.Engine.Cluster;

namespace ZabbixDR.Commands.Cluster;

/// <summary>Gets the members of the Patroni cluster: role, state, timeline and lag.</summary>
/// <remarks>
/// <para>These are the Members of Get-PatroniCluster. Its help explains how the cluster is queried.</para>
/// </remarks>
/// <example>
/// <code>Get-PatroniMember | Where-Object Site -eq B | Restart-PatroniMember -Pending</code>
/// <para>Restarts the replicas of site B that have a pending restart.</para>
/// </example>
/// <example>
/// <code>Get-PatroniMember | Where-Object -Not IsAnswering | Format-List Name, State, Reason</code>
/// <para>Shows which members do not answer, and why.</para>
/// </example>
/// <seealso cref="GetPatroniClusterCommand"/>
/// <seealso cref="RestartPatroniMemberCommand"/>
/// <seealso cref="ResetPatroniMemberCommand"/>
[Cmdlet(VerbsCommon.Get, "PatroniMember")]
[OutputType(typeof(PatroniMember))]
[NeedsCluster]
public sealed class GetPatroniMemberCommand : NamedCmdlet
{
    /// <summary>Names of the members. Wildcards are permitted. Default: all members.</summary>
    [Parameter(Position = 0, ValueFromPipeline = true)]
    [TargetName(TargetKind.PatroniMember)]
    [ArgumentCompleter(typeof(PatroniMemberCompleter))]
    [SupportsWildcards]
    [ValidateNotNullOrEmpty]
    public string[]? Name { get; set; }

    /// <inheritdoc/>
    protected override string[]? Given => Name;

    /// <inheritdoc/>
    protected override async Task EndAsync(CancellationToken cancellation)
    {
        var cluster = await Deployment.Patroni.GetClusterAsync(cancellation);
        var members = Names.Choose(
            cluster.Members,
            member => [member.Name],
            name => WriteFailure(PatroniTarget.PatroniMemberUnknown(cluster, name)));
        WriteObject(members, enumerateCollection: true);
    }
}
