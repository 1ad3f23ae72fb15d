namespace ZabbixDR.Engine.Checks;

/// <summary>
/// A check in two parts. <see cref="ReadAsync"/> tries the real operation, and returns what happened.
/// <see cref="Evaluate"/> is a pure function of that and of the deployment's state, so unit tests can cover it.
/// </summary>
/// <typeparam name="TFacts">What the check needs besides the state.</typeparam>
internal abstract class Check<TFacts> : IReadinessCheck
{
    public abstract string Id { get; }

    public abstract string Title { get; }

    public abstract string Tries { get; }

    public virtual string? NotApplicable(DrTopology topology) => null;

    /// <summary>Default: all parts, without the second round of questions for the causes of faults.</summary>
    public virtual StateParts Parts => StateParts.Etcd | StateParts.Zabbix | StateParts.Backups;

    public async Task<IReadOnlyList<DrCheck>> RunAsync(CheckContext context, CancellationToken cancellation)
    {
        var state = await context.StateAsync(Parts, cancellation).ConfigureAwait(false);
        var facts = await ReadAsync(context, state, cancellation).ConfigureAwait(false);
        return [.. Evaluate(state, facts, context.Thresholds)];
    }

    /// <summary>One result for each subject. A subject that could not be examined is an Error.</summary>
    public abstract IEnumerable<DrCheck> Evaluate(DeploymentState state, TFacts facts, CheckThresholds limits);

    protected abstract Task<TFacts> ReadAsync(
        CheckContext context, DeploymentState state, CancellationToken cancellation);
}
