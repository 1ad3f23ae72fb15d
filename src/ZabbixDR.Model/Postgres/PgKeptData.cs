namespace ZabbixDR;

/// <summary>A PostgreSQL data directory that a recovery kept beside the one in use.</summary>
[TypeData(nameof(Node), nameof(Path), nameof(KeptAt), nameof(Size), SerializationDepth = 3)]
public sealed record PgKeptData
{
    /// <summary>The node.</summary>
    public required string Node { get; init; }

    /// <summary>The path of the directory.</summary>
    public required string Path { get; init; }

    /// <summary>The run that kept it.</summary>
    public required string Run { get; init; }

    /// <summary>The state of this run; null if no journal of it was found.</summary>
    public DrRunStatus? RunStatus { get; init; }

    /// <summary>The time when this run was planned, in UTC; null if the id of the run does not contain it.</summary>
    public DateTimeOffset? KeptAt { get; init; }

    /// <summary>The size on disk, in bytes; null if the login user cannot read the directory.</summary>
    public long? Size { get; init; }

    /// <summary>Why Remove-PgKeptData refuses to remove the directory; null if it can be removed.</summary>
    public string? Needed { get; init; }

    /// <summary>Whether it may have history and trends that were neither carried over nor given up.</summary>
    public bool HasLaterHistory { get; init; }

    /// <summary>Names a directory by its node and its path, so that a command accepts <c>NODE:PATH</c>.</summary>
    /// <exception cref="FormatException">The text has another format.</exception>
    public static PgKeptData Parse(string text)
    {
        var parts = text.Split(':', 2);
        return parts is [{ Length: > 0 } node, ['/', ..] path]
            ? new PgKeptData { Node = node, Path = path, Run = "" }
            : throw new FormatException($"'{text}' is not NODE:PATH, as Get-PgKeptData returns them.");
    }
}
