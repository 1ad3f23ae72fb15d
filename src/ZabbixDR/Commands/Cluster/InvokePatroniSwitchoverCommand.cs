using ZabbixDR.Engine.Backups;
using ZabbixDR.Engine.Runs.Waits;

namespace ZabbixDR.Commands.Cluster;

/// <summary>Switches the leader role of a healthy Patroni cluster over to another member.</summary>
/// <remarks>
/// <para>Use it before maintenance on the leader. Patroni stops the old leader first.</para>
/// <para>It refuses if no member can take over (NoCandidate, CandidateUnfit). The new leader must answer and stream,
/// and must not be behind by more than maximum_lag_on_failover. It must be on the same timeline and must not have the
/// tag nofailover. In synchronous mode, it must be a synchronous standby. The command also refuses while a recovery run
/// holds either node (RunHoldsNode).</para>
/// <para>No commit is lost: the primary itself must see the new leader streaming (CandidateMayLackCommits), and an
/// asynchronous one is made synchronous for the switchover. The command refuses while archiving fails (ArchivingFails)
/// or a backup runs (LockHeld).</para>
/// <para>It returns when PostgreSQL itself confirms the new primary and the old one streams from it. Outage is the
/// maximum time in which no server accepted writes, measured by repeated queries to both servers.</para>
/// </remarks>
/// <example>
/// <code>Invoke-PatroniSwitchover</code>
/// <para>Prompts for confirmation, then switches over to the most suitable member.</para>
/// </example>
/// <example>
/// <code>Invoke-PatroniSwitchover -Candidate pg-siteB -WhatIf</code>
/// <para>Shows whether pg-siteB can take over. Changes nothing.</para>
/// </example>
/// <seealso cref="GetPatroniClusterCommand"/>
/// <seealso cref="Recovery.InvokeDrSwitchbackCommand"/>
/// <seealso cref="Recovery.InvokeDrFailoverCommand"/>
[Cmdlet(VerbsLifecycle.Invoke, "PatroniSwitchover", SupportsShouldProcess = true, ConfirmImpact = ConfirmImpact.High)]
[OutputType(typeof(PatroniSwitchover))]
[NeedsCluster]
public sealed class InvokePatroniSwitchoverCommand : DeploymentCmdlet
{
    /// <summary>New leader. Default: the member with the least lag among those that can take over.</summary>
    [Parameter(Position = 0, ValueFromPipeline = true)]
    [TargetName(TargetKind.PatroniMember, Properties = ["Candidate"])]
    [Alias("Name")]
    [ArgumentCompleter(typeof(PatroniMemberCompleter))]
    [ValidateNotNullOrEmpty]
    public string? Candidate { get; set; }

    /// <summary>
    /// Maximum wait for each part of the switchover, such as 10m; up to 49d. Allow more if the old leader has much to
    /// write when it stops. Default: 5 minutes.
    /// </summary>
    [Parameter]
    [Duration(IsLimit = true)]
    [ValidateNotNull]
    public TimeSpan Timeout { get; set; } = TimeSpan.FromMinutes(5);

    /// <summary>Lets a member take over whose tags keep it from being synchronous. It may lack commits.</summary>
    [Parameter]
    public SwitchParameter AcceptLoss { get; set; }

    /// <summary>Switches over although the primary fails to archive its WAL. Take a full backup afterwards.</summary>
    [Parameter]
    public SwitchParameter AcceptWalGap { get; set; }

    /// <inheritdoc/>
    protected override bool TakesOneInput => true;

    /// <inheritdoc/>
    protected override async Task ProcessAsync(CancellationToken cancellation)
    {
        var switchover = await GuardedSwitchover.PrepareAsync(
            Deployment, Candidate, AcceptLoss, AcceptWalGap, cancellation);
        const string Action = "Switch over: no server accepts writes for a few seconds";
        if (AskToChange($"{switchover.Leader} → {switchover.Candidate}", Action) is not { } permit)
        {
            return;
        }

        var what = $"Switching over from {switchover.Leader} to {switchover.Candidate}";
        using var progress = Progress(what);
        WriteObject(await ServiceWatch.OfPatroniAsync(
            Deployment,
            what,
            switchover.Nodes,
            stop => switchover.RunAsync(permit, Timeout, progress, stop),
            Messages(),
            cancellation));
    }
}
