using ZabbixDR.Engine.Runs.Locks;

namespace ZabbixDR.Engine.Observation;

/// <summary>
/// The items before Zabbix started on a rebuilt host. Zabbix does not store since when an item is unsupported. The file
/// is on that host, so its time is by the same clock as the alerts.
/// </summary>
/// <param name="LastItem">The highest id of an item; null if the items could not be read.</param>
/// <param name="Unsupported">The ids of the items that were unsupported.</param>
/// <param name="Run">The run of the rebuild.</param>
/// <param name="Version">The version of this format.</param>
internal sealed record ItemBaseline(long? LastItem, long[] Unsupported, string Run = "", int Version = 1)
{
    public const string Path = $"{NodeLock.Folder}/items-before-rebuild.json";

    /// <summary>After this many days, a new fault is no longer attributed to the rebuild.</summary>
    public const int Days = 7;

    public const string Query =
        """
        SELECT json_build_object('LastItem', coalesce(max(itemid), 0),
            'Unsupported', coalesce(json_agg(itemid) FILTER (WHERE state = 1), '[]'))::text FROM @schema.item_rtdata
        """;

    /// <summary>The query for the first items that have become unsupported. A key's parameters may be secret.</summary>
    public string QueryForNew() =>
        $$"""
        SELECT json_build_object('Host', host, 'Name', item.name, 'Key', split_part(key_, '[', 1),
            'Error', rtdata.error, 'Count', count(*) OVER ())::text
        FROM @schema.item_rtdata rtdata JOIN @schema.items item USING (itemid) JOIN @schema.hosts owner USING (hostid)
        WHERE rtdata.state = 1 AND item.status = 0 AND owner.status = 0 AND itemid <= {{LastItem ?? 0}} AND NOT EXISTS (
            SELECT FROM unnest('{{{string.Join(',', Unsupported)}}}'::bigint[]) known WHERE known = itemid)
        ORDER BY host, key_ LIMIT 5
        """;

    /// <summary>When a node was rebuilt; null if that was not within <see cref="Days"/>.</summary>
    public static async Task<DateTimeOffset?> FindAsync(INode node, CancellationToken cancellation) =>
        await NodeFiles.StatAsync(node, Path, cancellation, user: null).ConfigureAwait(false) is { } file
        && Clock.Now - file.Modified < TimeSpan.FromDays(Days) ? file.Modified : null;

    /// <summary>Reads a node's file, which must exist.</summary>
    public static async Task<ItemBaseline> ReadAsync(INode node, CancellationToken cancellation) =>
        Parse(await NodeFiles.ReadAsync(node, Path, 64 << 20, cancellation).ConfigureAwait(false));

    public static ItemBaseline Parse(byte[] content)
    {
        try
        {
            var read = JsonSerializer.Deserialize<ItemBaseline>(content);
            return read is { Version: 1, Unsupported: not null } ? read : new(null, []);
        }
        catch (JsonException)
        {
            return new(null, []);
        }
    }
}
