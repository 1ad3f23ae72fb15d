using ZabbixDR.Engine.Backups.Buckets;

namespace ZabbixDR.Engine.Checks.Readiness.Repository;

/// <summary>Whoever has the key of a node cannot destroy the backups in a bucket.</summary>
internal sealed class BucketProtection : Check<(RepositorySettings Repository, Fact<BucketLock> Lock)[]>
{
    private const string Expected = "versioning, and Object Lock with a default retention";

    private const string Remedy = "Enable versioning and Object Lock, with a default retention that is longer than "
        + "the time between two full backups. Then take a full backup. Use a lifecycle rule to remove older versions.";

    private const string NoBucket = "no repository has the type s3. Root on a host that writes to a repository can "
        + "delete its backups, so protect them with snapshots on the storage";

    public override string Id => "repository.protection";

    public override string Title => "The backups in a bucket are protected against deletion";

    public override string Tries =>
        "Asks each bucket for its versioning and Object Lock, and for the retention of the newest usable full set.";

    public override string? NotApplicable(DrTopology topology) => Sections.MissingPgBackRest(topology)
        ?? (InS3(topology).Any() ? null : NoBucket);

    public override StateParts Parts => StateParts.Backups | StateParts.ServerRoles;

    public override IEnumerable<DrCheck> Evaluate(
        DeploymentState state,
        (RepositorySettings Repository, Fact<BucketLock> Lock)[] facts,
        CheckThresholds limits) =>
        facts.Select(one => OfBucket(state, one.Repository, one.Lock));

    protected override Task<(RepositorySettings Repository, Fact<BucketLock> Lock)[]> ReadAsync(
        CheckContext context, DeploymentState state, CancellationToken cancellation)
    {
        return Task.WhenAll(InS3(state.Topology).Select(TryAsync));

        async Task<(RepositorySettings, Fact<BucketLock>)> TryAsync(RepositorySettings repository)
        {
            if (repository.Key is null || Sections.OnlyObserves(state.Topology) is not null)
            {
                return (repository, default);
            }

            var read = DrException.TryAsync(() => ReadLockAsync(context.Deployment, state, repository, cancellation));
            return (repository, await read.ConfigureAwait(false));
        }
    }

    private static IEnumerable<RepositorySettings> InS3(DrTopology topology) =>
        RepositoryRules.In(topology).Where(one => one.Type == RepositoryType.S3);

    private static async Task<BucketLock> ReadLockAsync(
        DeploymentSession deployment,
        DeploymentState state,
        RepositorySettings repository,
        CancellationToken cancellation)
    {
        var node = RepositoryHost.Of(deployment, repository) ?? deployment.Nodes.Get(state.RequireProvenPrimary().Name);
        using var bucket = await Bucket.OpenAsync(deployment, node, repository, cancellation).ConfigureAwait(false);
        var isVersioned = await bucket.HasVersioningAsync(cancellation).ConfigureAwait(false);
        if (!isVersioned || await bucket.ReadLockAsync(cancellation).ConfigureAwait(false) is not { } kept)
        {
            return new BucketLock(isVersioned, null, 0, null);
        }

        var days = kept.Years > 0 ? kept.Years.Value * 365 : kept.Days ?? 0;
        var full = Repositories.UsableSets(state)
            .Where(set => set.Repository == repository.Number && set.Type == PgBackRestBackupType.Full);
        if (full.MaxBy(set => set.StartedAt) is not { } newest)
        {
            return new BucketLock(isVersioned, $"{kept.Mode}", days, null);
        }

        // A default retention locks only what is written after it.
        var key = $"{repository.Path.Trim('/')}/backup/{newest.Stanza}/{newest.Label}/backup.manifest";
        var own = await bucket.ReadRetentionAsync(key.TrimStart('/'), cancellation).ConfigureAwait(false);
        var isLocked = own?.RetainUntilDate?.ToUniversalTime() - newest.Duration > state.At.UtcDateTime;
        return new BucketLock(isVersioned, $"{own?.Mode ?? kept.Mode}", days, isLocked);
    }

    private static DrCheck OfBucket(DeploymentState state, RepositorySettings repository, Fact<BucketLock> read)
    {
        const string Accept = "Give the repository a key in the topology file. Or check the bucket yourself, and "
            + "accept this error in readiness.accepted.";
        var name = $"the bucket {repository.Bucket}";
        return read.Value switch
        {
            null when read.Unknown is { } failure => Verdict.Unknown(failure, Expected),
            null =>
                Verdict.Unknown(null, $"{name} was not queried: that needs its key and the Operate profile", Accept),
            { IsVersioned: false } =>
                Warn("no versioning", $"{name} has no versioning: objects that a node's key deletes are lost", Remedy),
            { Mode: null } =>
                Warn("versioning", $"{name} locks no objects: a key that can delete versions can destroy it", Remedy),
            { IsNewestLocked: null } when RepositoryRules.Unread(state).Contains(repository) =>
                Verdict.Unknown(null, $"the backups in {name} could not be listed", "See stanza.status."),
            var known => Evaluate(name, known.Mode, known.Days, known.IsNewestLocked),
        };
    }

    /// <summary>Evaluates a default retention.</summary>
    /// <param name="name">The bucket, in words.</param>
    /// <param name="mode">COMPLIANCE or GOVERNANCE.</param>
    /// <param name="days">How long each version is locked.</param>
    /// <param name="isLocked">Whether the newest full backup is locked now; null if there is none.</param>
    internal static DrCheck Evaluate(string name, string mode, int days, bool? isLocked)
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

        const string Bypass = "Use COMPLIANCE mode, or make sure that the nodes' key lacks that permission.";
        return mode == "COMPLIANCE"
            ? Verdict.Pass(null, Expected, actual)
            : Warn(actual, $"{actual}, which a key with s3:BypassGovernanceRetention overrides", Bypass);
    }

    private static DrCheck Warn(string actual, string finding, string remedy) =>
        Verdict.Warn(null, Expected, actual, finding, remedy);
}

/// <summary>A bucket's default retention, and whether it holds the newest full set (null if there is none).</summary>
internal sealed record BucketLock(bool IsVersioned, string? Mode, int Days, bool? IsNewestLocked);
