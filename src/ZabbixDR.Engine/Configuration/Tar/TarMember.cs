using ZabbixDR.Engine.Configuration.Archive;

namespace ZabbixDR.Engine.Configuration.Tar;

/// <summary>One member of a tar stream: a file, directory or link with its attributes.</summary>
internal sealed class TarMember : IDisposable
{
    /// <summary>
    /// The header blocks as they are in the stream. Copied unchanged, they keep what this module does not interpret:
    /// ACLs, extended attributes and exact times.
    /// </summary>
    public required ReadOnlyMemory<byte> Header { get; init; }

    /// <summary>The name, with a slash at its end if it is a directory.</summary>
    public required string Name { get; init; }

    /// <summary>The type; null for a device.</summary>
    public required ManifestEntryType? Type { get; init; }

    /// <summary>The target of a symbolic link, or the name of the member that a hard link shares; else empty.</summary>
    public required string LinkName { get; init; }

    /// <summary>The permission bits.</summary>
    public required int Mode { get; init; }

    /// <summary>The number of the owner.</summary>
    public required int Uid { get; init; }

    /// <summary>The number of the group.</summary>
    public required int Gid { get; init; }

    /// <summary>The name of the owner; empty if the node has none.</summary>
    public required string UserName { get; init; }

    /// <summary>The name of the group; empty if the node has none.</summary>
    public required string GroupName { get; init; }

    /// <summary>The time when the content last changed, UTC.</summary>
    public required DateTimeOffset ModifiedAt { get; init; }

    /// <summary>The content. It must be read before the next member.</summary>
    public required TarContent Content { get; init; }

    /// <summary>Writes a member to another tar stream.</summary>
    /// <param name="destination">The tar stream.</param>
    /// <param name="header">Its header blocks.</param>
    public static async Task WriteAsync(
        Stream destination, ReadOnlyMemory<byte> header, Stream content, CancellationToken cancellation)
    {
        await destination.WriteAsync(header, cancellation).ConfigureAwait(false);
        await content.CopyToAsync(destination, cancellation).ConfigureAwait(false);
        var padding = new byte[(TarScanner.Blocks(content.Length) * (long)TarScanner.BlockSize) - content.Length];
        await destination.WriteAsync(padding, cancellation).ConfigureAwait(false);
    }

    /// <inheritdoc/>
    public void Dispose() => Content.Dispose();
}
