namespace ZabbixDR.Engine.Checks.Readiness.Stanza;

/// <summary>
/// pgBackRest on every database server can read the stanza in every repository. Each server may become the primary, or
/// be restored. pgBackRest's status says nothing about missing WAL.
/// </summary>
internal sealed class StanzaState : Check<IReadOnlyList<RepositoryView>>
{
    private const string Expected = "ok";

    public override string Id => "stanza.status";

    public override string Title => "Every database server can read the stanza in every repository";

    public override string Tries => "Runs pgbackrest info for each repository on each server.";

    public override string? NotApplicable(DrTopology topology) => Sections.MissingPgBackRest(topology);

    public override StateParts Parts => StateParts.None;

    public override IEnumerable<DrCheck> Evaluate(
        DeploymentState state, IReadOnlyList<RepositoryView> facts, CheckThresholds limits) =>
        facts.SelectMany(view => (view.Content.Value?.Failures ?? [view.Content.Unknown!])
            .Select(failure => Evaluate(failure) with { Node = view.Node })
            .DefaultIfEmpty(Verdict.Pass(view.Node, Expected, "ok")));

    protected override Task<IReadOnlyList<RepositoryView>> ReadAsync(
        CheckContext context, DeploymentState state, CancellationToken cancellation) =>
        context.RepositoryViewsAsync(cancellation);

    // A missing or wrong stanza is a Fail. If it could not be read, the result is an Error.
    private static DrCheck Evaluate(DrException failure) =>
        failure.Kind is DrErrorKind.NotFound or DrErrorKind.InvalidData
            ? Verdict.Fail(failure.Node, Expected, failure.Id, failure.Finding, failure.Remedy)
            : Verdict.Unknown(failure, Expected);
}
