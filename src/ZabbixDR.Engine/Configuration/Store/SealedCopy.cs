using System.Security.Cryptography;
using ZabbixDR.Engine.Configuration.Archive;
using ZabbixDR.Engine.Nodes.Secrets;

namespace ZabbixDR.Engine.Configuration.Store;

/// <summary>Encrypts a file for a repository as an archive is encrypted, and opens such a file.</summary>
internal static class SealedCopy
{
    public const string Extension = ".enc";

    /// <summary>Encrypts into a nameless file in a folder.</summary>
    public static async Task<FileStream> MakeAsync(
        string folder, Secret key, Func<Stream, Task> write, CancellationToken cancellation)
    {
        var file = NamelessFile.Create(folder);
        try
        {
            await ArchiveSeal.WriteAsync(file, key, write, cancellation).ConfigureAwait(false);
            return file;
        }
        catch
        {
            await file.DisposeAsync().ConfigureAwait(false);
            throw;
        }
    }

    /// <exception cref="DrException"><c>RepositoryCopyRefused</c>.</exception>
    public static async Task<Stream> OpenAsync(FileStream file, string name, Secret key, CancellationToken stop) =>
        await ArchiveSeal.OpenAsync(file, key, stop).ConfigureAwait(false) ?? throw RepositoryCopyRefused(name);

    /// <summary>
    /// Verifies a fetched copy, and keeps it in a folder: an archive as it is, and a snapshot decrypted. An equal file
    /// that is there serves instead, and another one keeps its name.
    /// </summary>
    /// <exception cref="DrException"><c>RepositoryCopyRefused</c>, and those of <see cref="FileErrors"/>.</exception>
    public static async Task<string> KeepAsync(
        FileStream fetched, string name, string folder, Secret key, CancellationToken cancellation)
    {
        var content = await OpenAsync(fetched, name, key, cancellation).ConfigureAwait(false);
        var (kept, extension) = (name[..^Extension.Length], Path.GetExtension(name[..^Extension.Length]));
        if (ArchiveName.IsSealed(name))
        {
            (content, kept, extension, fetched.Position) = (fetched, name, ArchiveName.SealedExtension, 0);
        }

        try
        {
            PrivateFolder.Create(folder);
            using var file = DurableFile.Create(folder, kept[..^extension.Length], extension);
            using var written = new FileStream(file.Handle, FileAccess.ReadWrite, 0);
            await content.CopyToAsync(written, cancellation).ConfigureAwait(false);
            written.Position = 0;
            var path = Path.Combine(folder, kept);
            if (IsEqual(path, written))
            {
                return path;
            }

            // An old backup must not count as the newest one because it was fetched last.
            file.Commit();
            File.SetLastWriteTimeUtc(file.Path, (ArchiveName.AnyTimeOf(name) ?? Clock.Now).UtcDateTime);
            return file.Path;
        }
        catch (Exception error) when (FileErrors.Knows(error))
        {
            throw FileErrors.From($"Fetching {name}", folder, error);
        }
    }

    private static bool IsEqual(string path, Stream content)
    {
        using var present = File.Exists(path) ? File.OpenRead(path) : null;
        return present is not null && SHA256.HashData(present).AsSpan().SequenceEqual(SHA256.HashData(content));
    }

    /// <error>A copy in a repository was changed or damaged, or was encrypted with another key.</error>
    private static DrException RepositoryCopyRefused(string name) => DrException.Of(
        DrErrorKind.InvalidData,
        null,
        $"Verifying {name} from the repository",
        "it was encrypted with another key, or it has since been changed or damaged",
        "None of its content was used.");
}
