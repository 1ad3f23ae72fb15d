namespace ZabbixDR;

/// <summary>A path whose configuration differs.</summary>
[TypeData(nameof(Node), nameof(Twin), nameof(Path), nameof(Change), nameof(What), nameof(Difference))]
public sealed record DrConfigurationDifference
{
    /// <summary>The node.</summary>
    public required string Node { get; init; }

    /// <summary>The absolute path on the node.</summary>
    public required string Path { get; init; }

    /// <summary>
    /// Changed; Added if the archive or the peer does not have the path; Removed if only the archive or the peer has
    /// it.
    /// </summary>
    public required DrConfigurationChange Change { get; init; }

    /// <summary>
    /// What differs: content, or an attribute with its old and new value, such as <c>mode 0640 -> 0644</c>.
    /// </summary>
    public required IReadOnlyList<string> What { get => field.Listed(); init; }

    /// <summary>
    /// The lines that differ, as in a unified diff, with secrets masked. Null if the content is the same, is not text,
    /// or may have a secret in any line, as a script or a private key does.
    /// </summary>
    public string? Difference { get; init; }

    /// <summary>The archive; null if two nodes were compared.</summary>
    public string? ArchivePath { get; init; }

    /// <summary>The node with which this one was compared; null if it was an archive.</summary>
    public string? Twin { get; init; }
}
