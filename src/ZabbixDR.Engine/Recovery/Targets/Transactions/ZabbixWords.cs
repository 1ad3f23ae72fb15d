namespace ZabbixDR.Engine.Recovery.Targets.Transactions;

/// <summary>Says what a transaction did as a user of Zabbix would: "Admin deleted 50 hosts: web01, web02, …".</summary>
internal static partial class ZabbixWords
{
    private const int MostNames = 3;
    private const int MostParts = 3;

    /// <summary>Describes a transaction; null if only its tables are known.</summary>
    /// <param name="transaction">The transaction, with its entries of the audit log.</param>
    /// <param name="tables">Zabbix's tables.</param>
    /// <param name="isAsked">Whether the user asked for a name. Such names are always shown.</param>
    public static string? Of(PgWalTransaction transaction, ZabbixTables tables, Func<string, bool> isAsked)
    {
        var discovered = DiscoveredHosts(transaction.Audit);
        var groups = transaction.Audit.GroupBy(entry => Rank(entry, discovered)).OrderBy(group => group.Key)
            .Select((group, index) =>
                (Entries: group.ToList(), Index: index, IsAsked: group.Any(IsNamed)))
            .ToList();
        var shown = groups.Where(group => group.Index < MostParts || group.IsAsked).Select(group => Describe(
            group.Entries, discovered.Contains(group.Entries[0]), group.Index == 0 || group.IsAsked, isAsked)).ToList();
        string?[] parts = [Unlinking(transaction, tables), .. shown, shown.Count < groups.Count ? "…" : null];
        var text = string.Join("; ", parts.OfType<string>());
        return text.Length == 0 ? null : $"{transaction.User ?? "somebody"} {text}";

        // An import changes many kinds of objects, and the template says most about it.
        bool IsNamed(ZabbixAuditEntry entry) => isAsked(entry.Name) || entry.Resource == ZabbixAuditResource.Template;
    }

    /// <summary>
    /// The deleted hosts that went with their prototype. The frontend logs them before the prototype, and the hosts
    /// that the user chose after it (deleteForce in CHost.php and CHostPrototype.php).
    /// </summary>
    public static HashSet<ZabbixAuditEntry> DiscoveredHosts(IReadOnlyList<ZabbixAuditEntry> entries) =>
    [
        .. entries.Where(entry => entry.Action == ZabbixAuditAction.Delete).Reverse()
            .SkipWhile(entry => entry.Resource != ZabbixAuditResource.HostPrototype)
            .Where(entry => entry.Resource == ZabbixAuditResource.Host),
    ];

    /// <summary>
    /// The same number for entries with the same action and kind of object. What the user chose has the lowest.
    /// </summary>
    public static int Rank(ZabbixAuditEntry entry, HashSet<ZabbixAuditEntry> discovered)
    {
        // A discovered host comes after its rule.
        var resource = discovered.Contains(entry) ? 7 : 2 * Rank(entry.Resource);
        return (((((Rank(entry.Action) * 100) + resource) * 1000) + (int)entry.Resource) * 100) + (int)entry.Action;
    }

    /// <summary>Objects of one kind: "host web01", or "3 hosts: web01, web02, web03".</summary>
    public static string Objects(IReadOnlyList<ZabbixAuditEntry> entries, int mostNames) =>
        Settings(entries[0].Resource) ?? Objects(entries, Noun(entries[0].Resource), mostNames, _ => false);

    // The log has no entry for the link between a host and a template. A deleted host or template loses its links too.
    private static string? Unlinking(PgWalTransaction transaction, ZabbixTables tables)
    {
        var links = tables.Deleted(transaction, "hosts_templates");
        if (links == 0 || tables.Deleted(transaction, "hosts") > 0)
        {
            return null;
        }

        var isCleared = tables.Deleted(transaction, "items", "triggers", "graphs", "httptest") > 0;
        var what = links == 1
            ? "a template"
            : string.Create(CultureInfo.InvariantCulture, $"templates ({links} links)");
        return isCleared ? $"unlinked and cleared {what}" : $"unlinked {what}";
    }

    private static string Describe(
        List<ZabbixAuditEntry> entries, bool isDiscovered, bool withNames, Func<string, bool> isAsked)
    {
        var (action, resource) = (entries[0].Action, entries[0].Resource);
        var noun = isDiscovered ? "discovered host" : Noun(resource);
        return Whole(action, resource)
            ?? $"{Verb(action)} {Settings(resource) ?? Objects(entries, noun, withNames ? MostNames : 0, isAsked)}";
    }

