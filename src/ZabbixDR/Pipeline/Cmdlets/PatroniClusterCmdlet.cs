namespace ZabbixDR.Pipeline.Cmdlets;

/// <summary>A cmdlet that changes the Patroni cluster as a whole.</summary>
public abstract class PatroniClusterCmdlet : DeploymentCmdlet
{
    /// <summary>
    /// Name of the cluster in Patroni. Any cluster other than that of the deployment is refused
    /// (PatroniClusterUnknown). Default: the cluster of the deployment.
    /// </summary>
    [Parameter(ValueFromPipeline = true)]
    [TargetName(TargetKind.PatroniCluster)]
    [ArgumentCompleter(typeof(PatroniScopeCompleter))]
    [ValidateNotNullOrEmpty]
    public string? Scope { get; set; }

    /// <inheritdoc/>
    protected sealed override bool TakesOneInput => true;

    /// <inheritdoc/>
    protected sealed override Task ProcessAsync(CancellationToken cancellation)
    {
        var own = Deployment.Patroni.Settings.Scope;
        return Scope is null || Scope == own ? WorkAsync(cancellation) : throw PatroniClusterUnknown(Scope, own);
    }

    /// <summary>Works on the deployment's cluster.</summary>
    protected abstract Task WorkAsync(CancellationToken cancellation);

    /// <error>The named Patroni cluster is not that of the deployment.</error>
    private static DrException PatroniClusterUnknown(string scope, string own) => DrException.Of(
        DrErrorKind.NotFound,
        null,
        $"Looking for the Patroni cluster {scope}",
        $"the cluster of this deployment is {own}",
        "Connect to the right deployment, or give its -Topology.");
}
