using System.Buffers;
using System.Collections.ObjectModel;

namespace ZabbixDR.Engine.PgBackRest.Info;

/// <summary>Turns <c>pgbackrest info --output=json</c> into records.</summary>
internal static class InfoReader
{
    private const int TimelineDigits = 8;

    /// <summary>Finds a stanza in a document.</summary>
    /// <exception cref="DrException">
    /// <c>InfoUnreadable</c>: the document has another format, or does not contain the stanza.
    /// </exception>
    public static InfoDocument Find(ReadOnlySequence<byte> json, string stanza, string node) =>
        // If pgBackRest is asked for one stanza, its answer contains that stanza even if it does not exist.
        All(json, node).FirstOrDefault(one => one.Name == stanza)
            ?? throw PgBackRestErrors.InfoUnreadable(node, $"it does not contain the stanza {stanza}", null);

    /// <summary>The stanzas of the document.</summary>
    /// <exception cref="DrException"><c>InfoUnreadable</c>.</exception>
    public static IReadOnlyList<InfoDocument> All(ReadOnlySequence<byte> json, string node)
    {
        try
        {
            return Read(json);
        }
        catch (JsonException error)
        {
            throw PgBackRestErrors.InfoUnreadable(node, $"it is not the expected JSON ({error.Message})", error);
        }
    }

    // JSON allows no control characters in strings. pgBackRest prints some if a message quotes text that it could not
    // decrypt.
    private static IReadOnlyList<InfoDocument> Read(ReadOnlySequence<byte> json)
    {
        try
        {
            return InfoDocument.Read(json);
        }
        catch (JsonException)
        {
            var legible = PgBackRestText.Legible(Encoding.UTF8.GetString(json));
            return InfoDocument.Read(new ReadOnlySequence<byte>(Encoding.UTF8.GetBytes(legible)));
        }
    }

    /// <summary>The backup sets in the order of the document: oldest first.</summary>
    /// <exception cref="DrException"><c>InfoUnreadable</c>.</exception>
    public static IReadOnlyList<PgBackRestBackup> Backups(InfoDocument stanza, string node) =>
        [.. stanza.Backup.Select(backup => Describe(stanza, backup, node))];

    /// <summary>The stanza's databases in all repositories.</summary>
    public static IReadOnlyList<StanzaDatabase> Databases(InfoDocument stanza) =>
    [
        .. from database in stanza.Db
           let archives = stanza.Archive.Where(
               one => one.Database.Id == database.Id && one.Database.RepositoryKey == database.RepositoryKey)
           select new StanzaDatabase(
               database.RepositoryKey, database.Id, database.SystemIdentifier, archives.Max(one => one.Max))
           {
               Archive = $"{database.Version}-{database.Id}",
               FirstSegment = archives.Min(one => one.Min),
           },
    ];

    /// <summary>Whether a stanza-upgrade has added a database to a repository after this one.</summary>
    public static bool IsEarlier(InfoDocument stanza, int repository, int database) =>
        stanza.Db.Any(one => one.RepositoryKey == repository && one.Id > database);

    private static PgBackRestBackup Describe(InfoDocument stanza, InfoDocument.BackupPart backup, string node)
    {
        var (label, repository) = (backup.Label, backup.Database.RepositoryKey);
        if (DatabaseOf(stanza, backup) is not { } database)
        {
            throw PgBackRestErrors.InfoUnreadable(
                node,
                $"set {label} refers to database {backup.Database.Id}, which repository {repository} does not list",
                null);
        }

        if (!Enum.TryParse<PgBackRestBackupType>(backup.Type, ignoreCase: true, out var type))
        {
            throw PgBackRestErrors.InfoUnreadable(node, $"set {label} has the unknown type {backup.Type}", null);
        }

        return new PgBackRestBackup
        {
            Stanza = stanza.Name,
            Label = label,
            Type = type,
            Repository = repository,
            StartedAt = DateTimeOffset.FromUnixTimeSeconds(backup.Timestamp.Start),
            StoppedAt = DateTimeOffset.FromUnixTimeSeconds(backup.Timestamp.Stop),
            DatabaseSize = backup.Info.Size,
            DatabaseBackupSize = backup.Info.Delta,
            RepositorySize = backup.Info.Repository.Size,
            RepositoryBackupSize = backup.Info.Repository.Delta,
            WalStart = backup.Archive.Start,
            WalStop = backup.Archive.Stop,
            Timeline = TimelineOf(backup.Archive.Start),
            LsnStart = backup.Lsn?.Start,
            LsnStop = backup.Lsn?.Stop,
            Prior = backup.Prior,
            References = backup.Reference ?? [],
            HasPageErrors = backup.Error,
            PageErrorFiles = backup.ErrorList,
            MissingFiles = SetDamage.ParseFiles(backup.Annotation?.GetValueOrDefault(SetDamage.Key)),
            Annotations = backup.Annotation ?? ReadOnlyDictionary<string, string>.Empty,
            PgBackRestVersion = backup.Backrest.Version,
            DatabaseId = database.Id,
            DatabaseVersion = database.Version,
            SystemIdentifier = database.SystemIdentifier,
            IsOfEarlierDatabase = IsEarlier(stanza, repository, database.Id),
            Source = node,
        };
    }

    private static InfoDocument.DatabasePart? DatabaseOf(InfoDocument stanza, InfoDocument.BackupPart backup)
    {
        foreach (var database in stanza.Db)
        {
            if (database.Id == backup.Database.Id && database.RepositoryKey == backup.Database.RepositoryKey)
            {
                return database;
            }
        }

        return null;
    }

    /// <summary>The timeline of a WAL segment, which is the first of the three numbers in its name.</summary>
    public static int? TimelineOf(string? segment)
    {
        var digits = segment is { Length: > TimelineDigits } ? segment.AsSpan(0, TimelineDigits) : default;
        return int.TryParse(digits, NumberStyles.HexNumber, CultureInfo.InvariantCulture, out var timeline)
            ? timeline
            : null;
    }
}
