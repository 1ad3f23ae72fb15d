using ZabbixDR.Engine.Cluster;

namespace ZabbixDR.Commands.Cluster;

/// <summary>Gets the standbys of a cluster's primary and how far each one is behind.</summary>
/// <remarks>
/// <para>It returns one object for each standby, with pg_stat_replication of the primary, the replication slot and the
/// WAL that it keeps, and pg_stat_wal_receiver of the standby. FlushLagBytes is what you would lose if the primary were
/// lost.</para>
/// <para>It also lists unused slots, because they keep WAL too, and nodes of the topology that do not replicate. Reason
/// says why.</para>
/// </remarks>
/// <example>
/// <code>Get-PgReplicationStatus</code>
/// <para>Shows the standbys.</para>
/// </example>
/// <example>
/// <code>Get-PgReplicationStatus | Where-Object SlotActive -eq $false | Format-Table Slot, SlotRetainedBytes</code>
/// <para>Shows which slots keep WAL for a standby that is not connected.</para>
/// </example>
/// <seealso cref="GetPatroniClusterCommand"/>
/// <seealso cref="ResetPatroniMemberCommand"/>
/// <seealso cref="Recovery.InvokeDrSwitchbackCommand"/>
[Cmdlet(VerbsCommon.Get, "PgReplicationStatus")]
[OutputType(typeof(PgStandby))]
[NeedsCluster]
public sealed class GetPgReplicationStatusCommand : NamedCmdlet
{
    /// <summary>Names of the standbys or of their nodes. Wildcards are permitted. Default: all standbys.</summary>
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
        var standbys = await ReadReplication.RunAsync(Deployment, cancellation);
        var named = Names.Choose(
            standbys,
            standby => [standby.Name, standby.Node],
            name => WriteFailure(ReadReplication.StandbyUnknown(name)));
        WriteObject(named, enumerateCollection: true);
    }
}
