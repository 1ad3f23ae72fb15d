using System.Text.RegularExpressions;
using ZabbixDR.Engine.Zabbix;

namespace ZabbixDR.Engine.Recovery.Targets.Transactions;

/// <summary>
/// Relates the change of an LLD rule to what discovery deleted afterwards. The entry of a deleted object does not name
/// its rule, so its name must fit one of the rule's prototypes.
/// </summary>
internal static partial class DiscoveryRuleChanges
{
    public static bool IsChange(ZabbixAuditEntry entry) =>
        entry is { Resource: ZabbixAuditResource.LldRule, Action: ZabbixAuditAction.Update, ResourceId: not null };

    /// <summary>The entries that a search does not match, but that belong to one that it matches.</summary>
    public static HashSet<ZabbixAuditEntry> Related(
        TransactionSearch search, IReadOnlyList<ZabbixAuditEntry> entries, IEnumerable<NamedObject> prototypes)
    {
        var changes = entries.Where(IsChange).ToLookup(entry => entry.ResourceId);
        var deletions = entries.Where(DiscoveryDeletions.IsOfServer).ToLookup(entry => entry.Resource);
        var kinds = prototypes.GroupBy(one => (one.Resource, one.Name)).Select(same => (
            Changes: same.SelectMany(one => changes[one.Id]).ToList(),
            Deletions: Fitting(deletions[same.Key.Resource], same.Key.Name))).ToList();
        var causes = kinds.SelectMany(kind =>
        {
            var last = kind.Deletions.Where(search.Matches).Max(entry => (DateTimeOffset?)entry.Time);
            return kind.Changes.Where(change => search.Matches(change) || change.Time <= last);
        }).ToHashSet();
        var effects = kinds.SelectMany(kind =>
        {
            var first = kind.Changes.Where(causes.Contains).Min(entry => (DateTimeOffset?)entry.Time);
            return kind.Deletions.Where(deletion => deletion.Time >= first);
        });
        return [.. causes.Concat(effects).Where(entry => !search.Matches(entry))];
    }

    private static List<ZabbixAuditEntry> Fitting(IEnumerable<ZabbixAuditEntry> deletions, string prototype)
    {
        var pattern = new Regex(
            $"^{string.Join(".*", Macro().Split(prototype).Select(Regex.Escape))}$", RegexOptions.NonBacktracking);
        return [.. deletions.Where(entry => pattern.IsMatch(entry.Name))];
    }

    // {#NAME}, or with a function: {{#NAME}.regsub("a", b)}.
    [GeneratedRegex(@"\{\{#.*?\)\}|\{#[^}]*\}")]
    private static partial Regex Macro();
}
