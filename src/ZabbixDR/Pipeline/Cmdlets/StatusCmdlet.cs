using ZabbixDR.Engine.Deployment;
using ZabbixDR.Engine.Observation;

namespace ZabbixDR.Pipeline.Cmdlets;

/// <summary>A cmdlet that reads the state of the whole deployment at once.</summary>
public abstract class StatusCmdlet : DeploymentCmdlet
{
    /// <summary>
    /// Maximum time to wait for all answers together, such as 10s; up to 49d. Default: 3.5 seconds. If a host is
    /// running but answers late, its pending queries get another 15 seconds. Both defaults grow with
    /// access.connectTimeout.
    /// </summary>
    [Parameter]
    [Duration(IsLimit = true)]
    public TimeSpan Timeout { get; set; } = ReadDeployment.DefaultTimeLimit;

    private protected TimeSpan TimeLimit => GivenOr(Timeout, Deployment.Limits().Usual);

    /// <summary>Reads the state.</summary>
    protected Task<DeploymentState> ReadAsync(CancellationToken cancellation) =>
        ReadDeployment.RunAsync(Deployment, TimeLimit, cancellation);
}
