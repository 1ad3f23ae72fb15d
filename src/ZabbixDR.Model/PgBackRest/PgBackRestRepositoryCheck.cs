namespace ZabbixDR;

/// <summary>
/// A result of Test-PgBackRestRepository: one with Pass for each part without a fault, and one for each file with a
/// fault. The ids are <c>repository.info</c> (what pgBackRest reports), <c>repository.manifest</c> (the manifests of
/// the backup sets), <c>repository.wal</c> (the archived WAL) and <c>repository.content</c> (the content of every
/// file).
/// </summary>
[TypeData(nameof(Status), nameof(Repository), nameof(File), nameof(Finding), nameof(Remediation))]
public sealed record PgBackRestRepositoryCheck : DrCheck
{
    /// <summary>The stanza.</summary>
    public required string Stanza { get; init; }

    /// <summary>The number of the repository; null if the result is not about a single one.</summary>
    public int? Repository { get; init; }

    /// <summary>
    /// The path of the file in the repository, or of the first one in a range of WAL segments; null if the result is
    /// not about a file.
    /// </summary>
    public string? File { get; init; }

    /// <summary>The number of files: more than one for a range of WAL segments.</summary>
    public int Files { get; init; }

    /// <summary>The state of the file; null if the result is not about a file.</summary>
    public PgBackRestFileState? State { get; init; }

    /// <summary>The backup sets that cannot be restored because of it.</summary>
    public IReadOnlyList<string> SetsLost { get => field.Listed(); init; } = [];

    /// <summary>
    /// The time ranges to which you cannot restore because of it. They begin and end at the times of backup sets, or at
    /// the times when WAL was archived.
    /// </summary>
    public IReadOnlyList<PgTimeRange> TimeLost { get => field.Listed(); init; } = [];

    /// <summary>A sentence that says what this means for a recovery; null if it has no effect.</summary>
    public string? Consequence { get; init; }
}
