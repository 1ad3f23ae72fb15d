namespace ZabbixDR.Engine.Checks.Readiness.Server;

/// <summary>A single server accepts writes, and is the instance that the topology describes.</summary>
internal sealed class ServerRunning : StateCheck
{
    private const string Expected = "accepts writes";

    public override string Id => "server.running";

    public override string Title => "PostgreSQL accepts writes, and is the instance in the topology";

    public override string Tries => "Single server: asks PostgreSQL whether it accepts writes. With the Operate "
        + "profile, compares its data directory, configuration directory and unit with the topology.";

    public override StateParts Parts => StateParts.ServerRoles;

    public override IEnumerable<DrCheck> Evaluate(DeploymentState state, CheckThresholds limits) =>
        state.Servers.Select(server => server switch
        {
            _ when (server.Postgres.Unknown ?? server.Instance.Unknown) is { } failure =>
                Verdict.Unknown(failure, Expected),
            { Instance.Value: { Manager: null, Objection: { } other } } =>
                Verdict.Fail(server.Name, Expected, "another instance", other.Finding, other.Remedy),
            { Postgres.Status: { IsInRecovery: false } status } =>
                Verdict.Pass(server.Name, Expected, $"{Expected}, timeline {status.Timeline}"),
            { Postgres.Evidence: var evidence } => Verdict.Fail(
                server.Name, Expected, "it does not", $"PostgreSQL {evidence}", "Get-DrScenario shows what to do."),
        });
}
