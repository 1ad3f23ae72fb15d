namespace ZabbixDR.Engine.Checks.Readiness.Patroni;

/// <summary>Patroni's failsafe mode is on. The primary then survives the loss of etcd alone.</summary>
internal sealed class PatroniFailsafe : StateCheck
{
    private const string Expected = "failsafe_mode on";

    public override string Id => "patroni.failsafe";

    public override string Title => "The primary survives the loss of etcd";

    public override string Tries => "Reads the dynamic configuration from Patroni's REST API.";

    public override StateParts Parts => StateParts.PatroniCluster | StateParts.Etcd;

    public override IEnumerable<DrCheck> Evaluate(DeploymentState state, CheckThresholds limits) => [OfMode(state)];

    private static DrCheck OfMode(DeploymentState state) => state.Patroni?.FailsafeMode switch
    {
        true => Verdict.Pass(null, Expected, "on"),
        false => Verdict.Warn(
            null,
            Expected,
            "off",
            "if all of etcd is lost, Patroni demotes a healthy primary",
            "Run Set-PatroniConfiguration -FailsafeMode. No restart is needed."),
        null => Unexamined.Patroni(state, Expected),
    };
}
