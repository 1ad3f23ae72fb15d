using System.Text.Json;
using ZabbixDR.Engine.Postgres;
using ZabbixDR.Engine.Zabbix;

namespace ZabbixDR.Engine.Recovery.Host.Change;

/// <summary>
/// Finds before the copy is made that a field was changed again. The audit log alone proves nothing, because not every
/// change has an entry. So a conflict counts only if the table still has the value of the later entry.
/// </summary>
internal static class LaterChanges
{
    private const string Secret = "******";

    // By the first word of a key in an entry's details, such as "host.status" (CAudit.php).
    private static readonly Dictionary<(ZabbixAuditResource, string), (string Table, string Key)> s_tables = new()
    {
        [(ZabbixAuditResource.Host, "host")] = ("hosts", "hostid"),
        [(ZabbixAuditResource.Template, "template")] = ("hosts", "hostid"),
        [(ZabbixAuditResource.Item, "item")] = ("items", "itemid"),
        [(ZabbixAuditResource.Trigger, "trigger")] = ("triggers", "triggerid"),
        [(ZabbixAuditResource.Macro, "usermacro")] = ("globalmacro", "globalmacroid"),
    };

    /// <param name="writer">Production.</param>
    /// <param name="changes">The changes that are undone together, the newest first.</param>
    /// <param name="cancellation">Ends the wait.</param>
    /// <exception cref="DrException"><c>ChangeConflicts</c>.</exception>
    public static async Task RequireNoneAsync(
        ZabbixWriter writer, IEnumerable<ZabbixChange> changes, CancellationToken cancellation)
    {
        // The undo of a newer change may set the field back. Without entries, it may be any field.
        var own = changes.TakeWhile(change => change.Entries.Count > 0)
            .SelectMany(change => change.Entries.Reverse().SelectMany(FieldsOf)).DistinctBy(one => one.Place).ToList();
        if (own.Count == 0)
        {
            return;
        }

        var (later, _) = await new AuditLog(writer.Primary, writer.Server, writer.Schema)
            .OfUsersAsync(own.Min(one => one.Entry.Time), cancellation).ConfigureAwait(false);
        var suspects = (
            from mine in own
            join last in later.Reverse().SelectMany(FieldsOf).DistinctBy(one => one.Place)
                on mine.Place equals last.Place
            where last.New != mine.New && last.New != mine.Old && mine is not ({ New: Secret } or { Old: Secret })
            select mine with { New = last.New }).Take(100).ToList();
        if (suspects.Count == 0)
        {
            return;
        }

        var queries = suspects.Select((one, index) =>
            $"SELECT '{index}'::text FROM {writer.Schema.Quoted}.{one.Table} now "
            + $"WHERE {one.Key} = {one.Entry.ResourceId ?? 0} "
            + $"AND to_jsonb(now.*)->>{SqlText.Literal(one.Column)} = {SqlText.Literal(one.New)}");
        var proven = await writer.SelectAsync(string.Join(" UNION ALL ", queries), cancellation).ConfigureAwait(false);
        if (suspects.Where((_, index) => proven.Contains($"{index}")).ToList() is [var first, ..] conflicts)
        {
            throw ChangeErrors.ChangeConflicts(
                first.Entry.Xid ?? 0,
                conflicts.Where(one => one.Entry.Xid == first.Entry.Xid).Select(one =>
                    $"{$"{one.Entry.Resource}".ToLowerInvariant()} {one.Entry.Name} ({one.Column})"));
        }
    }

    private static IEnumerable<Field> FieldsOf(DetailedAuditEntry one) =>
        from detail in ZabbixChange.DetailsOf(one)
        let words = detail.Key.Split('.')
        where words.Length == 2 && s_tables.ContainsKey((one.Entry.Resource, words[0]))
            && detail.Value is [_, { ValueKind: JsonValueKind.String }, { ValueKind: JsonValueKind.String }]
        let place = s_tables[(one.Entry.Resource, words[0])]
        select new Field(one.Entry, place.Table, place.Key, words[1], $"{detail.Value![1]}", $"{detail.Value[2]}");

    private sealed record Field(ZabbixAuditEntry Entry, string Table, string Key, string Column, string New, string Old)
    {
        public (string, long?, string) Place => (Table, Entry.ResourceId, Column);
    }
}
