namespace ZabbixDR.Pipeline.Cmdlets;

/// <summary>A cmdlet that reads from nodes.</summary>
public abstract class ObservedNodesCmdlet : NodesCmdlet
{
    /// <summary>
    /// Names of the nodes. Wildcards are permitted. Default: all nodes on which the command can work.
    /// </summary>
    [Parameter(Position = 0, ValueFromPipeline = true)]
    [TargetName(TargetKind.NodeOfAnything)]
    [ArgumentCompleter(typeof(NodeCompleter))]
    [SupportsWildcards]
    [Alias("Name")]
    [ValidateNotNullOrEmpty]
    public string[]? Node { get; set; }

    /// <inheritdoc/>
    protected sealed override string[]? Given => Node;

    /// <summary>Writes an error. The other nodes are read.</summary>
    protected sealed override void TellUnknown(DrException failure) => WriteFailure(failure);
}
