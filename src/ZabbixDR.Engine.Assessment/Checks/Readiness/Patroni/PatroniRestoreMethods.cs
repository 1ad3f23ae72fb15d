using ZabbixDR.Engine.Backups.Archiving;

namespace ZabbixDR.Engine.Checks.Readiness.Patroni;

/// <summary>patroni.yml has no method that restores a backup unasked, or that pgBackRest refuses.</summary>
internal sealed class PatroniRestoreMethods : NodeCheck<(string Finding, string Remedy)[]?>
{
    private const string Expected = "no faulty method";

    public override string Id => "patroni.replica-method";

    public override string Title => "Patroni's bootstrap and replica methods use pgBackRest correctly";

    public override string Tries =>
        "Reads the bootstrap and replica methods in Patroni's configuration on each server.";

    public override string? NotApplicable(DrTopology topology) => Sections.MissingPgBackRest(topology);

    public override DrCheck Evaluate(
        DrTopologyNode node, (string Finding, string Remedy)[]? facts, CheckThresholds limits) =>
        facts switch
        {
            null => Verdict.Unknown(node.Name, "Patroni has no configuration file", "See Test-DrTopology."),
            [] => Verdict.Pass(node.Name, Expected, Expected),
            _ => Verdict.Warn(
                node.Name,
                Expected,
                $"{facts.Length} faulty",
                string.Join("; ", facts.Select(fault => fault.Finding)),
                string.Join(' ', facts.Select(fault => fault.Remedy))),
        };

    protected override async Task<(string Finding, string Remedy)[]?> ReadAsync(
        CheckContext context, INode node, CancellationToken cancellation)
    {
        var topology = context.Deployment.Topology;
        var target = new ArchivingTarget(topology.PgBackRest!.Stanza, null);
        return await new SettingsReader(topology, node, cancellation).PatroniAsync()
            .ConfigureAwait(false) is { } patroni
            ? [.. RestoreMethods.Faults(patroni, target).Select(fault => (fault.Finding, fault.Remedy))]
            : null;
    }

    protected override IReadOnlyList<INode> Nodes(CheckContext context) => context.Servers;
}
