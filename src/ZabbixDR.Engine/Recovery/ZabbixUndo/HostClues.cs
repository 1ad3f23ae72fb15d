using ZabbixDR.Engine.Zabbix;

namespace ZabbixDR.Engine.Recovery.ZabbixUndo;

/// <summary>
/// Asks the running database what otherwise only the copy would tell. The entry of a deletion in Zabbix's audit log has
/// only an id and a technical name, but other entries tell more.
/// </summary>
/// <param name="primary">The node of the primary.</param>
/// <param name="server">The connection settings.</param>
/// <param name="schema">Zabbix's schema.</param>
internal sealed class HostClues(INode primary, PostgresSettings server, ZabbixSchema schema)
{
    /// <summary>Whether a transaction may have unlinked a template.</summary>
    /// <param name="items">The names of the template's items. It may have got some since.</param>
    /// <param name="entries">
    /// The transaction's entries. Zabbix 7.0 logs each item that a host loses or keeps as its own. The frontend of 6.0
    /// logs none.
    /// </param>
    public static bool MayHaveUnlinked(IReadOnlyList<string> items, IEnumerable<ZabbixAuditEntry> entries)
    {
        var logged = entries.Where(entry => entry is
        {
            Resource: ZabbixAuditResource.Item, Action: ZabbixAuditAction.Update or ZabbixAuditAction.Delete,
        }).Select(entry => entry.Name).ToHashSet();
        return logged.Count == 0 || items.Count(logged.Contains) * 2 >= items.Count;
    }

    /// <summary>The names of a template's items, without those of web scenarios (type 9).</summary>
    public Task<IReadOnlyList<string>> ItemsAsync(string template, CancellationToken cancellation) => ReadAsync(
        $"""
        SELECT items.name FROM {schema.Quoted}.items JOIN {schema.Quoted}.hosts USING (hostid)
        WHERE host = {SqlText.Literal(template)} AND hosts.status = 3 AND items.flags = 0 AND items.type <> 9
        """,
        cancellation);

    /// <summary>The visible names of deleted hosts that others have now, unless those will be renamed.</summary>
    /// <remarks>
    /// The frontend logs a host under its visible name, and a new one in the details (CAuditOld.php). The server, which
    /// has no user id, may use the technical name.
    /// </remarks>
    public Task<IReadOnlyList<string>> TakenNamesAsync(
        IEnumerable<long> hosts, IEnumerable<string> renamed, CancellationToken cancellation) =>
        ReadAsync(
            $"""
            SELECT name FROM {schema.Quoted}.hosts JOIN (
                SELECT DISTINCT ON (resourceid) userid, CASE WHEN details LIKE '%"host.name"%'
                    THEN details::json->'host.name'->>1 ELSE resourcename END AS name
                FROM {schema.Quoted}.auditlog
                WHERE resourcetype = 4 AND action IN (0, 1)
                    AND resourceid = ANY (ARRAY[{string.Join(',', hosts)}]::bigint[])
                ORDER BY resourceid, clock DESC, auditid DESC
            ) last USING (name)
            WHERE userid IS NOT NULL AND flags & 2 = 0
                AND host <> ALL (ARRAY[{string.Join(',', renamed.Select(SqlText.Literal))}]::text[])
            """,
            cancellation);

    /// <summary>The proxies and proxy groups that were deleted since a time, and not created anew.</summary>
    public Task<IReadOnlyList<string>> DeletedProxiesAsync(DateTimeOffset since, CancellationToken cancellation) =>
        ReadAsync(
            string.Create(
                CultureInfo.InvariantCulture,
                $"""
                SELECT resourcename AS name FROM {schema.Quoted}.auditlog
                WHERE resourcetype IN (26, 55) AND action IN (0, 2) AND clock >= {since.ToUnixTimeSeconds()}
                GROUP BY resourcetype, resourcename HAVING (array_agg(action ORDER BY clock DESC, auditid DESC))[1] = 2
                """),
            cancellation);

    private async Task<IReadOnlyList<string>> ReadAsync(string query, CancellationToken cancellation)
    {
        var lines = await new OwnerQuery(primary, server, schema)
            .SelectAsync($"SELECT to_json(name)::text FROM ({query}) found", cancellation).ConfigureAwait(false);
        return
        [
            .. lines.Where(line => line.StartsWith('"'))
                .Select(line => JsonSerializer.Deserialize<string>(SafeText.OfJson(line))!),
        ];
    }
}
