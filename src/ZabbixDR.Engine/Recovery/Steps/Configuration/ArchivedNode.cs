using ZabbixDR.Engine.Configuration.Archive;

namespace ZabbixDR.Engine.Recovery.Steps.Configuration;

/// <summary>The files of a node in the archive from which it is restored.</summary>
/// <param name="Archive">The archive.</param>
/// <param name="Files">What it has of the node.</param>
internal sealed record ArchivedNode(ArchiveToRestore Archive, ManifestNode Files)
{
    /// <summary>The paths at which the host's own files stay, because they correct those of the archive.</summary>
    public IReadOnlyList<string> Kept { get; init; } = [];
}
