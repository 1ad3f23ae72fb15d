namespace ZabbixDR.Engine.Checks.Readiness.Server;

/// <summary>No high-availability program manages the server that the topology declares as a single one.</summary>
internal sealed class ServerUnmanaged : StateCheck
{
    private const string Expected = "only systemd starts and stops it";

    public override string Id => "server.manager";

    public override string Title => "No high-availability program manages PostgreSQL";

    public override string Tries =>
        "Single server: looks for the files of Patroni, repmgr, pg_auto_failover and Pacemaker.";

    public override string? NotApplicable(DrTopology topology) => Sections.OnlyObserves(topology);

    public override StateParts Parts => StateParts.ServerRoles;

    public override IEnumerable<DrCheck> Evaluate(DeploymentState state, CheckThresholds limits) =>
        state.Servers.Select(server => server.Instance switch
        {
            { Value.Manager: { Layout: var layout } manager } =>
                Verdict.Fail(server.Name, Expected, manager.Program, layout.Reason, layout.Remedy),
            { Unknown: { } failure } => Verdict.Unknown(failure, Expected),
            _ => Verdict.Pass(server.Name, Expected, Expected),
        });
}