    private static string Objects(
        IReadOnlyList<ZabbixAuditEntry> entries, string noun, int mostNames, Func<string, bool> isAsked)
    {
        var count = entries.DistinctBy(entry => (entry.ResourceId, entry.ResourceId is null ? entry.Name : "")).Count();
        var names = entries.Select(entry => entry.Name.Replace('\n', ' ')).Where(name => name.Length > 0).Distinct()
            .OrderByDescending(isAsked).ThenBy(name => name, StringComparer.OrdinalIgnoreCase).ToList();
        var counted = string.Create(CultureInfo.InvariantCulture, $"{count} {(count == 1 ? noun : Plural(noun))}");
        var more = names.Count > mostNames ? ", …" : "";
        return mostNames == 0 || names.Count == 0 ? counted
            : count == 1 ? $"{noun} {names[0]}"
            : $"{counted}: {string.Join(", ", names.Take(mostNames))}{more}";
    }

    // What has neither a name nor a number.
    private static string? Whole(ZabbixAuditAction action, ZabbixAuditResource resource) => (action, resource) switch
    {
        (ZabbixAuditAction.Login, _) => "logged in",
        (ZabbixAuditAction.Logout, _) => "logged out",
        (ZabbixAuditAction.FailedLogin, _) => "failed to log in",
        (ZabbixAuditAction.Push, _) => "pushed values",
        _ => null,
    };

    private static string? Settings(ZabbixAuditResource resource) => resource switch
    {
        ZabbixAuditResource.Settings => "the settings",
        ZabbixAuditResource.Housekeeping or ZabbixAuditResource.Authentication
            or ZabbixAuditResource.Autoregistration => $"the {Noun(resource)} settings",
        _ => null,
    };

    private static string Verb(ZabbixAuditAction action) => action switch
    {
        ZabbixAuditAction.Add => "added",
        ZabbixAuditAction.Update => "updated",
        ZabbixAuditAction.Delete => "deleted",
        ZabbixAuditAction.Execute => "executed",
        ZabbixAuditAction.HistoryClear => "cleared the history of",
        ZabbixAuditAction.ConfigurationRefresh => "refreshed the configuration of",
        _ => $"did action {action:D} on",
    };

    private static string Noun(ZabbixAuditResource resource) => resource switch
    {
        ZabbixAuditResource.ApiToken => "API token",
        ZabbixAuditResource.HaNode => "HA node",
        ZabbixAuditResource.LldRule => "LLD rule",
        ZabbixAuditResource.LldRulePrototype => "LLD rule prototype",
        ZabbixAuditResource.MfaMethod => "MFA method",
        ZabbixAuditResource.Sla => "SLA",
        ZabbixAuditResource.Maintenance => "maintenance period",
        _ when Enum.IsDefined(resource) => WordStart().Replace($"{resource}", " ").ToLowerInvariant(),
        _ => $"type {resource:D} resource",
    };

    private static string Plural(string noun) => noun.EndsWith('y') ? $"{noun[..^1]}ies" : $"{noun}s";

    private static int Rank(ZabbixAuditAction action) => action switch
    {
        ZabbixAuditAction.Delete => 0,
        ZabbixAuditAction.HistoryClear => 1,
        ZabbixAuditAction.Add => 2,
        _ => 3,
    };

    // Zabbix also logs what goes with an object. The object itself comes first.
    private static int Rank(ZabbixAuditResource resource) => resource switch
    {
        ZabbixAuditResource.Template => 0,
        ZabbixAuditResource.Host => 1,
        ZabbixAuditResource.LldRule or ZabbixAuditResource.LldRulePrototype or ZabbixAuditResource.WebScenario => 3,
        ZabbixAuditResource.Item => 4,
        ZabbixAuditResource.Trigger or ZabbixAuditResource.Graph => 5,
        ZabbixAuditResource.ItemPrototype or ZabbixAuditResource.TriggerPrototype or ZabbixAuditResource.GraphPrototype
            or ZabbixAuditResource.HostPrototype or ZabbixAuditResource.ValueMap => 6,
        _ => 2,
    };

    [GeneratedRegex("(?<=[a-z])(?=[A-Z])")]
    private static partial Regex WordStart();
}
