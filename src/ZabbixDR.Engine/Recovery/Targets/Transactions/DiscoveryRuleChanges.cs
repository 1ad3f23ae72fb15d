using ZabbixDR.Engine.Zabbix;

namespace ZabbixDR.Engine.Recovery.Targets.Transactions;

/// <summary>
/// Relates the change of an LLD rule to what discovery deleted afterwards. The entry of a deleted object does not name
/// its rule, so its name must fit one of the rule's prototypes.
/// </summary>
internal static partial class DiscoveryRuleChanges
{
    public static bool IsChange(ZabbixAuditEntry entry) => entry is
    {
        Resource: ZabbixAuditResource.LldRule or ZabbixAuditResource.LldRulePrototype,
        Action: ZabbixAuditAction.Update,
        ResourceId: not null,
    };

    /// <summary>The entries that a search does not match, but that belong to one that it matches.</summary>
    public static HashSet<ZabbixAuditEntry> Related(
        TransactionSearch search, IReadOnlyList<ZabbixAuditEntry> entries, IEnumerable<NamedObject> prototypes)
    {
        var changes = entries.Where(IsChange).ToLookup(entry => entry.ResourceId);
        var deletions = entries.Where(DiscoveryDeletions.IsOfServer).ToLookup(entry => entry.Resource);
        var copies = entries.Where(DiscoveredFilters.IsOfServer).ToList();
        var kinds = prototypes.GroupBy(one => (one.Resource, one.Name)).Select(same => (
            Changes: same.SelectMany(one => changes[one.Id]).ToList(),
            Effects: Fitting(deletions[same.Key.Resource], same.Key.Name))).ToList();

        // The server copies the change of a rule prototype to the rules that were discovered from it.
        kinds.AddRange(entries.Where(entry => IsChange(entry) && entry.Resource == ZabbixAuditResource.LldRulePrototype)
            .GroupBy(entry => entry.Name).Select(same => (same.ToList(), Fitting(copies, same.Key))));

        // What went with a lost rule or host fits no prototype of the changed rule, but is logged together with it.
        var sets = deletions.SelectMany(same => same).Where(search.Matches).Select(one => one.RecordSet).ToHashSet();
        var causes = kinds.SelectMany(kind =>
        {
            var last = kind.Effects.Where(entry => search.Matches(entry) || sets.Contains(entry.RecordSet))
                .Max(entry => (DateTimeOffset?)entry.Time);
            return kind.Changes.Where(change => search.Matches(change) || change.Time <= last);
        }).ToHashSet();
        var effects = kinds.SelectMany(kind =>
        {
            var first = kind.Changes.Where(causes.Contains).Min(entry => (DateTimeOffset?)entry.Time);
            return kind.Effects.Where(effect => effect.Time >= first);
        });
        return [.. causes.Concat(effects).Where(entry => !search.Matches(entry))];
    }

    private static List<ZabbixAuditEntry> Fitting(IEnumerable<ZabbixAuditEntry> entries, string prototype)
    {
        var pattern = new Regex(
            $"^{string.Join(".*", Macro().Split(prototype).Select(Regex.Escape))}$", RegexOptions.NonBacktracking);
        return [.. entries.Where(entry => pattern.IsMatch(entry.Name))];
    }

    // {#NAME}, or with a function: {{#NAME}.regsub("a", b)}.
    [GeneratedRegex(@"\{\{#.*?\)\}|\{#[^}]*\}")]
    private static partial Regex Macro();
}
