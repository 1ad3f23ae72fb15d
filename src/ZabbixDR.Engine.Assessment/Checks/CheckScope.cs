namespace ZabbixDR.Engine.Checks;

/// <summary>One reading of the deployment, which the checks and a report share.</summary>
internal sealed class CheckScope : IAsyncDisposable
{
    private readonly CancellationTokenSource _stop;
    private readonly SharedReads _shared = new();

    public CheckScope(
        DeploymentSession deployment, CheckThresholds thresholds, StateParts parts, CancellationToken cancellation)
    {
        _stop = CancellationTokenSource.CreateLinkedTokenSource(cancellation);
        Context = new CheckContext(deployment, thresholds, _stop.Token) { Parts = parts };
    }

    public CheckContext Context { get; }

    /// <summary>The parts of the state that some readiness checks need.</summary>
    public static StateParts PartsOf(DrTopology topology, IReadOnlyCollection<string> ids) =>
        ReadinessChecks.With(topology, ids).Aggregate(StateParts.None, (all, check) => all | check.Parts);

    /// <inheritdoc cref="SharedReads.Start"/>
    public T Start<T>(Func<T> start) => _shared.Start(start);

    public async ValueTask DisposeAsync()
    {
        await _stop.CancelAsync().ConfigureAwait(false);
        await _shared.DisposeAsync().ConfigureAwait(false);
        _stop.Dispose();
    }
}
