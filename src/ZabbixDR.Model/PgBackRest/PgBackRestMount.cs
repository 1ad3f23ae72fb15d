namespace ZabbixDR;

/// <summary>The mount point of a repository on a node.</summary>
[TypeData(nameof(Node), nameof(Repository), nameof(Directory), nameof(Source))]
public sealed record PgBackRestMount
{
    /// <summary>The node.</summary>
    public required string Node { get; init; }

    /// <summary>The number of the repository.</summary>
    public required int Repository { get; init; }

    /// <summary>The mount point.</summary>
    public required string Directory { get; init; }

    /// <summary>The mounted device, or the server and its path, from the kernel; null if nothing is mounted.</summary>
    public string? Source { get; init; }

    /// <summary>The type of the mounted file system; null if nothing is mounted.</summary>
    public string? FileSystem { get; init; }

    /// <summary>
    /// What was done, such as <c>mounted</c> or <c>/etc/fstab</c>; empty if nothing had to be changed.
    /// </summary>
    public required IReadOnlyList<string> Changes { get => field.Listed(); init; }
}
