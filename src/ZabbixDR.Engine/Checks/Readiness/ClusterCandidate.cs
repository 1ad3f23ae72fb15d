using ZabbixDR.Engine.Cluster;

namespace ZabbixDR.Engine.Checks.Readiness;

/// <summary>A standby streams from the primary and may be promoted.</summary>
internal sealed class ClusterCandidate : ICheck
{
    private const string Expected = "at least 1 that streams and may be promoted";
    private const string Remedy = "Without a standby, the loss of the primary ends the service. "
        + "See Get-PatroniCluster and Get-PgReplicationStatus. Reset-PatroniMember rebuilds a standby.";

    public string Id => "cluster.standby";

    public string Title => "A standby can take over";

    public string? NotApplicable(DrTopology topology) => Sections.MissingPatroni(topology);

    public async Task<IReadOnlyList<DrCheck>> RunAsync(CheckContext context, CancellationToken cancellation)
    {
        var cluster = await context.ClusterAsync(cancellation).ConfigureAwait(false);
        var idle = new List<string>();
        foreach (var member in cluster.Members.Where(MayStream))
        {
            var node = PatroniTarget.Of(context.Deployment, cluster, member.Name).Node;
            var receiver = await context.Deployment.Postgres.GetReceiverAsync(node, cancellation).ConfigureAwait(false);
            if (receiver is not { Status: "streaming" })
            {
                idle.Add(member.Name);
            }
        }

        return [Judge(cluster, idle)];
    }

    /// <param name="cluster">The cluster.</param>
    /// <param name="idle">The members whose PostgreSQL reports that it receives no stream.</param>
    internal static DrCheck Judge(PatroniCluster cluster, params IReadOnlyList<string> idle)
    {
        var standbys = cluster.Members.Where(member => !member.IsPrimary).ToList();
        var able = standbys.Where(member => WhyNot(member, cluster, idle) is null).ToList();
        if (able.Count > 0)
        {
            return Verdict.Pass(able[0].Name, Expected, string.Join(", ", able));
        }

        var reasons = standbys.Select(member => $"{member.Name} {WhyNot(member, cluster, idle)}");
        var finding = standbys.Count == 0 ? "there is no standby" : string.Join("; ", reasons);
        return Verdict.Fail(standbys.FirstOrDefault()?.Name, Expected, "none", finding, Remedy);
    }

    // Before 3.0.4, Patroni calls a standby running whether it streams or not.
    private static bool MayStream(PatroniMember member) =>
        member is { IsPrimary: false, IsAnswering: true, State: PatroniState.Running }
        && Version.TryParse(member.PatroniVersion, out var version) && version < new Version(3, 0, 4);

    private static string? WhyNot(PatroniMember one, PatroniCluster cluster, IReadOnlyList<string> idle) => one switch
    {
        { IsAnswering: false } => $"does not answer ({one.Reason})",
        { State: not PatroniState.Streaming } when !MayStream(one) || idle.Contains(one.Name) =>
            $"is in state {one.State} and does not stream",
        _ when "true".Equals(one.Tags.GetValueOrDefault("nofailover"), StringComparison.OrdinalIgnoreCase) =>
            "has the tag nofailover",
        { LagBytes: { } lag } when lag > cluster.MaximumLagOnFailover =>
            $"is {ByteSize.ToText(lag)} behind, more than maximum_lag_on_failover",
        _ => null,
    };
}
