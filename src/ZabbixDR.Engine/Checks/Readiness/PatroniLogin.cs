using ZabbixDR.Engine.Nodes;

namespace ZabbixDR.Engine.Checks.Readiness;

/// <summary>Each Patroni accepts changes from this machine. Reading its state needs no login.</summary>
internal sealed class PatroniLogin : NodeCheck
{
    public override string Id => "patroni.login";

    public override string Title => "Patroni accepts the REST login";

    public override string? NotApplicable(DrTopology topology) =>
        Sections.MissingPatroni(topology) ?? Sections.OnlyObserves(topology);

    protected override IReadOnlyList<INode> Nodes(CheckContext context) => context.Servers;

    public override Task<DrCheck> AskAsync(CheckContext context, INode node, CancellationToken cancellation) =>
        PlanRefusals.JudgeAsync(node.Name, "accepted", async () =>
        {
            await context.Deployment.Patroni.TryLoginAsync(node, cancellation).ConfigureAwait(false);
            return "accepted";
        });
}
