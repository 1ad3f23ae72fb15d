namespace ZabbixDR;

/// <summary>An archive with the configuration files of the nodes.</summary>
[TypeData(nameof(Node), nameof(Path), nameof(Status), nameof(Reason), SerializationDepth = 3)]
public sealed record DrConfigurationBackup : IStoredBackup
{
    /// <summary>The node with the archive; null for the management host.</summary>
    public string? Node { get; init; }

    /// <summary>The absolute path of the archive.</summary>
    public required string Path { get; init; }

    /// <summary>The path on the management host, or NODE:PATH, as other commands take it.</summary>
    public string Location => Node is null ? Path : $"{Node}:{Path}";

    /// <summary>The time when reading the nodes began, in UTC.</summary>
    public required DateTimeOffset CreatedAt { get; init; }

    /// <summary>The size of the archive, in bytes.</summary>
    public required long Size { get; init; }

    /// <summary>True if the archive is encrypted, and protected against tampering.</summary>
    public bool IsEncrypted { get; init; }

    /// <summary>False if a script made the archive with tar. The module never removes such an archive.</summary>
    public bool HasManifest { get; init; } = true;

    /// <summary>Whether the archive can be used, and is complete.</summary>
    public required DrConfigurationBackupStatus Status { get; init; }

    /// <summary>Why the archive is not Complete, with one line for each node; null if it is.</summary>
    public string? Reason { get; init; }

    /// <summary>The nodes whose files are in the archive.</summary>
    public IReadOnlyList<string> Nodes { get => field.Listed(); init; } = [];

    /// <summary>The nodes whose files are not in the archive, because they could not be reached or read.</summary>
    public IReadOnlyList<string> MissingNodes { get => field.Listed(); init; } = [];

    /// <summary>The number of files, without directories and links.</summary>
    public int Files { get; init; }

    /// <summary>The number of requested paths that do not exist and are optional.</summary>
    public int Absent { get; init; }

    /// <summary>
    /// The nodes with a copy whose SHA-256 is that of the archive. Only Backup-DrConfiguration sets it.
    /// </summary>
    public IReadOnlyList<string> Copies { get => field.Listed(); init; } = [];

    /// <summary>The duration of the backup. Only Backup-DrConfiguration sets it.</summary>
    public TimeSpan Duration { get; init; }

    /// <summary>
    /// The SHA-256 of the archive in lower-case hexadecimal; null if only a part of it was read.
    /// </summary>
    public string? Sha256 { get; init; }
}
