using System.Text.Json.Serialization;

namespace ZabbixDR;

/// <summary>
/// A backup set, as <c>pgbackrest info --output=json</c> describes it. Sizes are in bytes, times in UTC.
/// </summary>
[TypeData(nameof(Label), nameof(Type), nameof(StoppedAt), nameof(Repository), SerializationDepth = 3)]
public sealed record PgBackRestBackup
{
    /// <summary>The stanza of the set.</summary>
    public required string Stanza { get; init; }

    /// <summary>
    /// The name of the set, such as <c>20260314-024512F</c>. Another repository can have a set with the same label.
    /// </summary>
    public required string Label { get; init; }

    /// <summary>The type: Full, Diff or Incr.</summary>
    public required PgBackRestBackupType Type { get; init; }

    /// <summary>The number of the repository, as in <c>repo1</c>.</summary>
    public required int Repository { get; init; }

    /// <summary>The start of the backup.</summary>
    public required DateTimeOffset StartedAt { get; init; }

    /// <summary>The end of the backup. To recover to an earlier time, use an older set.</summary>
    public required DateTimeOffset StoppedAt { get; init; }

    /// <summary>The duration of the backup.</summary>
    public TimeSpan Duration => StoppedAt - StartedAt;

    /// <summary>The size of the whole database at that time, uncompressed.</summary>
    public required long DatabaseSize { get; init; }

    /// <summary>
    /// The size of the data that this set copied, uncompressed. For a full set, it is the same as
    /// <see cref="DatabaseSize"/>.
    /// </summary>
    public required long DatabaseBackupSize { get; init; }

    /// <summary>
    /// The size that a restore reads from the repository, including the sets on which this one depends; null if block
    /// increments make it unknown.
    /// </summary>
    public long? RepositorySize { get; init; }

    /// <summary>The size that this set added to the repository.</summary>
    public required long RepositoryBackupSize { get; init; }

    /// <summary>The first WAL segment that the set needs to be consistent; null for an offline backup.</summary>
    public string? WalStart { get; init; }

    /// <summary>The last WAL segment that the set needs to be consistent; null for an offline backup.</summary>
    public string? WalStop { get; init; }

    /// <summary>The timeline of the backup, from <see cref="WalStart"/>; null if there is none.</summary>
    public int? Timeline { get; init; }

    /// <summary>The LSN at the start; null if the version of pgBackRest did not record it.</summary>
    public string? LsnStart { get; init; }

    /// <summary>The LSN at the end; null if the version of pgBackRest did not record it.</summary>
    public string? LsnStop { get; init; }

    /// <summary>The set on which this one is directly based; null for a full set.</summary>
    public string? Prior { get; init; }

    /// <summary>All sets whose files this one needs; empty for a full set.</summary>
    public required IReadOnlyList<string> References { get => field.Listed(); init; }

    /// <summary>True if page checksums were wrong during the backup; null if the set does not record it.</summary>
    public bool? HasPageErrors { get; init; }

    /// <summary>The files with wrong page checksums; null unless you asked for the set by its exact label.</summary>
    public IReadOnlyList<string>? PageErrorFiles { get => field.Listed(); init; }

    /// <summary>
    /// The first 20 files of tables and indexes that the set lacks, as the job or command that took it has recorded.
    /// </summary>
    [JsonIgnore]
    public IReadOnlyList<string> MissingFiles { get => field.Listed(); init; } = [];

    /// <summary>True if the set has page errors or lacks files. A recovery uses it only if you name it.</summary>
    [JsonIgnore]
    public bool IsDamaged => HasPageErrors is true || MissingFiles.Count > 0;

    /// <summary>
    /// The options of the backup, by pgBackRest's names, such as <c>archive-check</c>; null unless you asked for the
    /// set by its exact label, and if they cannot be read.
    /// </summary>
    public IReadOnlyDictionary<string, string>? Options { get; init => field = value.Listed(); }

    /// <summary>
    /// The SHA-256 of <see cref="Options"/>, written as lines <c>name=value</c> in order of the names. Sets with the
    /// same value were made with the same options. Null if Options is null.
    /// </summary>
    public string? OptionsChecksum { get; init; }

    /// <summary>The notes that are attached to the set.</summary>
    public required IReadOnlyDictionary<string, string> Annotations { get; init => field = value.Listed(); }

    /// <summary>The version of pgBackRest that made the set.</summary>
    public required string PgBackRestVersion { get; init; }

    /// <summary>
    /// The number of the database in the history of the stanza. It increases with each <c>stanza-upgrade</c>.
    /// </summary>
    public required int DatabaseId { get; init; }

    /// <summary>The version of PostgreSQL, such as <c>17</c>.</summary>
    public required string DatabaseVersion { get; init; }

    /// <summary>The system identifier of the database, as in <c>pg_controldata</c>.</summary>
    public required string SystemIdentifier { get; init; }

    /// <summary>
    /// True if the stanza was upgraded after this set, for example for a new major version of PostgreSQL.
    /// </summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool IsOfEarlierDatabase { get; init; }

    /// <summary>
    /// True if the server in service cannot be recovered from the set: another server took it, or a recovery has gone
    /// back to before it. Such a set takes no place in the retention, and counts for no check.
    /// </summary>
    [JsonIgnore]
    public bool IsOutsideHistory { get; init; }

    /// <summary>Whether the set is kept beyond the retention period.</summary>
    [JsonIgnore]
    public bool IsKept => KeptAs != PgBackRestKeep.None;

    /// <summary>The rules that keep the set, such as Protected or Monthly.</summary>
    [JsonIgnore]
    public PgBackRestKeep KeptAs { get; init; }

    /// <summary>
    /// The set is kept at least until this time; null if it is kept indefinitely, or if <see cref="IsKept"/> is false.
    /// </summary>
    [JsonIgnore]
    public DateTimeOffset? KeptUntil { get; init; }

    /// <summary>Why the set is kept, in words, with the reason that its mark gives; null if it is not kept.</summary>
    [JsonIgnore]
    public string? KeepReason { get; init; }

    /// <summary>
    /// True if the set is past its retention, and still exists only because it was kept. The WAL after it has expired,
    /// so it restores only to its own end.
    /// </summary>
    [JsonIgnore]
    public bool IsPastRetention { get; init; }

    /// <summary>The node whose pgBackRest reported this.</summary>
    public required string Source { get; init; }

    /// <summary>The time since StoppedAt, at the moment when it is read.</summary>
    [JsonIgnore]
    public TimeSpan Age => DateTimeOffset.UtcNow - StoppedAt;

    /// <inheritdoc/>
    public override string ToString() => Label;
}
