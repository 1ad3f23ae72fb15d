using System.Security.Cryptography;
using ZabbixDR.Engine.Etcd.Snapshots;
using ZabbixDR.Engine.Recovery.Steps.Etcd;

namespace ZabbixDR.Engine.Recovery.EtcdRestore;

/// <summary>A snapshot file that was checked.</summary>
/// <param name="Path">The file on this machine.</param>
/// <param name="Size">Its size in bytes.</param>
/// <param name="Sha256">The SHA-256 of the whole file, in lower case.</param>
/// <param name="HasChecksum">
/// Whether it ends with the checksum that the restore tool compares; false only if the user accepted that.
/// </param>
internal sealed record SnapshotToRestore(string Path, long Size, string Sha256, bool HasChecksum)
{
    /// <summary>Who may log in after a restore; null if authentication is off.</summary>
    public SnapshotUsers? Users { get; init; }

    /// <summary>Checks a whole snapshot file.</summary>
    /// <param name="path">The file on this machine.</param>
    /// <param name="force">True to accept a file without a checksum.</param>
    /// <exception cref="DrException"><c>SnapshotNotRestorable</c>.</exception>
    public static async Task<(SnapshotToRestore File, EtcdSnapshotCheck Content)> CheckAsync(
        string path, bool force, CancellationToken cancellation)
    {
        var content = new SnapshotContent();
        var check = await SnapshotFile.CheckIntoAsync(path, content, cancellation).ConfigureAwait(false);
        var isValid = check.Status == EtcdSnapshotStatus.Valid;
        if (!isValid && !(force && check.Status == EtcdSnapshotStatus.ChecksumMissing))
        {
            throw EtcdRestoreErrors.SnapshotNotRestorable(check);
        }

        var stream = new FileStream(path, FileMode.Open, FileAccess.Read, FileShare.Read);
        await using (stream.ConfigureAwait(false))
        {
            var hash = await SHA256.HashDataAsync(stream, cancellation).ConfigureAwait(false);
            var file = new SnapshotToRestore(path, check.Size, Convert.ToHexStringLower(hash), isValid);
            return (file with { Users = check.AuthEnabled is true ? content.Users : null }, check);
        }
    }
}
