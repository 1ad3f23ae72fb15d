using ZabbixDR.Pipeline;
using ZabbixDR.Sessions;

namespace ZabbixDR.Commands.Setup;

/// <summary>Disconnects the session from its deployment.</summary>
/// <remarks>It closes the connections to the nodes. If the session is not connected, nothing happens.</remarks>
/// <example>
/// <code>Disconnect-DrDeployment</code>
/// <para>Closes the connections to all nodes.</para>
/// </example>
/// <seealso cref="ConnectDrDeploymentCommand"/>
[Cmdlet(VerbsCommunications.Disconnect, "DrDeployment")]
public sealed class DisconnectDrDeploymentCommand : AsyncCmdlet
{
    /// <inheritdoc/>
    protected override async Task EndAsync(CancellationToken cancellation)
    {
        if (DeploymentStore.Exchange(null) is { } session)
        {
            await session.DisposeAsync();
        }
    }
}
