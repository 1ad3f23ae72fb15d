using ZabbixDR.Engine.Observation;

namespace ZabbixDR.Engine.Recovery.Steps.Etcd;

/// <summary>Refuses a plan or a step if a member of etcd answers and refuses our login.</summary>
internal static class EtcdAccess
{
    /// <summary>
    /// Before a restore: the run would stop at that login, with Patroni frozen. If no member answers, nothing can be
    /// checked.
    /// </summary>
    /// <exception cref="DrException"><c>EtcdRefusesUs</c>.</exception>
    public static void RequireLogin(DeploymentState state)
    {
        if (Array.Find(state.EtcdEndpoints(), member => member.State == EtcdEndpointState.Refused) is { } refusing)
        {
            throw EtcdRefusesUs(refusing);
        }
    }

    /// <summary>Before etcd is given up for lost: that member may have a quorum with the others.</summary>
    /// <exception cref="DrException"><c>EtcdStateUnknown</c>; a certificate or a secret cannot be read.</exception>
    public static void RequireKnown(DeploymentState state)
    {
        state.RequireEtcdCredentials();
        Array.ForEach(state.EtcdEndpoints(), RequireKnown);
    }

    /// <exception cref="DrException"><c>EtcdStateUnknown</c>.</exception>
    public static void RequireKnown(EtcdEndpoint member)
    {
        if (member.State == EtcdEndpointState.Refused)
        {
            throw EtcdStateUnknown(member);
        }
    }

    /// <error>etcd refuses the login, so it is unknown whether it works.</error>
    private static DrException EtcdStateUnknown(EtcdEndpoint member) => DrException.Refusal(
        DrErrorKind.Authentication,
        member.Name,
        "Checking whether etcd works",
        $"it responds but rejects the login, so it may be healthy: {member.Reason ?? "no reason was given"}",
        "Correct the login first: etcd.user, etcd.password or the certificate in the topology file. "
            + "Do not repair or restore etcd because of this.");

    /// <error>etcd refuses the topology's login, which the recovery needs.</error>
    private static DrException EtcdRefusesUs(EtcdEndpoint member) => DrException.Refusal(
        DrErrorKind.Authentication,
        member.Name,
        "Checking that etcd will accept the login after the restore",
        member.Reason ?? "it rejects the login",
        "Correct the login first. "
            + "If the snapshot itself corrects it, for example with an older password, use -Accept LoginRefused.");
}
