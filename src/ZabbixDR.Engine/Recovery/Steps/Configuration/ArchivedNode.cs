using ZabbixDR.Engine.Configuration.Archive;
using ZabbixDR.Engine.Recovery.Steps.Addresses;

namespace ZabbixDR.Engine.Recovery.Steps.Configuration;

/// <summary>The files of a node in the archive from which it is restored.</summary>
/// <param name="Files">What it has of the node.</param>
internal sealed record ArchivedNode(ArchiveToRestore Archive, ManifestNode Files)
{
    /// <summary>The paths at which the host's own files stay, because they correct those of the archive.</summary>
    public IReadOnlyList<string> Kept { get; init; } = [];

    /// <summary>Those of them that stay because the host has survived, and may have changed them since.</summary>
    public IReadOnlyList<string> Newer { get; init; } = [];

    /// <summary>Those of them that are the new host's own names, sudo rules and package sources.</summary>
    public IReadOnlyList<string> Own { get; init; } = [];

    /// <summary>The addresses that have changed since the archive, and what that means for its files.</summary>
    public HostMove Move { get; init; } = HostMove.None;

    /// <summary>The folders of the layout that a rebuild creates, with all that the archive has in them.</summary>
    public IReadOnlyList<string> Created { get; init; } = [];
}
