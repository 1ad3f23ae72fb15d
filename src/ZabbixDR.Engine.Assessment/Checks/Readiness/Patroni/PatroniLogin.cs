namespace ZabbixDR.Engine.Checks.Readiness.Patroni;

/// <summary>Each Patroni accepts changes from this machine. Reading its state needs no login.</summary>
internal sealed class PatroniLogin : NodeCheck<Fact<string>>
{
    public override string Id => "patroni.login";

    public override string Title => "Patroni accepts the REST login";

    public override string Tries => "Sends a request that needs the login to the REST API of each server.";

    public override string? NotApplicable(DrTopology topology) =>
        Sections.MissingPatroni(topology) ?? Sections.OnlyObserves(topology);

    protected override IReadOnlyList<INode> Nodes(CheckContext context) => context.Servers;

    public override DrCheck Evaluate(DrTopologyNode node, Fact<string> facts, CheckThresholds limits) =>
        PlanRefusals.Evaluate(node.Name, "accepted", facts);

    protected override async Task<Fact<string>> ReadAsync(
        CheckContext context, INode node, CancellationToken cancellation) =>
        await DrException.TryAsync(async () =>
        {
            await context.Deployment.Patroni.TryLoginAsync(node, cancellation).ConfigureAwait(false);
            return "accepted";
        }).ConfigureAwait(false);
}
