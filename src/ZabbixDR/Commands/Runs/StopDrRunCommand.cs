using ZabbixDR.Engine.Runs;

namespace ZabbixDR.Commands.Runs;

/// <summary>Permanently abandons a recovery run, and removes its lock.</summary>
/// <remarks>
/// <para>It records in the run's journal that the run is abandoned, so that nobody can resume it from any management
/// host. It stops the run's work on the nodes, such as a restore, and removes the lock from each node that answers. If
/// the run's process is still alive, that process can no longer change these nodes.</para>
/// <para>It changes no data, and a service that the run has blocked stays blocked. Run Get-DrScenario afterwards. A
/// node that is powered off keeps the lock. When it is back, repeat the command.</para>
/// </remarks>
/// <example>
/// <code>Stop-DrRun 20261122T031500Z-1f3a -Reason 'pg-siteA is lost, ticket 4711'</code>
/// <para>Abandons one run.</para>
/// </example>
/// <example>
/// <code>Stop-DrRun -WhatIf</code>
/// <para>Shows which run holds the lock, and would be abandoned.</para>
/// </example>
/// <seealso cref="ResumeDrRunCommand"/>
/// <seealso cref="UndoDrRunCommand"/>
/// <seealso cref="UnblockDrServiceCommand"/>
/// <seealso href="about_ZabbixDR_Recovery"/>
[Cmdlet(VerbsLifecycle.Stop, "DrRun", SupportsShouldProcess = true, ConfirmImpact = ConfirmImpact.High)]
[OutputType(typeof(DrRun))]
public sealed class StopDrRunCommand : DeploymentCmdlet
{
    /// <summary>Id of the run, from Get-DrRun. Default: the run that holds the lock.</summary>
    [Parameter(Position = 0, ValueFromPipeline = true)]
    [TargetName(TargetKind.Run)]
    [ArgumentCompleter(typeof(RunCompleter))]
    [ValidateNotNullOrEmpty]
    public string? Id { get; set; }

    /// <summary>Why you abandon the run. The text is written to its journal, and to that of each node.</summary>
    [Parameter]
    [ValidateNotNullOrEmpty]
    public string? Reason { get; set; }

    /// <inheritdoc/>
    protected override async Task ProcessAsync(CancellationToken cancellation)
    {
        var run = await AbandonRun.FindAsync(Deployment, Id, cancellation);
        if (AskToChange(run.Effect, "Abandon the run?", $"Permanently abandon run {run.Id}") is not { } permit)
        {
            return;
        }

        var reason = Reason ?? "no reason was given";
        if (await run.RunAsync(permit, reason, stopsWork: true, Messages(), cancellation) is { } abandoned)
        {
            WriteObject(abandoned);
        }

        const string Next = "Follow Get-DrScenario. Then Test-DrReadiness shows the work that the run left unfinished.";
        SayLast(string.Join('\n', [.. run.Left, Next]));
    }
}
