using ZabbixDR.Engine.Backups.Archiving;
using ZabbixDR.Engine.Nodes;
using ZabbixDR.Engine.Patroni.Config;

namespace ZabbixDR.Engine.Checks.Readiness;

/// <summary>patroni.yml has no method that restores a backup unasked, or that pgBackRest refuses.</summary>
internal sealed class PatroniRestoreMethods : NodeCheck
{
    private const string Expected = "no faulty method";

    public override string Id => "patroni.replica-method";

    public override string Title => "Patroni's bootstrap and replica methods use pgBackRest correctly";

    public override string? NotApplicable(DrTopology topology) => Sections.MissingPgBackRest(topology);

    public override async Task<DrCheck> AskAsync(CheckContext context, INode node, CancellationToken cancellation)
    {
        var topology = context.Deployment.Topology;
        try
        {
            if (await PatroniOnNode.ReadAsync(topology, node, cancellation).ConfigureAwait(false) is not { } patroni)
            {
                return Verdict.Unknown(node.Name, "Patroni has no configuration file", "See Test-DrTopology.");
            }

            var faults = RestoreMethods.Faults(patroni, new(topology.PgBackRest!.Stanza, null)).ToList();
            return faults.Count == 0 ? Verdict.Pass(node.Name, Expected, Expected) : Verdict.Warn(
                node.Name,
                Expected,
                $"{faults.Count} faulty",
                string.Join("; ", faults.Select(fault => fault.Finding)),
                string.Join(' ', faults.Select(fault => fault.Remedy)));
        }
        catch (DrException failure) when (failure.Kind == DrErrorKind.Permission)
        {
            return Verdict.Skipped(node.Name, "the login user may not read Patroni's configuration");
        }
    }

    protected override IReadOnlyList<INode> Nodes(CheckContext context) => context.Servers;
}
