namespace ZabbixDR.Engine.Checks.Readiness.Patroni;

/// <summary>Patroni is not paused. A paused cluster does not fail over, and no recovery starts.</summary>
internal sealed class ClusterUnpaused : StateCheck
{
    private const string Expected = "not paused";

    public override string Id => "patroni.paused";

    public override string Title => "Patroni can fail over";

    public override string Tries => "Asks Patroni's REST API on each server whether the cluster is paused.";

    public override StateParts Parts => StateParts.PatroniCluster | StateParts.Etcd;

    public override IEnumerable<DrCheck> Evaluate(DeploymentState state, CheckThresholds limits) =>
        [state.Patroni is { } cluster ? Evaluate(cluster) : Unexamined.Patroni(state, Expected)];

    internal static DrCheck Evaluate(PatroniCluster cluster)
    {
        const string Finding = "Patroni is paused: no standby takes over if the primary is lost";
        return cluster.Paused
            ? Verdict.Fail(null, Expected, "paused", Finding, "Run Resume-PatroniCluster.")
            : Verdict.Pass(null, Expected, Expected);
    }
}
