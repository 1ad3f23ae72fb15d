using System.Globalization;
using System.Text.RegularExpressions;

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
        var groups = transaction.Audit.GroupBy(entry => (entry.Action, entry.Resource))
            .OrderBy(group => Rank(group.Key.Action)).ThenBy(group => Rank(group.Key.Resource))
            .ThenBy(group => group.Key.Resource)
            .Select((group, index) =>
                (Entries: group.ToList(), Index: index, IsAsked: group.Any(one => isAsked(one.Name))))
            .ToList();
        var shown = groups.Where(group => group.Index < MostParts || group.IsAsked)
            .Select(group => Describe(group.Entries, group.Index == 0 || group.IsAsked, isAsked)).ToList();
        string?[] parts = [Unlinking(transaction, tables), .. shown, shown.Count < groups.Count ? "…" : null];
        var text = string.Join("; ", parts.OfType<string>());
        return text.Length == 0 ? null : $"{transaction.User ?? "somebody"} {text}";
    }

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

    private static string Describe(List<ZabbixAuditEntry> entries, bool withNames, Func<string, bool> isAsked)
    {
        var (action, resource) = (entries[0].Action, entries[0].Resource);
        if (Whole(action, resource) is { } whole)
        {
            return whole;
        }

        var (verb, noun) = (Verb(action), Noun(resource));
        var count = entries.DistinctBy(entry => (entry.ResourceId, entry.ResourceId is null ? entry.Name : "")).Count();
        var names = entries.Select(entry => entry.Name.Replace('\n', ' ')).Where(name => name.Length > 0).Distinct()
            .OrderByDescending(isAsked).ThenBy(name => name, StringComparer.OrdinalIgnoreCase).ToList();
        if (count == 1 && withNames && names.Count > 0)
        {
            return $"{verb} {noun} {names[0]}";
        }

        var nouns = count == 1 ? noun : Plural(noun);
        var counted = string.Create(CultureInfo.InvariantCulture, $"{verb} {count} {nouns}");
        var more = names.Count > MostNames ? ", …" : "";
        return withNames && names.Count > 0 ? $"{counted}: {string.Join(", ", names.Take(MostNames))}{more}" : counted;
    }

    // What has neither a name nor a number.
    private static string? Whole(ZabbixAuditAction action, ZabbixAuditResource resource) => (action, resource) switch
    {
        (ZabbixAuditAction.Login, _) => "logged in",
        (ZabbixAuditAction.Logout, _) => "logged out",
        (ZabbixAuditAction.FailedLogin, _) => "failed to log in",
        (ZabbixAuditAction.Push, _) => "pushed values",
        (_, ZabbixAuditResource.Settings) => $"{Verb(action)} the settings",
        (_, ZabbixAuditResource.Housekeeping or ZabbixAuditResource.Authentication
            or ZabbixAuditResource.Autoregistration) => $"{Verb(action)} the {Noun(resource)} settings",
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
        ZabbixAuditResource.LldRule or ZabbixAuditResource.WebScenario => 3,
        ZabbixAuditResource.Item => 4,
        ZabbixAuditResource.Trigger or ZabbixAuditResource.Graph => 5,
        ZabbixAuditResource.ItemPrototype or ZabbixAuditResource.TriggerPrototype or ZabbixAuditResource.GraphPrototype
            or ZabbixAuditResource.HostPrototype or ZabbixAuditResource.ValueMap => 6,
        _ => 2,
    };

    [GeneratedRegex("(?<=[a-z])(?=[A-Z])")]
    private static partial Regex WordStart();
}
