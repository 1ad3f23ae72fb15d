using ZabbixDR.Engine.Deployment;
using ZabbixDR.Engine.Runs.Plans;

namespace ZabbixDR.Engine.Recovery.Everything;

/// <summary>The request to rebuild a deployment of which only backups are left.</summary>
/// <param name="Node">The node on which PostgreSQL is restored; null for the first one.</param>
/// <param name="Timeline">The timeline to follow; null if the archive has only one end.</param>
public sealed record ClusterRestoreRequest(string? Node, int? Timeline) : RecoveryRequest
{
    /// <summary>For each node, the path of the archive that tells which other services it had; null for none.</summary>
    public IReadOnlyDictionary<string, string>? Archives { get; init; }

    /// <summary>The repository's number; null for the one that reaches furthest.</summary>
    public int? Repository { get; init; }

    internal override Task<DrPlan> PlanAsync(
        DeploymentSession deployment, string run, CancellationToken cancellation) =>
        ClusterRestorePlan.MakeAsync(deployment, this, run, cancellation);
}
