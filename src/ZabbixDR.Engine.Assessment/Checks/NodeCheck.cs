namespace ZabbixDR.Engine.Checks;

/// <summary>
/// A check that asks each node the same question. It uses no state, so it also works on a node that is not yet part of
/// a cluster.
/// </summary>
internal abstract class NodeCheck : IReadinessCheck
{
    public abstract string Id { get; }

    public abstract string Title { get; }

    public abstract string Tries { get; }

    public StateParts Parts => StateParts.None;

    public virtual string? NotApplicable(DrTopology topology) => null;

    public async Task<IReadOnlyList<DrCheck>> RunAsync(CheckContext context, CancellationToken cancellation)
    {
        var answers = await context
            .ReadEachAsync(Nodes(context), (node, stop) => AskAsync(context, node, stop), cancellation)
            .ConfigureAwait(false);
        return [.. answers.Select(answer => answer.Value ?? answer.Unknown(null))];
    }

    /// <exception cref="DrException">The node could not be asked.</exception>
    public abstract Task<DrCheck> AskAsync(CheckContext context, INode node, CancellationToken cancellation);

    /// <summary>The nodes of a readiness check. Default: all.</summary>
    protected virtual IReadOnlyList<INode> Nodes(CheckContext context) => context.Deployment.Nodes.All;
}

/// <summary>A <see cref="NodeCheck"/> in two parts, like <see cref="Check{TFacts}"/>.</summary>
/// <typeparam name="TFacts">The answer of one node.</typeparam>
internal abstract class NodeCheck<TFacts> : NodeCheck
{
    public sealed override async Task<DrCheck> AskAsync(
        CheckContext context, INode node, CancellationToken cancellation)
    {
        var facts = await ReadAsync(context, node, cancellation).ConfigureAwait(false);
        return Evaluate(node.Definition, facts, context.Thresholds);
    }

    public abstract DrCheck Evaluate(DrTopologyNode node, TFacts facts, CheckThresholds limits);

    /// <exception cref="DrException">The node could not be asked.</exception>
    protected abstract Task<TFacts> ReadAsync(CheckContext context, INode node, CancellationToken cancellation);
}
