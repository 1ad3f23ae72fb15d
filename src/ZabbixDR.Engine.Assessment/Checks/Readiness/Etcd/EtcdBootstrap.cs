using ZabbixDR.Engine.Checks.Trials;
using ZabbixDR.Engine.Etcd.Config;

namespace ZabbixDR.Engine.Checks.Readiness.Etcd;

/// <summary>
/// Members that have lost their data form an empty cluster if a majority has initial-cluster-state new, which is the
/// default. Patroni then knows no last leader, and may promote a standby that lags.
/// </summary>
internal sealed class EtcdBootstrap : Check<NodeFact<EtcdStartup>[]>
{
    private const string Expected = "initial-cluster-state: existing";

    public override string Id => "etcd.bootstrap";

    public override string Title => "etcd members without data do not form an empty cluster";

    public override string Tries => "Reads initial-cluster-state from the unit and the files of each member.";

    public override string? NotApplicable(DrTopology topology) =>
        Sections.MissingEtcd(topology) ?? Sections.OnlyObserves(topology);

    public override StateParts Parts => StateParts.Nodes;

    public override IEnumerable<DrCheck> Evaluate(
        DeploymentState state, NodeFact<EtcdStartup>[] facts, CheckThresholds limits)
    {
        var founders = facts.Where(one => one.Fact.Value is { } own && own["initial-cluster-state"] != "existing")
            .Select(one => one.Node!).ToList();
        if (founders.Count * 2 <= facts.Length)
        {
            return facts.SelectMany(one => one.Evaluate(_ => []))
                .DefaultIfEmpty(Verdict.Pass(null, Expected, $"{facts.Length - founders.Count} of {facts.Length}"));
        }

        return
        [
            Verdict.Warn(
                null,
                Expected,
                "new",
                $"if {string.Join(", ", founders)} lose their data, they form an empty cluster, and Patroni may then "
                    + "promote a standby that lacks commits",
                "Set initial-cluster-state (ETCD_INITIAL_CLUSTER_STATE) to existing there. No restart is needed."),
        ];
    }

    protected override Task<NodeFact<EtcdStartup>[]> ReadAsync(
        CheckContext context, DeploymentState state, CancellationToken cancellation) => NodeTrials.OnEachAsync(
        state,
        context.Deployment.Nodes.With(NodeRole.Etcd),
        "etcd's configuration",
        node => new SettingsReader(state.Topology, node, cancellation).EtcdAsync());
}
