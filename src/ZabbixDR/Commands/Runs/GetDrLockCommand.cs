using ZabbixDR.Engine.Nodes;
using ZabbixDR.Engine.Runs.Locks;

namespace ZabbixDR.Commands.Runs;

/// <summary>Shows which recovery run holds the deployment's lock, for each node.</summary>
/// <remarks>
/// <para>A run takes the lock on every node that answers. If it is interrupted or fails, it keeps the lock, so that
/// nobody else changes what is half done. Get-DrScenario shows whether to resume, undo or abandon it.</para>
/// <para>FencingNumber is the fencing token: the highest number ever issued on the node. The node refuses commands of a
/// run with a lower number.</para>
/// </remarks>
/// <example>
/// <code>Get-DrLock</code>
/// <para>Lists the lock of every node.</para>
/// </example>
/// <seealso cref="GetDrRunCommand"/>
/// <seealso cref="ResumeDrRunCommand"/>
/// <seealso cref="RemoveDrLockCommand"/>
[Cmdlet(VerbsCommon.Get, "DrLock")]
[OutputType(typeof(DrLock))]
public sealed class GetDrLockCommand : ObservedNodesCmdlet
{
    /// <inheritdoc/>
    protected override async Task EndAsync(CancellationToken cancellation)
    {
        await foreach (var outcome in ChosenNodes().ForEachAsync(
            DeploymentLock.ReadAsync, NodeFanOut.DefaultThrottleLimit, cancellation))
        {
            if (outcome.Failure is { } failure)
            {
                WriteFailure(failure);
            }
            else
            {
                WriteObject(outcome.Value);
            }
        }
    }
}
