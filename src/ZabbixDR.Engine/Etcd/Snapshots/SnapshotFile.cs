using System.Buffers;
using Microsoft.Win32.SafeHandles;
using ZabbixDR.Engine.Etcd.Bolt;

namespace ZabbixDR.Engine.Etcd.Snapshots;

/// <summary>Checks a snapshot file from any source.</summary>
public static class SnapshotFile
{
    private const int BufferSize = 1024 * 1024;
    private const string Another = "Do not restore from it. Use another snapshot or a copy.";

    // The size of a bbolt page is a multiple of this: the rest is the checksum. The rule is that of etcdutl
    // (snapshot/v3_snapshot.go).
    private const int SizeUnit = 512;

    /// <summary>
    /// Reads the whole file, compares its checksum, and walks its database at the same time. Takes about one second per
    /// gigabyte from a warm cache; otherwise the storage sets the speed.
    /// </summary>
    /// <exception cref="DrException"><c>SnapshotFileMissing</c>, <c>SnapshotFileUnreadable</c>.</exception>
    public static Task<EtcdSnapshotCheck> CheckAsync(string path, CancellationToken cancellation) =>
        CheckIntoAsync(path, new SnapshotContent(), cancellation);

    /// <summary>The same, for a caller that needs the content which no result may show: the password hashes.</summary>
    internal static async Task<EtcdSnapshotCheck> CheckIntoAsync(
        string path, SnapshotContent content, CancellationToken cancellation)
    {
        try
        {
            using var file = File.OpenHandle(path, options: FileOptions.SequentialScan);
            return await ReadAsync(path, file, content, cancellation).ConfigureAwait(false);
        }
        catch (Exception error) when (error is FileNotFoundException or DirectoryNotFoundException)
        {
            throw SnapshotErrors.SnapshotFileMissing(path);
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            throw SnapshotErrors.SnapshotFileUnreadable(path, error);
        }
    }

    private static async Task<EtcdSnapshotCheck> ReadAsync(
        string path, SafeFileHandle file, SnapshotContent content, CancellationToken cancellation)
    {
        var clock = ElapsedTimer.StartNew();
        var length = RandomAccess.GetLength(file);
        var check = new EtcdSnapshotCheck
        {
            Path = path,
            Status = EtcdSnapshotStatus.Valid,
            Size = length,
            Elapsed = default,
        };
        try
        {
            using var database = BoltFile.Open(file, length);
            check = Sized(check with { DatabaseSize = database.Meta.Size }, database.Meta.Size);
            if (check.Status is EtcdSnapshotStatus.Valid or EtcdSnapshotStatus.ChecksumMissing)
            {
                check = await ReadAsync(check, file, database, content, cancellation).ConfigureAwait(false);
            }
        }
        catch (InvalidDataException error)
        {
            check = check with { Status = EtcdSnapshotStatus.NotASnapshot, Reason = $"{Sentence(error)}. {Another}" };
        }

        return check with { Elapsed = clock.Elapsed };
    }

    // Uses two processors, one for the checksum and one for the pages. The second read of a byte is from the cache.
    private static async Task<EtcdSnapshotCheck> ReadAsync(
        EtcdSnapshotCheck check, SafeFileHandle file, BoltFile database, SnapshotContent content,
        CancellationToken cancellation)
    {
        var walk = Task.Run(() => Walk(database, content, cancellation), cancellation);
        var hash = Task.Run(
            () => check.Status is EtcdSnapshotStatus.Valid ? Hash(file, cancellation) : null, cancellation);

        // Waits for both even if one fails: the caller closes the file.
        await Task.WhenAll(walk, hash).ConfigureAwait(false);
        var damage = await walk.ConfigureAwait(false);
        check = await hash.ConfigureAwait(false) is { } digest ? Summed(check, digest) : check;
        return (check.Status, damage) switch
        {
            (EtcdSnapshotStatus.ChecksumMismatch, null) => check,
            (EtcdSnapshotStatus.ChecksumMismatch, _) => check with { Reason = $"{check.Reason} {Sentence(damage)}." },
            (_, null) => content.AddTo(check),
            _ => check with { Status = EtcdSnapshotStatus.Damaged, Reason = $"{Sentence(damage)}. {Another}" },
        };
    }

    private static InvalidDataException? Walk(
        BoltFile database, SnapshotContent content, CancellationToken cancellation)
    {
        try
        {
            BoltWalk.Run(database, content, cancellation);
            return null;
        }
        catch (InvalidDataException damage)
        {
            return damage;
        }
    }

    private static string Sentence(InvalidDataException error) =>
        $"{char.ToUpperInvariant(error.Message[0])}{error.Message[1..]}";

    private static EtcdSnapshotCheck Sized(EtcdSnapshotCheck check, long database) => check.Size switch
    {
        var size when size < database => check with
        {
            Status = EtcdSnapshotStatus.Truncated,
            Reason = $"It has {size} bytes, but its database alone has {database}: the rest is missing. {Another}",
        },
        var size when size % SizeUnit == 0 => check with
        {
            Status = EtcdSnapshotStatus.ChecksumMissing,
            Reason = "It is a database without the checksum at the end of a snapshot: a copy from a data directory, or "
                + "a truncated file. Its completeness cannot be verified.",
        },
        var size when size % SizeUnit != SnapshotHash.ChecksumSize => check with
        {
            Status = EtcdSnapshotStatus.Truncated,
            Reason = $"It has {size} bytes, which is not a multiple of {SizeUnit} plus {SnapshotHash.ChecksumSize} for "
                + $"the checksum. {Another}",
        },
        _ => check,
    };

    private static EtcdSnapshotCheck Summed(EtcdSnapshotCheck check, SnapshotDigest digest) => check with
    {
        ExpectedSha256 = digest.Expected,
        ActualSha256 = digest.Actual,
        Status = digest.IsSound ? EtcdSnapshotStatus.Valid : EtcdSnapshotStatus.ChecksumMismatch,
        Reason = digest.IsSound ? null : $"Its content has changed since it was saved: the SHA-256 differs. {Another}",
    };

    private static SnapshotDigest Hash(SafeFileHandle file, CancellationToken cancellation)
    {
        using var hash = new SnapshotHash();
        var buffer = ArrayPool<byte>.Shared.Rent(BufferSize);
        try
        {
            var offset = 0L;
            for (int read; (read = RandomAccess.Read(file, buffer, offset)) > 0; offset += read)
            {
                cancellation.ThrowIfCancellationRequested();
                hash.Append(buffer.AsSpan(0, read));
            }

            return hash.Finish();
        }
        finally
        {
            ArrayPool<byte>.Shared.Return(buffer);
        }
    }
}
