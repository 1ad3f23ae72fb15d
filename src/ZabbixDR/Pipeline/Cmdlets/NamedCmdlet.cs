namespace ZabbixDR.Pipeline.Cmdlets;

/// <summary>
/// A cmdlet for objects with names. It works on the named or piped objects together, or on all objects.
/// </summary>
public abstract class NamedCmdlet : DeploymentCmdlet
{
    /// <summary>The names from the user.</summary>
    protected NameFilter Names { get; } = new();

    /// <summary>The parameter that takes names from the command line and the pipeline.</summary>
    protected abstract string[]? Given { get; }

    /// <inheritdoc/>
    protected override Task ProcessAsync(CancellationToken cancellation)
    {
        Names.Add(Given);
        return Task.CompletedTask;
    }
}
