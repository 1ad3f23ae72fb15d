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

    /// <summary>The content of several repositories together.</summary>
    internal static StanzaContent Of(IReadOnlyCollection<StanzaContent> parts) => new(
        [.. parts.SelectMany(part => part.Backups).OrderBy(set => set.StoppedAt)],
        [.. parts.SelectMany(part => part.Failures)])
    {
        Repositories = [.. parts.SelectMany(part => part.Repositories).Distinct()],
        Databases = [.. parts.SelectMany(part => part.Databases)],
    };

    /// <summary>The sets from which a database can be recovered.</summary>
    /// <param name="systemIdentifier">The database; null for the newest one of each repository.</param>
    internal IEnumerable<PgBackRestBackup> BackupsOf(string? systemIdentifier) => Backups.Where(
        set => set.SystemIdentifier == (systemIdentifier ?? set.SystemIdentifier)
            && !Databases.Any(one => one.Repository == set.Repository && one.Id > set.DatabaseId));
}
