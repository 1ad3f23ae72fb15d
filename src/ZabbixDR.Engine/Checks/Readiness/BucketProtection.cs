using ZabbixDR.Engine.Backups.Buckets;
using ZabbixDR.Engine.Deployment;
using ZabbixDR.Engine.Observation;

namespace ZabbixDR.Engine.Checks.Readiness;

/// <summary>Whoever has the key of a node cannot destroy the backups in a bucket.</summary>
internal sealed class BucketProtection : ICheck
{
    private const string Expected = "versioning, and Object Lock with a default retention";

    private const string Remedy = "Turn on versioning and Object Lock, with a default retention that is longer than "
        + "the time between two full backups. Then take a full backup. Let a lifecycle rule remove older versions.";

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

            if (await bucket.ReadLockAsync(cancellation).ConfigureAwait(false) is not { } kept)
            {
                return Warn("versioning", $"{name} locks nothing: a key that may delete versions destroys it", Remedy);
            }

            var sets = (await context.BackupsAsync(cancellation).ConfigureAwait(false)).Backups;
            var full = sets.Where(set => set.Repository == repository.Number && set.Type == PgBackRestBackupType.Full);
            var days = kept.Years > 0 ? kept.Years.Value * 365 : kept.Days ?? 0;
            if (full.MaxBy(set => set.StartedAt) is not { } newest)
            {
                return Judge(name, $"{kept.Mode}", days, isLocked: null);
            }

            // A default retention locks only what is written after it.
            var key = $"{repository.Path.Trim('/')}/backup/{newest.Stanza}/{newest.Label}/backup.manifest";
            var own = await bucket.ReadRetentionAsync(key.TrimStart('/'), cancellation).ConfigureAwait(false);
            var isLocked = own?.RetainUntilDate?.ToUniversalTime() - newest.Duration > context.Now.UtcDateTime;
            return Judge(name, $"{own?.Mode ?? kept.Mode}", days, isLocked);
        }
        catch (DrException failure)
        {
            // pgBackRest itself does not need these rights.
            return failure.Kind == DrErrorKind.Permission
                ? Warn("not known", failure.Finding, failure.Remedy)
                : Verdict.Unknown(failure, Expected);
        }
    }

    /// <summary>Judges a default retention.</summary>
    /// <param name="name">The bucket, in words.</param>
    /// <param name="mode">COMPLIANCE or GOVERNANCE.</param>
    /// <param name="days">How long each version is locked.</param>
    /// <param name="isLocked">Whether the newest full backup is locked now; null if there is none.</param>
    internal static DrCheck Judge(string name, string mode, int days, bool? isLocked)
    {
        var actual = $"{name} has versioning, and Object Lock {mode} for {days} days";
        if (isLocked is null)
        {
            const string BackUp = "Run Invoke-PgBackRestBackup -Type Full for this repository.";
            return Warn(actual, $"{actual}, but no full backup that it could protect", BackUp);
        }

        if (isLocked is false)
        {
            return Warn(actual, $"{actual}, but its newest full backup is not locked", Remedy);
        }

        const string Bypass = "Use the mode COMPLIANCE, or make sure that the nodes' key lacks that permission.";
        return mode == "COMPLIANCE"
            ? Verdict.Pass(null, Expected, actual)
            : Warn(actual, $"{actual}, which a key with s3:BypassGovernanceRetention overrides", Bypass);
    }

    private static DrCheck Warn(string actual, string finding, string remedy) =>
        Verdict.Warn(null, Expected, actual, finding, remedy);
}
