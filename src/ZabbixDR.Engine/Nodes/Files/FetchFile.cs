using System.Security.Cryptography;

namespace ZabbixDR.Engine.Nodes.Files;

/// <summary>Fetches a file from a node into a directory on this machine, under the same name.</summary>
internal static class FetchFile
{
    /// <summary>Fetches the file, unless the same one is there already.</summary>
    /// <param name="from">The node.</param>
    /// <param name="path">The path on the node.</param>
    /// <param name="directory">The directory on this machine.</param>
    /// <param name="extension">The end of the new file's name.</param>
    /// <param name="cancellation">Ends it. An unfinished file is removed.</param>
    /// <returns>The path of the file on this machine.</returns>
    /// <exception cref="DrException">
    /// <c>CopyMissing</c>, <c>CopyWrong</c>, and those of <see cref="INode"/> and <see cref="FileErrors"/>.
    /// </exception>
    public static async Task<string> RunAsync(
        INode from,
        string path,
        string directory,
        string extension,
        IProgress<OperationProgress> progress,
        CancellationToken cancellation)
    {
        var copy = await NodeFiles.StatAsync(from, path, cancellation).ConfigureAwait(false)
            ?? throw CopyMissing(from.Name, path);
        var (size, limit) = (copy.Size, CopyToNode.TimeFor(copy.Size));
        progress.Report(new OperationProgress($"Reading {ByteSize.ToText(size)} on {from.Name}"));
        var expected = await NodeFiles.Sha256Async(from, path, limit, cancellation).ConfigureAwait(false);
        var name = Path.GetFileName(path);
        var stem = name.EndsWith(extension, StringComparison.Ordinal) ? name[..^extension.Length] : name;
        try
        {
            var here = Path.Combine(directory, stem + extension);
            if (File.Exists(here) && await Sha256OfAsync(here, cancellation).ConfigureAwait(false) == expected)
            {
                return here;
            }

            progress.Report(new OperationProgress($"Fetching {ByteSize.ToText(size)} from {from.Name}"));
            using var file = DurableFile.Create(directory, stem, extension);
            var stream = new FileStream(file.Handle, FileAccess.ReadWrite, 0);
            await using (stream.ConfigureAwait(false))
            {
                await NodeFiles.CopyToAsync(from, path, stream, limit, cancellation).ConfigureAwait(false);
                stream.Position = 0;
                var found = await Sha256Async(stream, cancellation).ConfigureAwait(false);
                if (found != expected)
                {
                    throw CopyWrong(from.Name, path, expected, found);
                }

                file.Commit();
            }

            // An old backup must not count as the newest one because it was fetched last.
            File.SetLastWriteTimeUtc(file.Path, copy.Modified.UtcDateTime);
            return file.Path;
        }
        catch (Exception error) when (FileErrors.Knows(error))
        {
            throw FileErrors.From($"Fetching {name}", directory, error);
        }
    }

    private static async Task<string> Sha256OfAsync(string file, CancellationToken cancellation)
    {
        var stream = File.OpenRead(file);
        await using (stream.ConfigureAwait(false))
        {
            return await Sha256Async(stream, cancellation).ConfigureAwait(false);
        }
    }

    private static async Task<string> Sha256Async(Stream content, CancellationToken cancellation) =>
        Convert.ToHexStringLower(await SHA256.HashDataAsync(content, cancellation).ConfigureAwait(false));

    /// <error>The file to fetch does not exist on the node.</error>
    private static DrException CopyMissing(string node, string path) => DrException.Of(
        DrErrorKind.NotFound,
        node,
        $"Fetching {path}",
        "there is no such file",
        "Get-DrConfigurationBackup lists the copies of archives. On a cluster, Get-EtcdSnapshot lists the snapshots.");

    /// <error>A fetched file does not match the SHA-256 of the file on the node.</error>
    private static DrException CopyWrong(string node, string path, string expected, string found) => DrException.Of(
        DrErrorKind.InvalidData,
        node,
        $"Verifying what was fetched from {path}",
        $"its SHA-256 is {found}, but on the node it is {expected}",
        "Do not restore from it. Check the memory and the storage of that node.");
}
