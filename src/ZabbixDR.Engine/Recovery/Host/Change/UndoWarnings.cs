namespace ZabbixDR.Engine.Recovery.Host.Change;

/// <summary>What a user must know before an undo, because Zabbix would spoil it, or it would not be enough.</summary>
internal static class UndoWarnings
{
    private const long LongestScan = 1L << 40;

    /// <param name="parts">The transactions.</param>
    /// <param name="keepsPeriod">Whether one has set a storage period that will still be in force.</param>
    public static IEnumerable<string> Of(IReadOnlyList<UndoPart> parts, bool keepsPeriod)
    {
        var changes = parts.Where(part => part.HasConfiguration).Select(part => (ZabbixChange)part.Mistake).ToList();
        if (changes.Exists(change => change.IsOfDiscovery) && !changes.Exists(change => change.ChangesDiscoveryRule))
        {
            yield return HostErrors.DiscoveryDeletesAgain;
        }

        var setsPeriodBack = changes.Exists(change => change.ChangesStoragePeriod)
            || parts.Any(part => part.Mistake is ZabbixChange { ChangesPeriodOfItems: true });
        var hasHousekeeper = parts.Any(part => part.IsOfHousekeeper);
        if (keepsPeriod || (hasHousekeeper && !setsPeriodBack))
        {
            yield return "The housekeeper deletes the restored values again if they are older than the storage period "
                + "of their items. If that period was shortened by mistake, undo that change too.";
        }

        var scans = parts.Where(part => part.Values?.DeletedRows is not null).ToList();
        if (scans.Count > 1 && scans.Sum(part => part.Path.Set.DatabaseSize) > LongestScan)
        {
            yield return $"The copy must read a whole table of values for each of {scans.Count} transactions, which "
                + "can take days. Pipe in only the first one, and name the items with -ItemId.";
        }
    }

    /// <summary>The line of the question for a storage period that is set back without the deletions.</summary>
    public static IEnumerable<string> OfStoragePeriod(IReadOnlyList<UndoPart> parts) =>
        parts.Any(part => part.Mistake is ZabbixChange { ChangesStoragePeriod: true })
        && !parts.Any(part => part.IsOfHousekeeper)
            ? ["if the housekeeper has run since, pipe in its transactions too, or values may stay deleted"]
            : [];

    public static IEnumerable<string> OfChunks(IReadOnlyList<UndoPart> parts) =>
        parts.Any(part => part.Values?.IsOfDrop is true)
            ? ["dropped chunks come back uncompressed, and take much more disk space than before"]
            : [];
}
