namespace ZabbixDR.Engine.Deployment;

/// <summary>
/// How long a reading of the deployment waits for answers. All limits grow with access.connectTimeout. None shrinks
/// with it: a fast network makes no service faster.
/// </summary>
/// <param name="connectTimeout">The setting; null for its default.</param>
public sealed class AnswerLimits(TimeSpan? connectTimeout)
{
    private readonly double _factor = Math.Max(1, connectTimeout / AccessSettings.DefaultConnectTimeout ?? 1);

    /// <summary>For all answers together. A dead site delays a reading by this time.</summary>
    public TimeSpan Usual => TimeSpan.FromSeconds(3.5 * _factor);

    /// <summary>For the answers of a host that is on, but slow.</summary>
    public TimeSpan Longer => TimeSpan.FromSeconds(15 * _factor);

    /// <summary>For the other servers to report that they accept writes too, once a primary is proven.</summary>
    public TimeSpan Grace => TimeSpan.FromSeconds(3 * _factor);

    /// <summary>For a TCP handshake. A lost SYN is repeated after one second (RFC 6298).</summary>
    public TimeSpan Handshake => Usual / 2;
}

/// <summary>Finds the <see cref="AnswerLimits"/> of a deployment.</summary>
public static class DeploymentLimits
{
    /// <summary>The limits that follow from its topology.</summary>
    public static AnswerLimits Limits(this DeploymentSession deployment) =>
        new(deployment.Topology.Access.ConnectTimeout);
}
