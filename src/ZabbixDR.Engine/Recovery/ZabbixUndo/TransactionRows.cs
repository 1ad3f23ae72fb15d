using ZabbixDR.Engine.Recovery.Copy;
using ZabbixDR.Engine.Zabbix;

namespace ZabbixDR.Engine.Recovery.ZabbixUndo;

/// <summary>What a copy shows of a transaction of Zabbix, in the text format of COPY.</summary>
/// <param name="Old">Its rows from just before the commit.</param>
/// <param name="Version">The version of Zabbix's schema at that time.</param>
/// <param name="New">Its rows from just after the commit; empty if they were not read.</param>
internal sealed record TransactionRows(PackedRows Old, PackedRows Version, PackedRows New)
{
    private static readonly string s_logIn = EmbeddedText.Read("log-in-to-copy.sql");
    private static readonly string s_findRows = EmbeddedText.Read("find-rows.sql");
    private static readonly string s_findDeleted = EmbeddedText.Read("find-deleted.sql");

    public IEnumerable<string> Tables => Column(Old, 2).Union(Column(New, 1));

    /// <summary>Reads Zabbix's configuration, and some tables of values.</summary>
    public static CopyReader Reader(ZabbixSchema schema, params IEnumerable<string> valueTables) => new(
        $"{TableKinds.Searched(schema)} OR relname = ANY ('{{{string.Join(',', valueTables)}}}')",
        $"SELECT {schema.Oid} AS namespace, {SqlText.Literal(ZabbixContent.AdmitOwner)} AS admit, "
            + SqlText.Literal($"the database {ZabbixContent.NotThere} {ZabbixContent.MissingCode}")
            + $" AS missing \\gset\n{s_logIn}");

    /// <summary>Sets psql's variable <c>found</c>. The schema may have had another name then.</summary>
    public static string Find(ZabbixSchema schema, uint xid) =>
        $"SELECT {xid} AS xid, {SqlText.Literal(TableKinds.Searched(schema))} AS searched \\gset\n"
        + schema.SetVariable + s_findRows;

    /// <summary>The scripts that print <see cref="Old"/> and <see cref="Version"/>.</summary>
    public static string[] ReadOld(ZabbixSchema schema, uint xid, bool isWhole) =>
    [
        $"\\set is_whole {isWhole}\n{Find(schema, xid)}{s_findDeleted}",
        $"{schema.SetVariable}COPY :\"schema\".dbversion (mandatory) TO STDOUT;",
    ];

    public static string ReadNew(ZabbixSchema schema, uint xid) => Find(schema, xid)
        + "COPY (SELECT number, relname, content FROM (:found) found JOIN (:tables) tables USING (relname)) TO STDOUT;";

    private static IEnumerable<string> Column(PackedRows rows, int index) =>
        rows.ReadLines().Select(line => line.Split('\t').ElementAtOrDefault(index)).OfType<string>();
}
