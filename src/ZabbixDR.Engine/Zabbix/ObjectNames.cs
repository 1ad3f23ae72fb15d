namespace ZabbixDR.Engine.Zabbix;

/// <summary>Reads from today's configuration the names that entries of the audit log lack.</summary>
/// <param name="primary">The node of the primary.</param>
/// <param name="server">The connection settings.</param>
/// <param name="schema">Zabbix's schema.</param>
internal sealed class ObjectNames(INode primary, PostgresSettings server, ZabbixSchema schema)
{
    /// <summary>The item and host prototypes of LLD rules. Zabbix 7.4 has a new column for the rule.</summary>
    public Task<List<NamedObject>> PrototypesAsync(IEnumerable<long> rules, CancellationToken cancellation) =>
        ReadAsync(
            $"""
            SELECT coalesce(link->>'lldruleid', link->>'parent_itemid')::bigint, resource, name FROM (
                SELECT to_jsonb(link.*), {ZabbixAuditResource.Item:D}, name
                FROM {schema.Quoted}.item_discovery link JOIN {schema.Quoted}.items USING (itemid) WHERE flags & 2 = 2
                UNION ALL SELECT to_jsonb(link.*), {ZabbixAuditResource.Host:D}, unnest(ARRAY[hosts.host, name])
                FROM {schema.Quoted}.host_discovery link JOIN {schema.Quoted}.hosts USING (hostid) WHERE flags & 2 = 2
            ) prototypes (link, resource, name)
            """,
            rules,
            cancellation);

    /// <summary>The template of each item, prototype or rule that is a template's own.</summary>
    public Task<List<NamedObject>> TemplatesAsync(IEnumerable<long> items, CancellationToken cancellation) =>
        ReadAsync(
            $"""
            SELECT itemid, {ZabbixAuditResource.Template:D}, host
            FROM {schema.Quoted}.items JOIN {schema.Quoted}.hosts USING (hostid)
            WHERE hosts.status = 3 AND items.templateid IS NULL
            """,
            items,
            cancellation);

    private async Task<List<NamedObject>> ReadAsync(string rows, IEnumerable<long> ids, CancellationToken cancellation)
    {
        var list = string.Join(',', ids.Distinct());
        if (list.Length == 0)
        {
            return [];
        }

        var query = $"""
            SELECT to_json(named.*)::text FROM ({rows}) named ("Id", "Resource", "Name")
            WHERE "Id" = ANY (ARRAY[{list}]::bigint[])
            """;
        var lines = await new OwnerQuery(primary, server, schema).SelectAsync(query, cancellation)
            .ConfigureAwait(false);
        return
        [
            .. lines.Where(line => line.StartsWith('{'))
                .Select(line => JsonSerializer.Deserialize<NamedObject>(SafeText.OfJson(line))!),
        ];
    }
}

/// <summary>The id that was asked for, and the kind and name of an object that belongs to it.</summary>
internal sealed record NamedObject(long Id, ZabbixAuditResource Resource, string Name);
