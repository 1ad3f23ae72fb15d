using ZabbixDR.Engine.Runs.Locks;

namespace ZabbixDR.Commands.Runs;

/// <summary>Removes the deployment's lock from a node, to abandon the recovery run that holds it.</summary>
/// <remarks>
/// The run is recorded as abandoned, and can never be resumed. Everything stays as the run left it: a service that the
/// run has blocked stays blocked, and a restore keeps running. Stop-DrRun abandons a run on all nodes at once, and
/// stops such work. If a command of the old run is still running on the node, Remove-DrLock waits for it to finish. It
/// returns the lock that was removed.
/// </remarks>
/// <example>
/// <code>Get-DrLock | Where-Object Run | Remove-DrLock -Reason 'Restored by hand, ticket 4711'</code>
/// <para>Removes the lock from every locked node.</para>
/// </example>
/// <seealso cref="GetDrLockCommand"/>
/// <seealso cref="StopDrRunCommand"/>
/// <seealso cref="ResumeDrRunCommand"/>
/// <seealso cref="UndoDrRunCommand"/>
/// <seealso href="about_ZabbixDR_Recovery"/>
[Cmdlet(VerbsCommon.Remove, "DrLock", SupportsShouldProcess = true, ConfirmImpact = ConfirmImpact.High)]
[OutputType(typeof(DrLock))]
public sealed class RemoveDrLockCommand : DeploymentCmdlet
{
    /// <summary>Name of the node.</summary>
    [Parameter(Mandatory = true, Position = 0, ValueFromPipeline = true)]
    [TargetName(TargetKind.LockedNode)]
    [ArgumentCompleter(typeof(NodeCompleter))]
    [ValidateNotNullOrEmpty]
    public string Node { get; set; } = "";

    /// <summary>Why you abandon the run. The text is written to the system journal of the node.</summary>
    [Parameter(Mandatory = true)]
    [ValidateNotNullOrEmpty]
    public string Reason { get; set; } = "";

    /// <inheritdoc/>
    protected override async Task ProcessAsync(CancellationToken cancellation)
    {
        var node = Deployment.Nodes.Get(Node);
        var held = await DeploymentLock.ReadAsync(node, cancellation);
        if (held.Run is null)
        {
            WriteWarning($"{node.Name} is not locked.");
            return;
        }

        var action = $"Remove the lock of run {held.Run}, taken by {held.Owner} at {held.Since:u}";
        if (AskToChange(node.Name, action) is { } permit)
        {
            WriteObject(await DeploymentLock.BreakAsync(Deployment, node, permit, Reason, Messages(), cancellation));
        }
    }
}
