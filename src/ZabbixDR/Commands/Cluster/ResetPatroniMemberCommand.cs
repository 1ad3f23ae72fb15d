using ZabbixDR.Engine.Cluster;
using ZabbixDR.Engine.Runs.Waits;

namespace ZabbixDR.Commands.Cluster;

/// <summary>Deletes the data of a replica and lets Patroni rebuild it.</summary>
/// <remarks>
/// <para>Use it for a replica that does not start or can no longer follow the leader. Patroni tries the methods in
/// postgresql.create_replica_methods of its patroni.yml in order. The result's Method property names the one that was
/// used.</para>
/// <para>It refuses the leader (LeaderNotReset), and every member while there is no leader (NoLeaderToCopy). It also
/// refuses while a recovery run holds the node (RunHoldsNode).</para>
/// <para>It deletes nothing if the new replica could not replicate: if its replication login fails
/// (ReplicationLoginFails), or if Patroni would restore a backup that is damaged, is followed by a WAL gap, or
/// is not in the primary's history (BackupCannotFollow). It also refuses if this server has WAL that neither the
/// primary nor the archive has (ReplicaHasUniqueWal), unless you specify -DiscardWal. For that it compares their
/// records, also on the same timeline.</para>
/// <para>With -Wait, the command returns when the replica streams. Several members are rebuilt one at a time, and the
/// command waits for each, so that only one standby is missing at a time.</para>
/// </remarks>
/// <example>
/// <code>Reset-PatroniMember pg-siteB -Wait</code>
/// <para>Rebuilds pg-siteB and waits until it streams.</para>
/// </example>
/// <example>
/// <code>
/// Get-PatroniMember | Where-Object State -eq StartFailed |
///     Reset-PatroniMember -Wait -Timeout 4h
/// </code>
/// <para>Rebuilds the members whose PostgreSQL does not start.</para>
/// </example>
/// <seealso cref="GetPatroniMemberCommand"/>
/// <seealso cref="GetPgReplicationStatusCommand"/>
/// <seealso cref="Recovery.RestoreDrSiteCommand"/>
[Cmdlet(VerbsCommon.Reset, "PatroniMember", SupportsShouldProcess = true, ConfirmImpact = ConfirmImpact.High)]
[OutputType(typeof(PatroniReset))]
[NeedsCluster]
public sealed class ResetPatroniMemberCommand : DeploymentCmdlet
{
    private readonly List<string> _names = [];

    /// <summary>Name of the replica.</summary>
    [Parameter(Mandatory = true, Position = 0, ValueFromPipeline = true)]
    [TargetName(TargetKind.PatroniMember)]
    [ArgumentCompleter(typeof(PatroniMemberCompleter))]
    [ValidateNotNullOrEmpty]
    public string Name { get; set; } = "";

    /// <summary>Waits until the replica streams.</summary>
    [Parameter]
    public SwitchParameter Wait { get; set; }

    /// <summary>Maximum wait, such as 4h; up to 49d. Larger databases need more time. Default: 2 hours.</summary>
    [Parameter]
    [Duration(IsLimit = true)]
    [ValidateNotNull]
    public TimeSpan Timeout { get; set; } = TimeSpan.FromHours(2);

    /// <summary>Cancels what Patroni is already doing on the member, such as an earlier reset.</summary>
    [Parameter]
    public SwitchParameter Force { get; set; }

    /// <summary>
    /// Deletes the data even if it has WAL that neither the primary nor the archive has, such as the last transactions
    /// of a former primary.
    /// </summary>
    [Parameter]
    public SwitchParameter DiscardWal { get; set; }

    /// <inheritdoc/>
    protected override Task ProcessAsync(CancellationToken cancellation)
    {
        _names.Add(Name);
        return Task.CompletedTask;
    }

    /// <inheritdoc/>
    protected override async Task EndAsync(CancellationToken cancellation)
    {
        var cluster = await Deployment.Patroni.GetClusterAsync(cancellation);
        var members = _names
            .Select(name => ResetPatroniMember.Of(Deployment, cluster, name).Member.Name).Distinct().ToList();
        foreach (var member in members)
        {
            await ResetAsync(member, Wait || members.Count > 1, cancellation);
        }
    }

    private async Task ResetAsync(string member, bool wait, CancellationToken cancellation)
    {
        var reset = ResetPatroniMember.Of(Deployment, await Deployment.Patroni.GetClusterAsync(cancellation), member);
        if (await ResetGuard.RequireAsync(Deployment, reset, DiscardWal, cancellation) is { } wal)
        {
            WriteWarning($"Only {member} has {wal}. The rebuild deletes this WAL.");
        }

        if (await WalLink.FindWarningAsync(Deployment.Topology, reset.Node, cancellation) is { } link)
        {
            WriteWarning(link);
            if (await WalLink.FindRemovalWarningAsync(Deployment.Topology, reset.Node, cancellation) is { } removal)
            {
                WriteWarning(removal);
            }
        }

        if (AskToChange(reset.Member.Name, "Delete the data of the replica and rebuild it") is not { } permit)
        {
            return;
        }

        var what = $"Rebuilding {reset.Member.Name}";
        using var progress = Progress(what);
        WriteObject(await ServiceWatch.OfPatroniAsync(
            Deployment,
            what,
            [reset.Node],
            stop => reset.RunAsync(permit, Force, wait ? Timeout : null, progress, stop),
            Messages(),
            cancellation));
    }
}
