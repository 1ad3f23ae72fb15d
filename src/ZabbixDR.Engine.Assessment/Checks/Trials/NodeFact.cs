namespace ZabbixDR.Engine.Checks.Trials;

/// <summary>What was read of one service, or why it could not be read. A null node is this machine.</summary>
internal sealed record NodeFact<T>(string? Node, string Service, Fact<T> Fact)
    where T : class
{
    /// <summary>The results of a rule, or an Error that names the service.</summary>
    public IEnumerable<DrCheck> Evaluate(Func<T, IEnumerable<DrCheck>> rule) => Fact.Unknown is { } failure
        ? [Verdict.Unknown(Node, $"{Service} could not be examined: {failure.Finding}", failure.Remedy)
            .Because(failure)]
        : rule(Fact.Value!);
}
