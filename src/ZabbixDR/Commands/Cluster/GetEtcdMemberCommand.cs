namespace ZabbixDR.Commands.Cluster;

/// <summary>Gets the members of the etcd cluster, as the cluster itself lists them.</summary>
/// <remarks>
/// <para>It asks the healthy member with the newest data. Without a quorum, it asks the member with the most complete
/// raft log; the list is then what this member knows. Use Test-EtcdEndpoint to see if a member is running.</para>
/// <para>Node is the node in the topology with the name or else the address of the member. Mismatch says how the two
/// differ. A warning names each node that has the role etcd in the topology but is not a member.</para>
/// </remarks>
/// <example>
/// <code>Get-EtcdMember</code>
/// <para>Lists the members.</para>
/// </example>
/// <example>
/// <code>Get-EtcdMember etcd-3 | Remove-EtcdMember</code>
/// <para>Removes only this member.</para>
/// </example>
/// <example>
/// <code>Get-EtcdMember -Endpoint etcd-2 | Where-Object { -not $_.IsStarted }</code>
/// <para>Asks etcd-2, even if it is not healthy, for members that were added and have never started.</para>
/// </example>
/// <seealso cref="TestEtcdEndpointCommand"/>
/// <seealso cref="AddEtcdMemberCommand"/>
/// <seealso cref="RemoveEtcdMemberCommand"/>
[Cmdlet(VerbsCommon.Get, "EtcdMember")]
[OutputType(typeof(EtcdMember))]
[NeedsCluster]
public sealed class GetEtcdMemberCommand : NamedCmdlet
{
    /// <summary>Members, by id, by name in etcd or by node. Wildcards are permitted. Default: all members.</summary>
    [Parameter(Position = 0, ValueFromPipeline = true)]
    [TargetName(TargetKind.EtcdMember)]
    [ArgumentCompleter(typeof(EtcdMemberCompleter))]
    [SupportsWildcards]
    [ValidateNotNullOrEmpty]
    public string[]? Name { get; set; }

    /// <summary>
    /// Member to ask for the list, by its name in the topology or the address of its endpoint. Default: the healthy
    /// member with the newest data.
    /// </summary>
    [Parameter]
    [ArgumentCompleter(typeof(EtcdMemberCompleter))]
    [ValidateNotNullOrEmpty]
    public string? Endpoint { get; set; }

    /// <inheritdoc/>
    protected override string[]? Given => Name;

    /// <inheritdoc/>
    protected override async Task EndAsync(CancellationToken cancellation)
    {
        var list = await Deployment.Etcd.Membership.ListAsync(Endpoint, cancellation);
        if (Names.IsEmpty && list.Absent.ToList() is [var first, ..] absent)
        {
            WriteWarning(absent.Count == 1
                ? $"{first} has the role etcd in the topology, but is not a member of the cluster."
                : $"{string.Join(", ", absent)} have the role etcd in the topology, but are not in the cluster.");
        }

        var members = Names.Choose(
            list.Members,
            member => [member.Id, member.Name, member.Node],
            name => WriteFailure(list.EtcdMemberUnknown(name)));
        WriteObject(members, enumerateCollection: true);
    }
}
