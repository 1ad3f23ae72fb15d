using ZabbixDR.Engine.PgBackRest.Wal;

namespace ZabbixDR.Engine.PgBackRest.Info;

/// <summary>The content of a stanza's repositories.</summary>
/// <param name="Backups">The backup sets, oldest first.</param>
/// <param name="Failures">
/// One failure for each repository that could not be read or lacks the stanza. Its sets are missing from
/// <paramref name="Backups"/>.
/// </param>
public sealed record StanzaContent(IReadOnlyList<PgBackRestBackup> Backups, IReadOnlyList<DrException> Failures)
{
    /// <summary>The numbers of the repositories that could be read, including those without backup sets.</summary>
    public IReadOnlyList<int> Repositories { get; init; } = [];

    /// <summary>The databases of each repository. A major upgrade adds one.</summary>
    internal IReadOnlyList<StanzaDatabase> Databases { get; init; } = [];

    /// <summary>The primary's history, by which the sets are marked; null if only the records mark them.</summary>
    internal TimelinePath? PrimaryHistory { get; init; }

    /// <summary>The content of several repositories together.</summary>
    internal static StanzaContent Of(IReadOnlyCollection<StanzaContent> parts) => new(
        [.. parts.SelectMany(part => part.Backups).OrderBy(set => set.StoppedAt)],
        [.. parts.SelectMany(part => part.Failures)])
    {
        Repositories = [.. parts.SelectMany(part => part.Repositories).Distinct()],
        Databases = [.. parts.SelectMany(part => part.Databases)],
    };

    /// <summary>
    /// Whether a restore of a set would give a damaged database. A set that references a damaged file of an earlier
    /// set inherits its error (manifestBuildIncr in pgBackRest), and one that copied the file anew does not need the
    /// damaged copy. So the sets that it depends on decide only if the set itself does not tell.
    /// </summary>
    internal static bool IsDamaged(PgBackRestBackup set, IEnumerable<PgBackRestBackup> all) =>
        set.IsDamaged || (set.HasPageErrors is null && all.Any(
            other => other.HasPageErrors is true && other.Repository == set.Repository
                && (other.Label == set.Prior || set.References.Contains(other.Label))));

    /// <summary>
    /// The sets from which a recovery to the present would start: those of the history in service that are not
    /// damaged, and are not past the retention.
    /// </summary>
    /// <param name="systemIdentifier">The database; null for the newest one of each repository.</param>
    internal IEnumerable<PgBackRestBackup> UsableBackupsOf(string? systemIdentifier) =>
        InServiceOf(systemIdentifier).Where(set => !set.IsPastRetention && !IsDamaged(set, Backups));

    /// <summary>
    /// The newest set past the retention, if it is known that no usable set is left; otherwise null. What was committed
    /// after its end cannot be recovered.
    /// </summary>
    /// <param name="systemIdentifier">The database; null for the newest one of each repository.</param>
    internal PgBackRestBackup? LastResortOf(string? systemIdentifier) =>
        Failures.Count > 0 || UsableBackupsOf(systemIdentifier).Any()
            ? null
            : InServiceOf(systemIdentifier).Where(set => !IsDamaged(set, Backups)).MaxBy(set => set.StoppedAt);

    /// <summary>The sets of the history in service, including damaged ones.</summary>
    /// <param name="systemIdentifier">The database; null for the newest one of each repository.</param>
    internal IEnumerable<PgBackRestBackup> InServiceOf(string? systemIdentifier) =>
        BackupsOf(systemIdentifier).Where(set => !set.IsOutsideHistory);

    /// <summary>All sets of a database. pgBackRest restores the newest of these, whatever its history is.</summary>
    /// <param name="systemIdentifier">The database; null for the newest one of each repository.</param>
    internal IEnumerable<PgBackRestBackup> BackupsOf(string? systemIdentifier) => Backups.Where(
        set => set.SystemIdentifier == (systemIdentifier ?? set.SystemIdentifier)
            && !Databases.Any(one => one.Repository == set.Repository && one.Id > set.DatabaseId));
}
