using ZabbixDR.Engine.Configuration.Archive;
using ZabbixDR.Engine.Configuration.Store;
using ZabbixDR.Engine.PgBackRest.Keeping;
using ZabbixDR.Engine.PgBackRest.Repository;
using ZabbixDR.Engine.PgBackRest.Wal;

namespace ZabbixDR.Engine.Backups.Keeping;

/// <summary>What a kept set needs. The record stores these names.</summary>
internal enum KeptPart
{
    Set,
    Wal,
    Archive,
    Mark,
}

/// <summary>A part of a kept set that is gone or cannot be decrypted, and whose loss nobody has accepted.</summary>
/// <param name="What">What has happened, as the end of a sentence about the set.</param>
/// <param name="Cure">How to get the part back.</param>
internal sealed record KeptLoss(PgBackRestBackup Set, KeptPart Part, string What, string Cure)
{
    private const string PutBack = "If you have a copy of the storage, put the files back before the next backup.";

    public string Finding => $"{Set.Label} in repository {Set.Repository} ({Set.KeepReason}) {What}";

    /// <summary>The recorded sets that the repositories do not list, and that would still be kept.</summary>
    public static IEnumerable<PgBackRestBackup> Unlisted(
        KeptRecord record, IReadOnlyList<PgBackRestBackup> listed, IReadOnlyList<RepositorySettings> repositories,
        DateTimeOffset now)
    {
        var unlisted = record.Sets.Where(set => !record.IsAccepted(set, KeptPart.Set))
            .ExceptBy(listed.Select(set => (set.Repository, set.Label)), set => (set.Repository, set.Label)).ToList();

        // A repository that has left the topology has no retention of its own any more.
        var former =
            from number in unlisted.Select(set => set.Repository).Except(repositories.Select(one => one.Number))
            from model in repositories.Where(one => one.KeepsBackups).Take(1)
            select model with { Number = number };
        return KeptSets.Describe([.. unlisted, .. listed], [.. repositories, .. former], now).Take(unlisted.Count)
            .Where(set => set.IsKept && !repositories.Any(one => one.Number == set.Repository && !one.KeepsBackups));
    }

    /// <summary>The losses in the repositories, by their listings. Those that could not be read have none.</summary>
    public static IEnumerable<KeptLoss> InRepositories(
        KeptRecord record, IReadOnlyList<RepositoryContent> read, IReadOnlyList<RepositorySettings> repositories,
        DateTimeOffset now)
    {
        var unread = repositories.Select(one => one.Number).Except(read.Select(one => one.Repository)).ToList();
        var gone = Unlisted(record, [.. read.SelectMany(one => one.Backups)], repositories, now)
            .Where(set => !unread.Contains(set.Repository)).Select(set => new KeptLoss(
                set, KeptPart.Set, "is gone", "If you have moved to a new repository, keep the old one for this "
                    + "set. Otherwise find out what removed it from the storage."));
        var unmarked =
            from set in read.SelectMany(one => one.Backups).Where(record.HasLostMark)
            select new KeptLoss(
                set with { KeepReason = "protected" }, KeptPart.Mark, "has lost its mark, so it can expire early",
                $"Protect it again: Protect-PgBackRestBackup {set.Label} -Repository {set.Repository}.");
        return gone.Concat(unmarked).Concat(read.SelectMany(Damaged))
            .Where(loss => !record.IsAccepted(loss.Set, loss.Part));
    }

    /// <summary>Finds all losses. The copies of archives are listed only if this machine lacks an archive.</summary>
    public static async Task<(List<KeptLoss> Losses, List<DrException> Failures)> FindAsync(
        DeploymentSession deployment, KeptRecord record, IReadOnlyList<RepositoryContent> read, CancellationToken stop)
    {
        var repositories = deployment.Topology.PgBackRest!.Repositories.ToList();
        var losses = InRepositories(record, read, repositories, Clock.Now).ToList();
        var (archives, failures) = (deployment.Configuration, new List<DrException>());
        if (deployment.Topology.Configuration?.Directory is not { } directory)
        {
            return (losses, failures);
        }

        IReadOnlyList<DrConfigurationBackup>? copies = null;
        var files = archives.Files(directory);
        foreach (var set in read.SelectMany(one => one.Backups).Where(set => set.IsKept))
        {
            if (record.ArchiveOf(set) is not { } time || record.IsAccepted(set, KeptPart.Archive)
                || record.IsAccepted(set, KeptPart.Set))
            {
                continue;
            }

            // Each place keeps its own nearest archive, which may be nearer than the recorded one.
            bool Fits(DateTimeOffset? at) => time > set.StoppedAt ? at <= time : at >= time && at <= set.StoppedAt;
            if (files.FirstOrDefault(file => Fits(archives.Names.TimeOf(file.Name))) is { } own)
            {
                var fits = await ConfigurationArchiveFile.KeyFitsAsync(own.FullName, archives.Key(stop), stop)
                    .ConfigureAwait(false);
                losses.AddRange(fits ? [] : [new KeptLoss(
                    set, KeptPart.Archive, $"needs {own.Name}, which configuration.key does not decrypt",
                    "If you have changed the key, store the previous one safely: a rebuild from this set needs it.")]);
                continue;
            }

            if (copies is null)
            {
                (copies, var unlisted) = await new ArchiveStore(archives, directory).ListCopiesAsync(stop)
                    .ConfigureAwait(false);
                failures.AddRange(unlisted);
            }

            losses.AddRange(failures.Count > 0 || copies.Any(copy => Fits(copy.CreatedAt)) ? [] : [new KeptLoss(
                set, KeptPart.Archive, $"has lost its configuration archive of {time.UtcDateTime:u}",
                $"If you have a copy, put it into {directory}.")]);
        }

        return (losses, failures);
    }

    private static IEnumerable<KeptLoss> Damaged(RepositoryContent content)
    {
        foreach (var set in content.Backups.Where(set => set.IsKept))
        {
            var archive = content.Archives.FirstOrDefault(one => one.DatabaseId == set.DatabaseId);
            string[] manifests = [$"{set.Label}/backup.manifest", $"{set.Label}/backup.manifest.copy"];
            if (!manifests.Any(path => content.Manifests.GetValueOrDefault(path)?.Size > 0))
            {
                yield return new(set, KeptPart.Set, "has lost its folder or its manifest", PutBack);
            }
            else if (!content.Manifests.ContainsKey(manifests[0]))
            {
                yield return new(
                    set, KeptPart.Set, "has lost backup.manifest, so the next backup deletes it",
                    "Before that, copy backup.manifest.copy in its folder to backup.manifest, as the file's owner.");
            }
            else if (set.WalStart is not null && archive is null)
            {
                yield return new(set, KeptPart.Wal, "cannot be restored: all its WAL is gone", PutBack);
            }
            else if (archive?.NeededBy(set) is not null
                && new RecoverySpans(archive, []).MissingFor(set).ToList() is [var first, ..])
            {
                var what = $"cannot be restored: its WAL segment {first.Name(archive.SegmentSize)} is gone";
                yield return new(set, KeptPart.Wal, what, PutBack);
            }
        }
    }
}
