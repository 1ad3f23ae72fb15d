namespace ZabbixDR.Engine.Runs.Prerequisites;

/// <summary>
/// An etcd member accepts the topology's certificate and login. Without a quorum, etcd verifies no password: it is then
/// only read.
/// </summary>
internal sealed record EtcdLoginNeeded(string Node) : Prerequisite(Node)
{
    public override async Task TryAsync(DeploymentSession deployment, CancellationToken cancellation)
    {
        _ = deployment.Etcd.Password(cancellation);
        var member = await deployment.Etcd.LookAsync(Node!, cancellation).ConfigureAwait(false);
        if (member.State == EtcdEndpointState.Refused)
        {
            throw EtcdRefusesUs(member.Reason);
        }
    }

    /// <error>etcd refuses the topology's login, which the recovery needs.</error>
    private DrException EtcdRefusesUs(string? reason) => DrException.Refusal(
        DrErrorKind.Authentication,
        Node,
        "Logging in to etcd",
        reason ?? "it refuses the login",
        "Correct the etcd section of the topology file.");
}
