using ZabbixDR.Engine.Checks.Trials;

namespace ZabbixDR.Engine.Checks.Readiness.Services;

/// <summary>Each service would start with the files that it has now. A running one does not read them.</summary>
internal sealed class ServiceConfiguration : Check<NodeFact<NextStart>[]>
{
    private const string Expected = "valid";

    public override string Id => "service.configuration";

    public override string Title => "Each service has a valid configuration for its next start";

    public override string Tries => "Asks PostgreSQL (pg_file_settings, pg_hba_file_rules), pgBackRest and "
        + "zabbix_server to read their files. Parses the files of Patroni, etcd and PgBouncer, and checks their "
        + "main settings. Reads the owner and the mode of PostgreSQL's data directory.";

    public override string? NotApplicable(DrTopology topology) => Sections.OnlyObserves(topology);

    public override StateParts Parts => NodeTrials.Parts;

    public override IEnumerable<DrCheck> Evaluate(
        DeploymentState state, NodeFact<NextStart>[] facts, CheckThresholds limits) => facts
        .SelectMany(one => one.Evaluate(start => [EvaluateService(one.Node, one.Service, start)]))
        .DefaultIfEmpty(Verdict.Skipped(null, "the topology file has no service"));

    protected override Task<NodeFact<NextStart>[]> ReadAsync(
        CheckContext context, DeploymentState state, CancellationToken cancellation)
    {
        var (deployment, nodes) = (context.Deployment, context.Deployment.Nodes);
        return NodeTrials.AllAsync(
            On(NodeTrials.Patronis(deployment), "Patroni", NextStart.OfPatroniAsync),
            NodeTrials.OnEachAsync(
                state,
                NodeTrials.SingleServers(deployment),
                "PostgreSQL's data directory",
                node => NextStart.CatchAsync(NextStart.OfDataDirectoryAsync(deployment, node, cancellation))),
            On(nodes.With(NodeRole.Postgres), "PostgreSQL", NextStart.OfPostgresAsync),
            On(nodes.With(NodeRole.Etcd), "etcd", NextStart.OfEtcdAsync),
            On(NodeTrials.Poolers(deployment), "PgBouncer", NextStart.OfPoolerAsync),
            On(NodeTrials.PgBackRests(deployment), "pgBackRest", NextStart.OfPgBackRestAsync),
            On(nodes.With(NodeRole.ZabbixServer), "the Zabbix server", NextStart.OfZabbixAsync));

        Task<NodeFact<NextStart>[]> On(
            IEnumerable<INode> hosts,
            string service,
            Func<DeploymentSession, INode, CancellationToken, Task<NextStart>> validate) => NodeTrials.OnEachAsync(
            state,
            hosts,
            $"{service}'s configuration",
            node => NextStart.CatchAsync(validate(deployment, node, cancellation)));
    }

    private static DrCheck EvaluateService(string? node, string subject, NextStart start) => start switch
    {
        { Faults.Count: > 0 } => Verdict.Fail(
            node,
            Expected,
            "invalid",
            $"{subject} is invalid: {string.Join("; ", start.Faults)}",
            $"Correct it before the service restarts. Compare-DrConfiguration shows what changed on {node}."),
        { Warning: { } warning } => Verdict.Warn(
            node, Expected, "valid, with a warning", $"{subject}: {warning}", "Correct the setting, or remove it."),
        { Unvalidated: { } why } => Unexamined.ByDesign(node, $"{subject} cannot be validated: {why}"),
        _ => Verdict.Pass(node, Expected, $"{subject} is valid"),
    };
}
