namespace ZabbixDR.Engine.Zabbix;

/// <summary>
/// The schema of Zabbix's tables (DBSchema). The database itself tells it, so no Zabbix server has to be reachable. If
/// several schemas have the tables, it is the one that a server has reported to last: each writes to ha_node every 5 s,
/// also without high availability.
/// </summary>
/// <param name="Oid">Its OID, which is the same in a restored copy.</param>
/// <param name="Name">Its name, with any characters.</param>
/// <param name="HasReports">Whether its table ha_node can be read.</param>
/// <param name="Owner">
/// The role that owns its tables; null if it may not log in, or tables are missing. Plan queries on them as that role:
/// a superuser would run functions that the owner put into an index or a view.
/// </param>
internal sealed record ZabbixSchema(uint Oid, string Name, bool HasReports, string? Owner)
{
    /// <summary>The query for <see cref="Parse"/>, on one line.</summary>
    public static string Query { get; } = EmbeddedText.ReadAsLine("find-schemas.sql");

    /// <summary>The name, quoted for SQL.</summary>
    public string Quoted => SqlText.Identifier(Name);

    /// <summary>The line of a script that sets psql's variable <c>schema</c> to the name.</summary>
    public string SetVariable => $"SELECT nspname AS schema FROM pg_namespace WHERE oid = {Oid} \\gset\n";

    /// <summary>Finds it through a session in Zabbix's database; null if there is none.</summary>
    /// <exception cref="DrException">Those of <see cref="PostgresErrors.From"/>.</exception>
    public static async Task<ZabbixSchema?> FindAsync(PostgresSession session, CancellationToken cancellation)
    {
        var lines = await session.QueryAsync("Finding Zabbix's schema", Query, row => row.GetString(0), cancellation)
            .ConfigureAwait(false);
        return await ChooseAsync(
            Parse(lines),
            schema => session.CopyAsync(
                $"{schema.Quoted}.ha_node", "lastaccess", row => row.Read<int?>() ?? 0, cancellation))
            .ConfigureAwait(false);
    }

    /// <summary>Finds it with a psql that only reads.</summary>
    /// <exception cref="DrException"><c>ZabbixTablesMissing</c>, and those of <see cref="INode"/>.</exception>
    public static async Task<ZabbixSchema> RequireAsync(INode node, PostgresSettings server, CancellationToken stop) =>
        await SharedReads.ReadAsync(
            (typeof(ZabbixSchema), node, server),
            async end => await FindAsync(sql => new Psql(server)
                .WithScript("the search for Zabbix's schema", string.Join(";\n", sql)).ReadAsync(node, end))
                .ConfigureAwait(false) ?? throw ZabbixContent.ZabbixTablesMissing(node, server.Database),
            stop).ConfigureAwait(false);

    /// <summary>Finds it through psql; null if there is none.</summary>
    /// <param name="ask">Runs statements in Zabbix's database, and returns their output.</param>
    public static async Task<ZabbixSchema?> FindAsync(Func<string[], Task<string>> ask)
    {
        var lines = await ask([Query]).ConfigureAwait(false);
        return await ChooseAsync(Parse(lines.Split('\n')), ReadReportsAsync).ConfigureAwait(false);

        async Task<IReadOnlyList<int>> ReadReportsAsync(ZabbixSchema schema)
        {
            var times = await ask([ZabbixContent.ShortWaits, $"COPY {schema.Quoted}.ha_node (lastaccess) TO STDOUT"])
                .ConfigureAwait(false);
            return Array.ConvertAll(
                times.Split('\n'), text => int.TryParse(text, CultureInfo.InvariantCulture, out var time) ? time : 0);
        }
    }

    /// <summary>Reads the answer to <see cref="Query"/>.</summary>
    public static IReadOnlyList<ZabbixSchema> Parse(IEnumerable<string> lines) =>
    [
        .. lines.Select(line => line.Split('|', 4)).Where(fields => fields.Length == 4)
            .Select(fields => new ZabbixSchema(
                uint.Parse(fields[0], CultureInfo.InvariantCulture),
                Encoding.UTF8.GetString(Convert.FromHexString(fields[1])),
                fields[2] == "t",
                fields[3].Length > 0 ? fields[3] : null)),
    ];

    // check-data.sh makes the same choice on its node, where it must work without this machine.
    private static async Task<ZabbixSchema?> ChooseAsync(
        IReadOnlyList<ZabbixSchema> schemas, Func<ZabbixSchema, Task<IReadOnlyList<int>>> readReports)
    {
        var (chosen, newest) = (schemas is [var first, ..] ? first : null, 0);
        foreach (var schema in schemas.Where(schema => schemas.Count > 1 && schema.HasReports))
        {
            var last = (await readReports(schema).ConfigureAwait(false)).DefaultIfEmpty().Max();
            if (last > newest)
            {
                (chosen, newest) = (schema, last);
            }
        }

        return chosen;
    }
}
