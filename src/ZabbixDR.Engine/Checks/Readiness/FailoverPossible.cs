using ZabbixDR.Engine.Observation;
using ZabbixDR.Engine.Recovery.Failover;

namespace ZabbixDR.Engine.Checks.Readiness;

/// <summary>Invoke-DrFailover could start after the loss of each site. The check makes its plans.</summary>
internal sealed class FailoverPossible : ICheck
{
    public string Id => "recovery.failover";

    public string Title => "The service can fail over after the loss of each site";

    public string? NotApplicable(DrTopology topology) =>
        Sections.MissingPatroni(topology) ?? Sections.MissingEtcd(topology) ?? Sections.OnlyObserves(topology)
        ?? (topology.NodesWith(NodeRole.Postgres).DistinctBy(node => node.Site).Count() > 1
            ? null
            : "only one site has a PostgreSQL server");

    public async Task<IReadOnlyList<DrCheck>> RunAsync(CheckContext context, CancellationToken cancellation)
    {
        var state = await context.StateAsync(cancellation).ConfigureAwait(false);
        var sites = state.Servers.Select(server => server.Node.Site).Distinct();
        return await Task.WhenAll(sites.Select(site => JudgeAsync(context, state, site, cancellation)))
            .ConfigureAwait(false);
    }

    private static async Task<DrCheck> JudgeAsync(
        CheckContext context, DeploymentState state, string site, CancellationToken cancellation)
    {
        var expected = $"Invoke-DrFailover can start without site {site}";
        var (result, failure) = await DrException.TryAsync(() => PlanRefusals.JudgeAsync(null, expected, async () =>
        {
            var plan = await AssumedFailover.MakeAsync(context.Deployment, state, site, cancellation)
                .ConfigureAwait(false);
            var force = plan.Request is FailoverRequest { Force: true } ? ", with -Force" : "";
            return $"without site {site}: {plan.Steps.Count} steps{force}";
        })).ConfigureAwait(false);
        return result ?? Verdict.Unknown(failure!, expected);
    }
}
