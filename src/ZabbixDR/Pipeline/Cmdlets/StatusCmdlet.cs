using System.Management.Automation;
using ZabbixDR.Engine.Observation;
using ZabbixDR.Pipeline.Parameters;

namespace ZabbixDR.Pipeline.Cmdlets;

/// <summary>A cmdlet that reads the state of the whole deployment at once.</summary>
public abstract class StatusCmdlet : DeploymentCmdlet
{
    /// <summary>
    /// Maximum time to wait for all answers together, such as 10s; up to 49d. Default: 3.5 seconds. If a host is on but
    /// answers later, the command asks everything again and waits up to 15 seconds.
    /// </summary>
    [Parameter]
    [Duration(IsLimit = true)]
    public TimeSpan Timeout { get; set; } = ReadDeployment.DefaultTimeLimit;

    /// <summary>Reads the state.</summary>
    protected Task<DeploymentState> ReadAsync(CancellationToken cancellation) =>
        ReadDeployment.RunAsync(Deployment, Timeout, cancellation);
}
