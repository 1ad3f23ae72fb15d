namespace ZabbixDR.Engine.Checks.Readiness.Cluster;

/// <summary>A standby follows the primary, Patroni would promote it, and Zabbix could work with its database.</summary>
internal sealed class ClusterCandidate : StateCheck
{
    private const string Expected = "at least 1 that is streaming and may be promoted";
    private const string Remedy = "Without a standby, the loss of the primary takes the service down. "
        + "See Get-PatroniCluster and Get-PgReplicationStatus. Reset-PatroniMember rebuilds a standby.";

    public override string Id => "cluster.standby";

    public override string Title => "A standby can take over";

    public override string Tries =>
        "Applies Patroni's promotion rules to each standby, and queries Zabbix's database there.";

    public override StateParts Parts => StateParts.Zabbix | StateParts.Etcd;

    public override IEnumerable<DrCheck> Evaluate(DeploymentState state, CheckThresholds limits) =>
        Unexamined.Hosts(state, Expected).Prepend(OfCandidate(state));

    private static DrCheck OfCandidate(DeploymentState state)
    {
        if (state.Primary is null)
        {
            return WithoutPrimary(state, Expected);
        }

        if (FailoverCandidate.Among(state, AnsweringStandbys(state)) is not { Next.Name: var next } candidate)
        {
            return Verdict.Fail(null, Expected, "none", "there is no standby that answers", Remedy);
        }

        return candidate switch
        {
            { Obstacle: { } obstacle } => Fail($"Patroni would not promote {next}: {obstacle.Reason}", obstacle.Remedy),
            _ when !state.IsFollowing(candidate.Next) => Fail($"{next} is not streaming", Remedy),
            { Unfit: { } unfit } => Fail(
                $"Zabbix could not work on {next}: {unfit}",
                $"Install the primary's packages on {next}, in the same version and edition, and restart PostgreSQL."),
            { Obstacles: [var unknown, ..] } => Verdict.Unknown(next, unknown.Reason, unknown.Remedy),
            { Unproven: { } failure } => Verdict.Unknown(failure, Expected),
            _ => Verdict.Pass(next, Expected, next),
        };

        DrCheck Fail(string finding, string remedy) => Verdict.Fail(next, Expected, "none", finding, remedy);
    }
}
