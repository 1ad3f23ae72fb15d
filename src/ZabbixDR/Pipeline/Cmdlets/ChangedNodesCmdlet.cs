namespace ZabbixDR.Pipeline.Cmdlets;

/// <summary>A cmdlet that changes nodes.</summary>
public abstract class ChangedNodesCmdlet : NodesCmdlet
{
    /// <summary>
    /// Names of the nodes. Wildcards are permitted. Default: all nodes on which the command can work.
    /// </summary>
    [Parameter(Position = 0, ValueFromPipeline = true)]
    [TargetName(TargetKind.Node)]
    [ArgumentCompleter(typeof(NodeCompleter))]
    [SupportsWildcards]
    [Alias("Name")]
    [ValidateNotNullOrEmpty]
    public string[]? Node { get; set; }

    /// <inheritdoc/>
    protected sealed override string[]? Given => Node;

    /// <summary>Ends the command before it changes any node.</summary>
    protected sealed override void TellUnknown(DrException failure) => throw failure;
}
