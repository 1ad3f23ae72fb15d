namespace ZabbixDR;

/// <summary>The result of Install-PgBackRestConfiguration on a node.</summary>
[TypeData(nameof(Node), nameof(Path), nameof(Changed))]
public sealed record PgBackRestConfiguration
{
    /// <summary>The node.</summary>
    public required string Node { get; init; }

    /// <summary>The path of the file.</summary>
    public required string Path { get; init; }

    /// <summary>True if the file was written; false if it was already correct.</summary>
    public required bool Changed { get; init; }

    /// <summary>The removed (-) and added (+) lines, without secrets.</summary>
    public IReadOnlyList<string> Difference { get => field.Listed(); init; } = [];

    /// <summary>The path of the copy of the old file; null if there was none, or if nothing was written.</summary>
    public string? KeptAs { get; init; }

    /// <summary>The repositories that this configuration opens and that contain the stanza.</summary>
    public IReadOnlyList<int> Opened { get => field.Listed(); init; } = [];

    /// <summary>The repositories that do not contain the stanza yet.</summary>
    public IReadOnlyList<int> Empty { get => field.Listed(); init; } = [];
}
