using ZabbixDR.Engine.Deployment;
using ZabbixDR.Engine.Etcd;
using ZabbixDR.Engine.Etcd.Transport;

namespace ZabbixDR.Engine.Recovery.Steps.Etcd;

/// <summary>
/// Checks that etcd will accept our login after the restore. Otherwise the run would stop there, with Patroni frozen.
/// </summary>
internal static class EtcdAccess
{
    /// <summary>Checks the login at all members that answer now. If none answers, nothing can be checked.</summary>
    /// <param name="deployment">The deployment.</param>
    /// <param name="key">A key that the run will delete; null for none.</param>
    /// <param name="cancellation">Cancels the operation.</param>
    /// <exception cref="DrException">
    /// <c>EtcdRefusesUs</c>, <c>EtcdPermissionDenied</c>; <c>EtcdCertificateUnreadable</c> for a file on this machine.
    /// </exception>
    public static async Task RequireAsync(DeploymentSession deployment, string? key, CancellationToken cancellation)
    {
        var nodes = deployment.Nodes.With(NodeRole.Etcd);
        var looking = nodes.Select(node => deployment.Etcd.LookAsync(node.Name, cancellation));
        var found = await Task.WhenAll(looking).ConfigureAwait(false);
        if (Array.Find(found, member => member.State == EtcdEndpointState.Refused) is { } refusing)
        {
            throw EtcdRefusesUs(refusing);
        }

        if (key is not null && Array.Find(found, member => member.State == EtcdEndpointState.Healthy) is { } healthy)
        {
            await deployment.Etcd.WithAsync(healthy.Name, RequireDeletableAsync, cancellation).ConfigureAwait(false);
        }

        async Task<bool> RequireDeletableAsync(EtcdConnection connection)
        {
            await EtcdKeys.RequireDeletableAsync(connection, key, cancellation).ConfigureAwait(false);
            return true;
        }
    }

    /// <error>etcd refuses the topology's login, which the recovery needs.</error>
    private static DrException EtcdRefusesUs(EtcdEndpoint member) => DrException.Of(
        DrErrorKind.Authentication,
        member.Name,
        "Checking that etcd will accept our login after the restore",
        member.Reason ?? "it refuses our login",
        "Correct the login first. Nothing was changed. "
            + "If the snapshot itself corrects it, for example with an older password, give -Force.");
}
