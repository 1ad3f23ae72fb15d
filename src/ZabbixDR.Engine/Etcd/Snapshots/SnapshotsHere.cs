using System.Collections.Concurrent;
using ZabbixDR.Engine.Etcd.Bolt;
using ZabbixDR.Engine.Store;

namespace ZabbixDR.Engine.Etcd.Snapshots;

/// <summary>The snapshots in a directory on this machine.</summary>
internal static class SnapshotsHere
{
    /// <summary>Lists them, the newest first.</summary>
    /// <param name="folder">An existing directory.</param>
    /// <param name="members">The members' names.</param>
    /// <exception cref="DrException"><c>SnapshotFileUnreadable</c>, for the directory.</exception>
    public static IReadOnlyList<EtcdSnapshotFile> List(string folder, IReadOnlyList<string> members)
    {
        try
        {
            var files = new DirectoryInfo(folder).EnumerateFiles($"{SnapshotName.Prefix}*{SnapshotName.Extension}");
            return StoredBackups.NewestFirst(files.Select(file => Describe(file, members)));
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            throw SnapshotErrors.SnapshotFileUnreadable(folder, error);
        }
    }

    /// <summary>Checks each whole file, as many at once as there are processors.</summary>
    /// <param name="failed">
    /// Receives the failure of an unreadable file, which stays in the list without a result.
    /// </param>
    public static async Task<IReadOnlyList<EtcdSnapshotFile>> VerifyAsync(
        IReadOnlyList<EtcdSnapshotFile> files,
        Action<DrException> failed,
        IProgress<OperationProgress> progress,
        CancellationToken cancellation)
    {
        var verified = files.ToArray();
        var failures = new ConcurrentQueue<DrException>();
        var done = 0;
        await Parallel.ForEachAsync(Enumerable.Range(0, verified.Length), cancellation, async (index, stop) =>
        {
            var (check, failure) = await DrException.TryAsync(() => SnapshotFile.CheckAsync(files[index].Path, stop))
                .ConfigureAwait(false);
            if (failure is not null)
            {
                failures.Enqueue(failure);
            }

            if (check is not null)
            {
                verified[index] = files[index] with { Status = check.Status, Reason = check.Reason };
            }

            var count = Interlocked.Increment(ref done);
            progress.Report(new OperationProgress(
                $"{count} of {verified.Length} files on the management host", (double)count / verified.Length));
        }).ConfigureAwait(false);
        foreach (var failure in failures)
        {
            failed(failure);
        }

        return verified;
    }

    private static EtcdSnapshotFile Describe(FileInfo file, IReadOnlyList<string> members)
    {
        var (at, member) = SnapshotName.Read(file.Name, members);
        var described = new EtcdSnapshotFile
        {
            Path = file.FullName,
            Member = member,
            CreatedAt = at ?? file.LastWriteTimeUtc,
            Size = file.Length,
        };
        try
        {
            using var handle = File.OpenHandle(file.FullName, FileMode.Open, FileAccess.Read, FileShare.Read);
            using var database = BoltFile.Open(handle, file.Length - SnapshotHash.ChecksumSize);
            return described with { Revision = database.Revision() };
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException or InvalidDataException)
        {
            return described with { Reason = $"Its revision is not readable: {error.Message}." };
        }
    }
}
