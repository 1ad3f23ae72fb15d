using ZabbixDR.Engine.Configuration.Archive;

namespace ZabbixDR.Engine.Recovery.Steps.Configuration;

/// <summary>The files of a node in the archive from which it is restored.</summary>
/// <param name="Archive">The archive.</param>
/// <param name="Files">What it has of the node.</param>
internal sealed record ArchivedNode(ArchiveToRestore Archive, ManifestNode Files);
