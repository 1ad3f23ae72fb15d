using ZabbixDR.Engine.PgBackRest.Info;
using ZabbixDR.Engine.PgBackRest.Wal;

namespace ZabbixDR.Engine.PgBackRest.Repository;

/// <summary>The stanza's content in one repository, according to listings.</summary>
/// <param name="Repository">The repository's number.</param>
/// <param name="Node">The node on which pgBackRest ran.</param>
/// <param name="Backups">The backup sets, oldest first.</param>
/// <param name="Archives">The archived WAL, one entry for each database.</param>
/// <param name="Manifests">
/// The files <c>backup.manifest</c> and <c>backup.info</c> with their copies, by their path within
/// <c>backup/STANZA</c>. A listing with a <see cref="WalScope"/> has none.
/// </param>
internal sealed record RepositoryContent(
    int Repository,
    string Node,
    IReadOnlyList<PgBackRestBackup> Backups,
    IReadOnlyList<WalArchive> Archives,
    IReadOnlyDictionary<string, RepositoryFile> Manifests)
{
    /// <summary>The stanza's databases.</summary>
    public IReadOnlyList<StanzaDatabase> Databases { get; init; } = [];

    /// <summary>The ends of the timelines in each archive, by its folder.</summary>
    public IReadOnlyDictionary<string, ArchiveEnds> Ends { get; init; } = new Dictionary<string, ArchiveEnds>();

    /// <summary>
    /// The archive into which a database archives; null if there is none. Timelines of different databases have nothing
    /// to do with each other.
    /// </summary>
    /// <param name="systemIdentifier">The database; null for the stanza's newest one.</param>
    public WalArchive? ArchiveOf(string? systemIdentifier) => IsOfAnotherDatabase(systemIdentifier)
        ? null
        : Archives.Where(archive => Databases.All(one => one.Id <= archive.DatabaseId)).MaxBy(one => one.DatabaseId);

    /// <summary>Whether the stanza is known to belong to another database, as before stanza-upgrade.</summary>
    public bool IsOfAnotherDatabase(string? systemIdentifier) => systemIdentifier is not null
        && Databases.MaxBy(one => one.Id) is { } newest && newest.SystemIdentifier != systemIdentifier;
}
