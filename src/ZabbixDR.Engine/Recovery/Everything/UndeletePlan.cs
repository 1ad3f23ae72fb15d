using ZabbixDR.Engine.Backups.Buckets;
using ZabbixDR.Engine.Recovery.Targets;
using ZabbixDR.Engine.Runs.Plans;

namespace ZabbixDR.Engine.Recovery.Everything;

/// <summary>
/// Plans the return of a stanza's objects in a bucket with versioning. pgBackRest's repo-target-time only reads, so the
/// recovered cluster could not archive there; and 2.55 fails with it above 1000 versions in a folder.
/// </summary>
public static class UndeletePlan
{
    /// <summary>Checks what the request and the topology tell.</summary>
    /// <returns>The repository.</returns>
    /// <exception cref="DrException"><c>RepositoryUnknown</c>, <c>RepositoryHasNoVersions</c>.</exception>
    public static RepositorySettings Check(DeploymentSession deployment, UndeleteRequest request)
    {
        var named = request.Repository is { } number
            ? [RepositoryHost.Demand(deployment.Topology, number)]
            : deployment.Topology.PgBackRest!.Repositories;
        var buckets = named.Where(one => one.Type == RepositoryType.S3).ToList();
        return buckets is [var only] ? only : throw RepositoryHasNoVersions(buckets.Count);
    }

    /// <summary>Lists the bucket's versions, and makes the plan. Changes nothing.</summary>
    /// <returns>The plan. It has no steps if nothing was lost since the time.</returns>
    /// <exception cref="DrException">
    /// <c>RepositoryEmptyThen</c>, those of <see cref="Check"/> and of <see cref="Bucket"/>.
    /// </exception>
    public static Task<DrPlan> MakeAsync(
        DeploymentSession deployment, UndeleteRequest request, CancellationToken cancellation) =>
        MakeAsync(deployment, request, RunIdentity.NewId(Clock.Now), cancellation);

    /// <summary>Makes the plan for a given run id.</summary>
    internal static async Task<DrPlan> MakeAsync(
        DeploymentSession deployment, UndeleteRequest request, string run, CancellationToken cancellation)
    {
        var repository = Check(deployment, request);
        var node = RepositoryHost.Of(deployment, repository)
            ?? deployment.Nodes.With(NodeRole.Postgres).First(one => request.Node is null || one.Name == request.Node);
        using var bucket = await Bucket.OpenAsync(deployment, node, repository, cancellation).ConfigureAwait(false);
        var listing = await UndeleteObjects.ListAsync(bucket, repository, deployment.PgBackRest.Stanza, cancellation)
            .ConfigureAwait(false);
        return Draft(node, repository, listing, request).ToPlan(deployment, run, request);
    }

    /// <summary>Refuses a time at which the bucket had no backups, or lists the steps.</summary>
    internal static PlanDraft Draft(
        INode node, RepositorySettings repository, List<ObjectVersion> listing, UndeleteRequest request)
    {
        var catalogue = listing.FindAll(one => one.Key.EndsWith("/backup.info", StringComparison.Ordinal));
        if (catalogue.Where(one => one.Time <= request.Time).MaxBy(one => one.Time) is not { IsMarker: false })
        {
            throw RepositoryEmptyThen(repository, request.Time, catalogue);
        }

        var lost = LostObject.Since(request.Time, listing);
        DrPlanStep[] steps = lost.Count == 0 ? [] : [UndeleteObjects.Plan(node, repository, request.Time, lost)];
        var title = $"Bring back what repository {repository.Number} had at {TargetTime.Text(request.Time)}";
        return new PlanDraft(title, steps);
    }

    /// <error>-RepositoryTime needs exactly one repository of type s3.</error>
    private static DrException RepositoryHasNoVersions(int buckets) => DrException.Of(
        DrErrorKind.InvalidInput,
        null,
        "Choosing the repository for -RepositoryTime",
        buckets == 0 ? "only a repository of type s3 has versions" : $"{buckets} repositories are of type s3",
        buckets == 0
            ? "For a file system, restore a snapshot of the storage, and omit -RepositoryTime."
            : "Name one with -Repository.");

    /// <error>The bucket had no backups at -RepositoryTime.</error>
    private static DrException RepositoryEmptyThen(
        RepositorySettings repository, DateTimeOffset time, List<ObjectVersion> catalogue)
    {
        var last = catalogue.MaxBy(one => one.Time);
        var remedy = last switch
        {
            null => "The bucket has no version of it at all: it has no versioning, or the path or stanza is different.",
            { IsMarker: true } => $"It was deleted at {TargetTime.Text(last.Time)}. "
                + "Specify a time after the last backup, and before the deletion began.",
            _ => $"It was last written at {TargetTime.Text(last.Time)}. Specify a later time.",
        };
        return DrException.Of(
            DrErrorKind.NotFound,
            null,
            $"Looking for backup.info in the bucket {repository.Bucket}",
            $"it did not exist at {TargetTime.Text(time)}",
            remedy);
    }
}
