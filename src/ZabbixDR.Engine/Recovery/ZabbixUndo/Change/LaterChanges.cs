using ZabbixDR.Engine.Zabbix;

namespace ZabbixDR.Engine.Recovery.ZabbixUndo.Change;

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
            select mine with { New = last.New }).ToList();
        if (await StillSetAsync(writer, suspects, cancellation).ConfigureAwait(false) is [var first, ..] conflicts)
        {
            throw ChangeErrors.ChangeConflicts(
                first.Entry.Xid ?? 0,
                conflicts.Where(one => one.Entry.Xid == first.Entry.Xid).Select(one =>
                    $"{$"{one.Entry.Resource}".ToLowerInvariant()} {one.Entry.Name} ({one.Column})"));
        }
    }

    /// <summary>Whether an item still has a storage period that one of some changes has set.</summary>
    public static async Task<bool> IsPeriodInForceAsync(
        ZabbixWriter writer, IEnumerable<ZabbixChange> changes, CancellationToken cancellation)
    {
        var periods = changes.SelectMany(change => change.Entries).SelectMany(FieldsOf)
            .Where(one => one.Column is "history" or "trends");
        return (await StillSetAsync(writer, [.. periods], cancellation).ConfigureAwait(false)).Count > 0;
    }

    // A hundred fields are enough for a refusal or a warning.
    private static async Task<List<Field>> StillSetAsync(
        ZabbixWriter writer, List<Field> fields, CancellationToken cancellation)
    {
        if (fields.Count == 0)
        {
            return [];
        }

        var queries = fields.Take(100).Select((one, index) =>
            $"SELECT '{index}'::text FROM {writer.Schema.Quoted}.{one.Table} now "
            + $"WHERE {one.Key} = {one.Entry.ResourceId ?? 0} "
            + $"AND to_jsonb(now.*)->>{SqlText.Literal(one.Column)} = {SqlText.Literal(one.New)}");
        var found = await writer.SelectAsync(string.Join(" UNION ALL ", queries), cancellation).ConfigureAwait(false);
        return [.. fields.Where((_, index) => found.Contains($"{index}"))];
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
