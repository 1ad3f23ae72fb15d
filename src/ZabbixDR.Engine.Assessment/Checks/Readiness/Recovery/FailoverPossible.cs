using ZabbixDR.Engine.Recovery.Failover;

namespace ZabbixDR.Engine.Checks.Readiness.Recovery;

/// <summary>Invoke-DrFailover could start after the loss of each site. The check makes its plans.</summary>
internal sealed class FailoverPossible : Check<(string Site, Fact<DrPlan> Plan)[]>
{
    private const string Alarmed = "etcd has an alarm and refuses writes, so no server could take the leader lock";

    public override string Id => "recovery.failover";

    public override string Title => "The service can fail over after the loss of each site";

    public override string Tries =>
        "Plans Invoke-DrFailover for the loss of each site, and tries the logins and programs that its "
        + "steps need on the other site.";

    public override string? NotApplicable(DrTopology topology) =>
        Sections.MissingPatroni(topology) ?? Sections.MissingEtcd(topology) ?? Sections.OnlyObserves(topology)
        ?? (topology.NodesWith(NodeRole.Postgres).DistinctBy(node => node.Site).Count() > 1
            ? null
            : "only one site has a PostgreSQL server");

    public override StateParts Parts => StateParts.Etcd | StateParts.Zabbix | StateParts.Backups;

    public override IEnumerable<DrCheck> Evaluate(
        DeploymentState state, (string Site, Fact<DrPlan> Plan)[] facts, CheckThresholds limits) =>
        from attempt in facts
        let plan = attempt.Plan.Value
        let force = plan?.Request is FailoverRequest { Force: true } ? ", with -Force" : ""
        let expected = $"Invoke-DrFailover can start without site {attempt.Site}"
        let steps = $"without site {attempt.Site}: {plan?.Steps.Count} steps{force}"
        select plan is not null && state.Etcd.Alarmed is { } member
            ? Verdict.Fail(null, expected, "an alarm", Alarmed, member.Reason!)
            : PlanRefusals.Evaluate(null, expected, new(steps, attempt.Plan.Unknown));

    protected override Task<(string Site, Fact<DrPlan> Plan)[]> ReadAsync(
        CheckContext context, DeploymentState state, CancellationToken cancellation)
    {
        return Task.WhenAll(state.Servers.Select(server => server.Node.Site).Distinct().Select(PlanAsync));

        async Task<(string, Fact<DrPlan>)> PlanAsync(string site) => (site, await DrException
            .TryAsync(() => AssumedFailover.MakeAsync(context.Deployment, state, site, cancellation))
            .ConfigureAwait(false));
    }
}
