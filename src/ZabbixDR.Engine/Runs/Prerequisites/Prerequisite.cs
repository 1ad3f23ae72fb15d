namespace ZabbixDR.Engine.Runs.Prerequisites;

/// <summary>
/// A login, program or file that a step uses. It is tried before the plan begins. Equal ones are tried once.
/// </summary>
/// <param name="Node">Its node; null if it is on this machine, or on several nodes.</param>
internal abstract record Prerequisite(string? Node)
{
    /// <summary>True if the service comes back without it. A failure is then only a warning.</summary>
    public bool IsOptional { get; init; }

    /// <summary>Tries it. Changes nothing.</summary>
    /// <exception cref="DrException">The step would fail.</exception>
    public abstract Task TryAsync(DeploymentSession deployment, CancellationToken cancellation);
}
