namespace ZabbixDR.Engine.Checks.Readiness.Cluster;

/// <summary>Names a layout that is not supported. The other checks would only report its effects.</summary>
internal sealed class ClusterLayout : StateCheck
{
    private const string CheckId = "cluster.layout";
    private const string Expected = "one Patroni cluster on etcd";

    public override string Id => CheckId;

    public override string Title => "The servers are one Patroni cluster, in a layout that ZabbixDR supports";

    public override string Tries =>
        "Asks each Patroni for its scope and for standby_cluster, and reads the DCS and citus in its configuration.";

    public override StateParts Parts => StateParts.ServerDetails;

    public static DrCheck FindingOf(string? node, UnsupportedLayout layout) =>
        Verdict.Fail(node, Expected, "not supported", layout.Reason, layout.Remedy) with { Id = CheckId };

    public override string? NotApplicable(DrTopology topology) =>
        Sections.MissingPatroni(topology) ?? Sections.OnlyObserves(topology);

    public override IEnumerable<DrCheck> Evaluate(DeploymentState state, CheckThresholds limits) =>
        UnsupportedLayout.OfCluster(state) is { } layout
            ? [FindingOf(null, layout)]
            : state.Servers.Select(OfServer).OfType<DrCheck>().DefaultIfEmpty(state.Patroni?.IsStandbyCluster is null
                ? Unexamined.Patroni(state, Expected)
                : Verdict.Pass(null, Expected, Expected));

    private static DrCheck? OfServer(ServerReading server)
    {
        if (UnsupportedLayout.OfServer(server) is { } layout)
        {
            return FindingOf(server.Name, layout);
        }

        return (server.Patroni.Failure ?? server.Settings.Unknown) is { } failure
            ? Verdict.Unknown(failure, Expected) with { Node = server.Name }
            : null;
    }
}
