using ZabbixDR.Engine.PgBackRest.Repository;

namespace ZabbixDR.Engine.PgBackRest.Wal;

/// <summary>The WAL that a backup set needs to be consistent.</summary>
internal static class BackupWal
{
    /// <summary>
    /// Checks that the archive holds all of it. With archive-check=n pgBackRest completes a set whose WAL was never
    /// archived, and such a set cannot be restored.
    /// </summary>
    /// <exception cref="DrException">
    /// <c>BackupUnproven</c>, and those of <see cref="RepositoryReader.SegmentsAsync"/>.
    /// </exception>
    public static async Task RequireAsync(
        RepositoryReader reader, string node, PgBackRestBackup backup, CancellationToken cancellation)
    {
        if (backup is not { WalStart: { } start, WalStop: { } stop })
        {
            throw PgBackRestErrors.BackupUnproven(
                node, $"the set {backup.Label} does not record the WAL that makes it consistent");
        }

        var archive = $"{backup.DatabaseVersion}-{backup.DatabaseId}";
        if (SegmentSizes.Of([backup]) is not { } size)
        {
            await RequireAllAsync([start]).ConfigureAwait(false);
            size = await reader.Sizes.ReadAsync(backup.Repository, archive, [start], cancellation)
                .ConfigureAwait(false);
        }

        var (first, last) = (WalSegment.Parse(start, size)!.Value, WalSegment.Parse(stop, size)!.Value);
        await RequireAllAsync(Segments(first, last, size)).ConfigureAwait(false);

        async Task RequireAllAsync(IEnumerable<string> names)
        {
            foreach (var folder in names.GroupBy(name => name[..WalSegment.FolderLength]))
            {
                var archived = await reader.SegmentsAsync(backup.Repository, archive, folder.Key, cancellation)
                    .ConfigureAwait(false);
                if (folder.FirstOrDefault(name => !archived.Contains(name)) is { } missing)
                {
                    throw PgBackRestErrors.BackupUnproven(
                        node,
                        $"the set {backup.Label} needs the WAL from {start} to {stop}, "
                            + $"and {missing} is not in the archive of repository {backup.Repository}");
                }
            }
        }
    }

    private static IEnumerable<string> Segments(WalSegment first, WalSegment last, long size)
    {
        for (var number = first.Number; number <= last.Number; number++)
        {
            yield return new WalSegment(first.Timeline, number).Name(size);
        }
    }
}
