namespace ZabbixDR;

/// <summary>A copy of a snapshot on a node, or a failed attempt.</summary>
public sealed record EtcdSnapshotCopy
{
    /// <summary>The node.</summary>
    public required string Node { get; init; }

    /// <summary>The absolute path of the file on the node.</summary>
    public required string Path { get; init; }

    /// <summary>True if the SHA-256 that the node computed is that of the snapshot.</summary>
    public required bool IsProven { get; init; }

    /// <summary>Why the copy is not verified; null if it is.</summary>
    public string? Reason { get; init; }

    /// <summary>The node, and <c>(failed)</c> if the copy is not verified.</summary>
    public override string ToString() => IsProven ? Node : $"{Node} (failed)";
}
