using System.IO.Compression;
using ZabbixDR.Engine.Nodes.Secrets;

namespace ZabbixDR.Engine.Configuration.Archive;

/// <summary>Opens an archive, encrypted or not.</summary>
internal static class ConfigurationArchiveFile
{
    /// <summary>
    /// Opens an archive as a tar stream. With a key, the whole file is proven first, and an archive without encryption
    /// is refused: anybody could have put it there.
    /// </summary>
    /// <param name="file">The archive. It is disposed with the tar stream.</param>
    /// <param name="name">Its name, for errors.</param>
    /// <param name="key">The key of the topology; null if it has none.</param>
    /// <exception cref="DrException">
    /// <c>ConfigurationKeyMissing</c>, <c>ConfigurationArchiveUnproven</c>, <c>ConfigurationArchiveChanged</c>.
    /// </exception>
    public static async Task<Stream> OpenAsync(
        FileStream file, string name, Secret? key, CancellationToken cancellation)
    {
        var isSealed = await ArchiveSeal.IsSealedAsync(file, cancellation).ConfigureAwait(false);
        if (key is null)
        {
            return isSealed ? throw ConfigurationKeyMissing(name) : new GZipStream(file, CompressionMode.Decompress);
        }

        if (!isSealed && !ArchiveName.IsSealed(name))
        {
            throw ConfigurationArchiveUnproven(name);
        }

        var archive = await ArchiveSeal.OpenAsync(file, key, cancellation).ConfigureAwait(false);
        return new GZipStream(archive ?? throw ConfigurationArchiveChanged(name), CompressionMode.Decompress);
    }

    /// <summary>Whether an archive is not encrypted, or is encrypted with this key. Reads only its beginning.</summary>
    public static Task<bool> KeyFitsAsync(string path, Secret? key, CancellationToken stop) =>
        OpenAsync(path, async file =>
        {
            await using (file.ConfigureAwait(false))
            {
                return !ArchiveName.IsSealed(path)
                    || (key is not null && await ArchiveSeal.KeyFitsAsync(file, key, stop).ConfigureAwait(false));
            }
        });

    /// <summary>The status of an archive that cannot be opened.</summary>
    public static DrConfigurationBackupStatus StatusOf(DrException failure) => failure switch
    {
        { Id: nameof(ConfigurationArchiveUnproven) } => DrConfigurationBackupStatus.NotEncrypted,
        { Kind: DrErrorKind.InvalidData } => DrConfigurationBackupStatus.Damaged,
        _ => DrConfigurationBackupStatus.Unread,
    };

    /// <summary>Opens a file on this machine for a reader, and closes it if the reader fails.</summary>
    public static async Task<T> OpenAsync<T>(string path, Func<FileStream, Task<T>> open)
    {
        FileStream? file = null;
        try
        {
            file = new FileStream(path, FileMode.Open, FileAccess.Read, FileShare.Read);
            var opened = await open(file).ConfigureAwait(false);
            file = null;
            return opened;
        }
        catch (Exception error) when (FileErrors.Knows(error))
        {
            throw FileErrors.From("Reading the configuration archive", path, error);
        }
        finally
        {
            if (file is not null)
            {
                await file.DisposeAsync().ConfigureAwait(false);
            }
        }
    }

    /// <error>The archive is encrypted, and the topology has no configuration.key.</error>
    private static DrException ConfigurationKeyMissing(string name) => DrException.Of(
        DrErrorKind.Precondition,
        null,
        $"Opening {Path.GetFileName(name)}",
        "it is encrypted, and the topology has no configuration.key",
        "Set the key that it was encrypted with.");

    /// <summary>The error for an archive that the key of the topology does not protect.</summary>
    /// <error>The topology has a configuration.key, but the archive is not encrypted.</error>
    public static DrException ConfigurationArchiveUnproven(string name) => DrException.Of(
        DrErrorKind.InvalidData,
        null,
        $"Opening {Path.GetFileName(name)}",
        "the topology has a configuration.key, but the archive is not encrypted: anybody could have changed it",
        "Create a new archive with Backup-DrConfiguration. To open this one, use a topology file without the key.");

    /// <error>The encrypted archive was changed or damaged, or the key is wrong.</error>
    private static DrException ConfigurationArchiveChanged(string name) => DrException.Of(
        DrErrorKind.InvalidData,
        null,
        $"Opening {Path.GetFileName(name)}",
        "it was changed or damaged since it was written, or configuration.key is not the key that encrypted it",
        "Use another copy of the archive (Get-DrConfigurationBackup), or the previous key.");
}
