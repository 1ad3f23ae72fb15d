namespace ZabbixDR.Engine.Checks.Readiness.Etcd;

/// <summary>Every etcd member is healthy. One result for each member.</summary>
internal sealed class EtcdEndpoints : StateCheck
{
    private const string Expected = "healthy";
    private const string Remedy = "See Test-EtcdEndpoint, and etcd's journal on the node. "
        + "Patroni needs a majority of healthy members.";

    public override string Id => "etcd.endpoints";

    public override string Title => "Every etcd member is healthy";

    public override string Tries => "Logs in to each member, performs a linearizable read, and reads its alarms.";

    public override string? NotApplicable(DrTopology topology) => Sections.MissingEtcd(topology);

    public override StateParts Parts => StateParts.Etcd;

    public override IEnumerable<DrCheck> Evaluate(DeploymentState state, CheckThresholds limits) =>
        state.Readings.Etcd.Select(member => state.Etcd.SecondCluster.Contains(member)
            ? Verdict.Fail(member.Name, Expected, "second cluster", "it serves a second cluster", "Run Get-DrScenario.")
            : Evaluate(member.Endpoint).Because(member.Endpoint.Version is null ? member.Members.Unknown : null));

    internal static DrCheck Evaluate(EtcdEndpoint endpoint) => endpoint.State switch
    {
        EtcdEndpointState.Healthy => Verdict.Pass(endpoint.Name, Expected, "healthy"),
        EtcdEndpointState.Unhealthy =>
            Verdict.Fail(endpoint.Name, Expected, "unhealthy", endpoint.Reason ?? "it is unhealthy", Remedy),
        _ => Verdict.Unknown(endpoint.Name, endpoint.Reason ?? "no answer", Remedy) with { Expected = Expected },
    };
}
