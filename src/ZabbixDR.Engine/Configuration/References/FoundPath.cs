using ZabbixDR.Engine.Configuration.Archive;

namespace ZabbixDR.Engine.Configuration.References;

/// <summary>A named path that exists on a node.</summary>
/// <param name="Mention">Where it is named, with any wildcards replaced.</param>
/// <param name="Kind">What it is, behind all links.</param>
/// <param name="Size">Its size in bytes.</param>
/// <param name="Place">Its path without links in the folders above. It may itself be a link.</param>
/// <param name="Real">Its path without any link.</param>
internal sealed record FoundPath(PathMention Mention, FoundKind Kind, long Size, string Place, string Real)
{
    /// <summary>The folders and links on the way to it, and itself.</summary>
    public IReadOnlyList<ManifestEntry> Passed { get; init; } = [];
}
