namespace ZabbixDR.Engine.Checks.Readiness.Cluster;

/// <summary>Exactly one node is a running primary, according to both Patroni and PostgreSQL.</summary>
internal sealed class ClusterPrimary : StateCheck
{
    private const string Expected = "1 running primary";

    public override string Id => "cluster.primary";

    public override string Title => "Exactly one node is the running primary";

    public override string Tries => "Asks PostgreSQL and Patroni on each server whether it is the primary.";

    public override StateParts Parts => StateParts.ServerRoles;

    public override IEnumerable<DrCheck> Evaluate(DeploymentState state, CheckThresholds limits)
    {
        try
        {
            var primary = state.RequireProvenPrimary();
            var actual = $"{primary}, timeline {primary.Postgres.Status!.Timeline}";

            // A node that could not be asked may be a second primary.
            var unknown = state.Servers.Where(server => server.Postgres.Unknown is not null)
                .Select(server => Verdict.Unknown(server.Postgres.Unknown!, Expected) with { Node = server.Name });
            return [Verdict.Pass(primary.Name, Expected, actual), .. unknown];
        }
        catch (DrException failure)
        {
            // If no Patroni answers either, there may still be a primary.
            var isNone = failure.Id == PrimaryRules.NoneId;
            var isKnown = failure.Kind == DrErrorKind.Precondition
                || (isNone && state.Servers.Any(server => server.Patroni.Status is not null));
            return isKnown
                ? [Verdict.Fail(null, Expected, isNone ? "none" : "several", failure.Finding, failure.Remedy)]
                : [Verdict.Unknown(failure, Expected)];
        }
    }
}
