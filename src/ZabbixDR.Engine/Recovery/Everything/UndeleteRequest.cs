using ZabbixDR.Engine.Runs.Plans;

namespace ZabbixDR.Engine.Recovery.Everything;

/// <summary>The request to bring back what a bucket with versioning had at some time.</summary>
/// <param name="Repository">The repository's number; null for the only one in S3.</param>
/// <param name="Node">The node from which the store is reached; null for the first one with PostgreSQL.</param>
public sealed record UndeleteRequest(DateTimeOffset Time, int? Repository, string? Node) : RecoveryRequest
{
    internal override Task<DrPlan> PlanAsync(
        DeploymentSession deployment, string run, CancellationToken cancellation) =>
        UndeletePlan.MakeAsync(deployment, this, run, cancellation);

    internal override PlanOutline Outline(DrPlan plan) =>
        new("all versions of the objects in the bucket", "no service is stopped", PlanOutline.NoRollback);
}
