namespace ZabbixDR.Engine.Nodes.Files;

/// <summary>Copies a file of this machine to a node, which then computes the checksum of its copy.</summary>
internal static class CopyToNode
{
    /// <summary>
    /// The longest time for a node to read or write that many bytes: 10 MiB per second, which slow disks and networks
    /// reach, plus half a minute.
    /// </summary>
    public static TimeSpan TimeFor(long size) => TimeSpan.FromSeconds(30 + (size / (10 * 1024 * 1024)));

    /// <summary>Copies the file. Only its owner can read the copy.</summary>
    /// <param name="path">The path of the copy. Its directory is created if it is missing.</param>
    /// <param name="cancellation">Ends it. An unfinished copy is removed.</param>
    /// <returns>The SHA-256 of the copy, in lower-case hexadecimal.</returns>
    /// <exception cref="DrException">Those of <see cref="NodeFiles"/>.</exception>
    public static async Task<string> RunAsync(
        IChangingNode node, string path, FileStream file, CancellationToken cancellation)
    {
        var limit = TimeFor(file.Length);
        var directory = AsOwner.FolderOf(path);
        var makeDirectory = AsOwner.Run(directory, "mkdir", "-p", "-m", "0700", "--", directory);
        await node.RunAsync(makeDirectory, cancellation).ConfigureAwait(false);
        await NodeFiles.WriteAsync(node, path, file, file.Length, FileAttributesOnNode.Private, limit, cancellation)
            .ConfigureAwait(false);
        return await NodeFiles.Sha256Async(node, path, limit, cancellation).ConfigureAwait(false);
    }
}
