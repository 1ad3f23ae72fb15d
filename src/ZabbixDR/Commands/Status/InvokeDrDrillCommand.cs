using ZabbixDR.Engine.Status;

namespace ZabbixDR.Commands.Status;

/// <summary>Rehearses the loss of a site while the service keeps running.</summary>
/// <remarks>
/// <para>The command needs a cluster. The site stays online, and production is not changed. The rehearsal has these
/// parts:</para>
/// <list type="bullet">
/// <item>It computes what would happen, as Test-DrSurvival does.</item>
/// <item>If the service would not come back automatically, it creates the plan of Invoke-DrFailover for this loss. The
/// Plan property contains it: read it once during normal operation.</item>
/// <item>It looks for the programs of your hooks on the management host. It does not run them: your command would fence
/// the site.</item>
/// <item>It restores the newest backup to a temporary instance at another site, and queries it, as
/// Invoke-PgRestoreDrill does.</item>
/// </list>
/// <para>Test-DrReadiness and Get-DrRecoveryObjective use the time of this restore. If all backups are on a host of the
/// lost site, the command refuses (BackupsLostToo). If a part fails, it returns the result and an error
/// (DrillFailed).</para>
/// </remarks>
/// <example>
/// <code>Invoke-DrDrill</code>
/// <para>Rehearses the loss of the site that has the primary now.</para>
/// </example>
/// <example>
/// <code>(Invoke-DrDrill B).Checks | Format-Table Id, Status, Finding</code>
/// <para>Rehearses the loss of site B, and shows each part.</para>
/// </example>
/// <example>
/// <code>Test-DrSurvival site* | Invoke-DrDrill</code>
/// <para>Rehearses the loss of each site, one after the other.</para>
/// </example>
/// <seealso cref="TestDrSurvivalCommand"/>
/// <seealso cref="Recovery.InvokePgRestoreDrillCommand"/>
/// <seealso cref="Recovery.InvokeDrFailoverCommand"/>
/// <seealso cref="Evidence.GetDrRecoveryObjectiveCommand"/>
[Cmdlet(VerbsLifecycle.Invoke, "DrDrill", SupportsShouldProcess = true, ConfirmImpact = ConfirmImpact.Medium)]
[OutputType(typeof(DrDrill))]
[NeedsCluster]
public sealed class InvokeDrDrillCommand : DeploymentCmdlet
{
    /// <summary>Site that is assumed to be lost. Default: the site of the primary.</summary>
    [Parameter(Position = 0, ValueFromPipeline = true)]
    [TargetName(TargetKind.Site)]
    [ArgumentCompleter(typeof(SiteCompleter))]
    [ValidateNotNullOrEmpty]
    public string? Site { get; set; }

    /// <summary>
    /// Node on which the backup is restored. Default: the first one at another site that is suitable.
    /// </summary>
    [Parameter]
    [ArgumentCompleter(typeof(NodeCompleter))]
    [ValidateNotNullOrEmpty]
    public string? Node { get; set; }

    /// <inheritdoc/>
    protected override async Task ProcessAsync(CancellationToken cancellation)
    {
        var rehearsal = await RehearseSiteLoss.PrepareAsync(Deployment, Site, Node, cancellation);
        if (AskToChange(rehearsal.Question) is not { } permit)
        {
            return;
        }

        using var progress = Progress($"Restore drill on {rehearsal.Node.Name}");
        var drill = await rehearsal.RunAsync(permit, progress, Messages(), cancellation);
        WriteObject(drill);
        if (!drill.Passed)
        {
            WriteFailure(RehearseSiteLoss.DrillFailed(drill));
        }
    }
}
