namespace ZabbixDR.Engine.Deployment;

/// <summary>Finds the <see cref="AnswerLimits"/> of a deployment.</summary>
public static class DeploymentLimits
{
    /// <summary>The limits that follow from its topology.</summary>
    public static AnswerLimits Limits(this DeploymentSession deployment) =>
        new(deployment.Topology.Access.ConnectTimeout);
}
