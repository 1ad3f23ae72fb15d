using ZabbixDR.Engine.PgBackRest.Info;
using ZabbixDR.Engine.PgBackRest.Wal;

namespace ZabbixDR.Engine.Observation.History;

/// <summary>Finds an archive_command that succeeds, although the WAL does not arrive.</summary>
internal static class ArchiveLag
{
    /// <summary>
    /// The repositories that lack the segment that the primary has archived last. That is a fault only if they were
    /// read after the archiver. A repository that was just added gets its first segment with the next one.
    /// </summary>
    public static IReadOnlyList<int> Behind(ServerFacts primary, StanzaContent content)
    {
        var last = primary.Archiver.LastArchivedWal;
        var own = content.Databases.GroupBy(one => one.Repository).Select(history => history.MaxBy(one => one.Id)!)
            .Where(one => one.SystemIdentifier == primary.Status.SystemIdentifier).ToList();
        return last?.Length != WalSegment.NameLength ? [] :
        [
            .. from database in own
               where database.LastSegment is not null || own.TrueForAll(one => one.LastSegment is null)
               where string.CompareOrdinal(database.LastSegment, last) < 0
               select database.Repository,
        ];
    }
}
