namespace ZabbixDR.Engine.Zabbix;

/// <summary>
/// Tables, partitions and chunks of Zabbix whose rows are in no backup and on no standby. pgBackRest leaves them out,
/// and each recovery empties them (ResetUnloggedRelations in src/backend/storage/file/reinit.c).
/// </summary>
/// <param name="Names">Their names, quoted for SQL, in an order in which they can become logged.</param>
internal sealed record UnloggedTables(IReadOnlyList<string> Names) : ErrorCause
{
    private const int MostNamed = 5;
    private const int MostStatements = 20;

    private const string ForEachTable = "SELECT format('ALTER TABLE %s SET LOGGED', oid::regclass) FROM pg_class "
        + @"WHERE relkind = 'r' AND relpersistence = 'u' \gexec";

    /// <summary>The query for all unlogged tables of a database, on one line.</summary>
    public static string OfDatabase { get; } = EmbeddedText.ReadAsLine("find-unlogged.sql");

    /// <summary>The query for <see cref="Parse"/>.</summary>
    public static string Query { get; } =
        $"SELECT to_json(ARRAY(SELECT name FROM ({OfDatabase}) found WHERE is_of_zabbix ORDER BY depth, name))::text";

    public string Listed => SafeText.Of(NameList.Of(Names, MostNamed));

    public string Finding => $"no backup has the rows of these unlogged tables of Zabbix: {Listed}";

    /// <summary>The statements for psql that make them logged.</summary>
    public string Cure => Names.Count > MostStatements
        ? ForEachTable
        : SafeText.Of(string.Join(' ', Names.Select(name => $"ALTER TABLE {name} SET LOGGED;")));

    /// <summary>The advice while the database with the rows is in service.</summary>
    public string RemedyIn(string database) => $"Run this in database {database} on the primary, and take a full "
        + $"backup. It locks each table while it writes it to the WAL: {Cure}";

    public static UnloggedTables Parse(string answer) => new(JsonSerializer.Deserialize<string[]>(answer)!);

    /// <summary>Reads them through a session in Zabbix's database.</summary>
    public static async Task<UnloggedTables> ReadAsync(PostgresSession session, CancellationToken cancellation) =>
        Parse((await session.QueryAsync("Looking for unlogged tables", Query, row => row.GetString(0), cancellation)
            .ConfigureAwait(false))[0]);
}
