namespace ZabbixDR.Engine.Checks.Readiness;

/// <summary>A check that needs no facts besides the state.</summary>
internal abstract class StateCheck : Check<ValueTuple>
{
    public override string? NotApplicable(DrTopology topology) => Sections.MissingPostgres(topology);

    public sealed override IEnumerable<DrCheck> Evaluate(
        DeploymentState state, ValueTuple facts, CheckThresholds limits) => Evaluate(state, limits);

    /// <inheritdoc cref="Check{TFacts}.Evaluate"/>
    public abstract IEnumerable<DrCheck> Evaluate(DeploymentState state, CheckThresholds limits);

    /// <summary>The result where no single server is known to be the primary.</summary>
    protected static DrCheck WithoutPrimary(DeploymentState state, string expected)
    {
        const string Remedy = "Get-DrScenario shows what has happened.";
        var unread = state.Servers.Where(server => server.IsWriter is null)
            .Select(server => server.Facts.Unknown).FirstOrDefault();
        var finding = state.Writers.Count == 0
            ? "no server accepts writes"
            : $"{state.Writers.Count} servers accept writes";
        return state.Writers.Count == 0 && unread is not null
            ? Verdict.Unknown(unread, expected)
            : Verdict.Fail(null, expected, "none", finding, Remedy);
    }

    /// <summary>The standbys whose hosts answer. <see cref="Unexamined.Hosts"/> reports the others.</summary>
    protected static List<ServerReading> AnsweringStandbys(DeploymentState state) =>
        [.. state.Servers.Except(state.Writers).Where(server => state.Answers(server.Name))];

    protected sealed override Task<ValueTuple> ReadAsync(
        CheckContext context, DeploymentState state, CancellationToken cancellation) =>
        Task.FromResult(default(ValueTuple));
}
