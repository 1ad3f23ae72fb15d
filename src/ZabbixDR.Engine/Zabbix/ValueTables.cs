namespace ZabbixDR.Engine.Zabbix;

/// <summary>
/// Finds the tables of Zabbix's history and trends in the catalog. Versions of Zabbix add some, such as history_bin.
/// </summary>
internal static class ValueTables
{
    /// <summary>Sets psql's variable <c>ratios</c>. It needs the variable <c>has_timescaledb</c>.</summary>
    public static readonly string RatioScript = EmbeddedText.Read("find-compression-ratios.sql");

    private static readonly string s_query =
        Hypertables.Script + RatioScript + EmbeddedText.Read("find-value-tables.sql");

    public static async Task<IReadOnlyList<ValueTable>> ReadAsync(
        INode node, PostgresSettings server, ZabbixSchema schema, CancellationToken cancellation) =>
        Parse(await new Psql(server).WithScript("the list of Zabbix's tables of values", Script(schema))
            .ReadAsync(node, cancellation).ConfigureAwait(false));

    /// <summary>The script for psql whose output <see cref="Parse"/> reads. It reads only the catalog.</summary>
    public static string Script(ZabbixSchema schema) => schema.SetVariable + s_query;

    /// <summary>Reads the output of <see cref="Script"/>.</summary>
    public static IReadOnlyList<ValueTable> Parse(string answer) => JsonSerializer.Deserialize<ValueTable[]>(answer)!;
}
