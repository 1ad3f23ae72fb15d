namespace ZabbixDR.Engine.Recovery.ZabbixUndo.Change;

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

        if (keepsPeriod)
        {
            yield return HousekeeperDeletesAgain("");
        }

        var scans = parts.Where(part => part.Values?.DeletedRows is not null).ToList();
        if (scans.Count > 1 && scans.Sum(part => part.Path.Set.DatabaseSize) > LongestScan)
        {
            yield return $"The copy must read a whole table of values for each of {scans.Count} transactions, which "
                + "can take days. Pipe in only the first one, and name the items with -ItemId.";
        }
    }

    /// <param name="periods">Sentences that name the storage periods, each with a space after it.</param>
    public static string HousekeeperDeletesAgain(string periods) =>
        "The housekeeper deletes the restored values again if they are older than the storage period of their items. "
        + $"{periods}If that period was shortened by mistake, undo that change too.";

    /// <summary>Whether deletions of the housekeeper are undone without a change of a storage period.</summary>
    public static bool LeavesPeriod(IReadOnlyList<UndoPart> parts) => parts.Any(part => part.IsOfHousekeeper)
        && !parts.Any(part => part.Mistake is ZabbixChange change
            && (change.ChangesPeriodOfItems || (part.HasConfiguration && change.ChangesStoragePeriod)));

    /// <summary>The line of the question for a storage period without the deletions, or for the reverse.</summary>
    public static IEnumerable<string> OfStoragePeriod(IReadOnlyList<UndoPart> parts)
    {
        if (LeavesPeriod(parts))
        {
            yield return "the housekeeper deletes the values again if they are older than their storage period";
        }
        else if (parts.Any(part => part.Mistake is ZabbixChange { ChangesStoragePeriod: true })
            && !parts.Any(part => part.IsOfHousekeeper))
        {
            yield return "if the housekeeper has run since, pipe in its transactions too, or values may stay deleted";
        }
    }
}
