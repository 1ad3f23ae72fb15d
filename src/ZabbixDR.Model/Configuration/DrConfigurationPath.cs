namespace ZabbixDR;

/// <summary>A path that Backup-DrConfiguration reads on a node.</summary>
[TypeData(nameof(Node), nameof(Path), nameof(IsRequired), nameof(Purpose))]
public sealed record DrConfigurationPath
{
    /// <summary>The node; <c>localhost</c> for the management host.</summary>
    public required string Node { get; init; }

    /// <summary>
    /// The absolute path. A directory includes everything below it. Wildcards are those of the shell.
    /// </summary>
    public required string Path { get; init; }

    /// <summary>True if the node must have the path. If it is missing, the archive is Partial.</summary>
    public required bool IsRequired { get; init; }

    /// <summary>What the path holds.</summary>
    public required string Purpose { get; init; }
}
