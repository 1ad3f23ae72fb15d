using ZabbixDR.Engine.Checks.Readiness.Cluster;
using ZabbixDR.Engine.Checks.Trials;

namespace ZabbixDR.Engine.Checks.Readiness.Backups;

/// <summary>A single server accepts pgBackRest's login. Archiving works without it, but no backup does.</summary>
internal sealed class BackupLogin : LoginCheck
{
    public override string Id => "backup.login";

    public override string Title => "PostgreSQL accepts a new login from pgBackRest";

    public override string Tries =>
        "Single server: tries pgBackRest's login to the server, whose data directory must be its pg-path.";

    public override string? NotApplicable(DrTopology topology) =>
        Sections.MissingPgBackRest(topology) ?? Sections.OnlyObserves(topology);

    protected override Task<NodeFact<LoginTrial[]>[]> ReadAsync(
        CheckContext context, DeploymentState state, CancellationToken cancellation) => NodeTrials.OnEachAsync(
        state,
        NodeTrials.PgBackRests(context.Deployment),
        "pgBackRest's login",
        node => ClusterLogins.OfPgBackRestAsync(context.Deployment, state, node, cancellation));
}
