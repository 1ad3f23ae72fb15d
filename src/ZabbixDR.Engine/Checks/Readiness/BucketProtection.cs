using ZabbixDR.Engine.Backups;
using ZabbixDR.Engine.Backups.Buckets;
using ZabbixDR.Engine.Observation;

namespace ZabbixDR.Engine.Checks.Readiness;

/// <summary>Whoever has the key of a node cannot destroy the backups in a bucket.</summary>
internal sealed class BucketProtection : ICheck
{
    private const string Expected = "versioning, and Object Lock with a default retention";

    private const string Remedy = "Turn on versioning and Object Lock, with a default retention that is longer than "
        + "the time between two full backups. Let a lifecycle rule remove older versions.";

    public string Id => "repository.protection";

    public string Title => "The backups in a bucket survive their deletion";

    public string? NotApplicable(DrTopology topology) => Sections.MissingPgBackRest(topology)
        ?? (InS3(topology).Any() ? null : "no repository is in an object store");

    public async Task<IReadOnlyList<DrCheck>> RunAsync(CheckContext context, CancellationToken cancellation) =>
        await Task.WhenAll(InS3(context.Deployment.Topology).Select(one => AskAsync(context, one, cancellation)))
            .ConfigureAwait(false);

    private static IEnumerable<RepositorySettings> InS3(DrTopology topology) =>
        RepositoryRules.In(topology).Where(one => one.Type == RepositoryType.S3);

    private static async Task<DrCheck> AskAsync(
        CheckContext context, RepositorySettings repository, CancellationToken cancellation)
    {
        var (deployment, name) = (context.Deployment, $"the bucket {repository.Bucket}");
        if (repository.Key is null || Sections.OnlyObserves(deployment.Topology) is not null)
        {
            return Verdict.Skipped(null, $"{name} was not asked: that needs its key, and the profile operate");
        }

        try
        {
            var node = RepositoryHost.Of(deployment, repository)
                ?? (await context.PrimaryAsync(cancellation).ConfigureAwait(false)).Node;
            using var bucket = await Bucket.OpenAsync(deployment, node, repository, cancellation).ConfigureAwait(false);
            if (!await bucket.HasVersioningAsync(cancellation).ConfigureAwait(false))
            {
                return Warn("no versioning", $"{name} has no versioning: what a node's key deletes is gone", Remedy);
            }

            return await bucket.ReadLockAsync(cancellation).ConfigureAwait(false) is { } kept
                ? Verdict.Pass(null, Expected, $"{name} has versioning, and Object Lock {kept}")
                : Warn("versioning", $"{name} locks no object: a key that may delete versions destroys it", Remedy);
        }
        catch (DrException failure)
        {
            // pgBackRest itself does not need these rights.
            return failure.Kind == DrErrorKind.Permission
                ? Warn("not known", failure.Finding, failure.Remedy)
                : Verdict.Unknown(failure, Expected);
        }

        static DrCheck Warn(string actual, string finding, string remedy) =>
            Verdict.Warn(null, Expected, actual, finding, remedy);
    }
}
