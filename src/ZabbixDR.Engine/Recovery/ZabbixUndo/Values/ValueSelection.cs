using ZabbixDR.Engine.Zabbix;

namespace ZabbixDR.Engine.Recovery.ZabbixUndo.Values;

/// <summary>Which values are read in a copy from just before a commit.</summary>
/// <param name="Choice">A script that sets psql's variable <c>items</c> for read-values.sql.</param>
internal sealed record ValueSelection(string Choice)
{
    private static readonly string s_read = Hypertables.UseCompression + EmbeddedText.Read("read-values.sql")
        .Replace("@parts@", Hypertables.Parts, StringComparison.Ordinal)
        .Replace("@ratios@", ValueTables.RatioScript, StringComparison.Ordinal);

    /// <summary>The ids of the items whose values are all read, with commas; null for another selection.</summary>
    public string? Items { get; private init; }

    /// <summary>The only tables that can lack values; null if any can.</summary>
    public IReadOnlyCollection<string>? Tables { get; init; }

    /// <summary>The least number of values that the WAL shows as deleted, if the deleted rows are read.</summary>
    public long? DeletedRows { get; private init; }

    /// <summary>Whether a chunk that is gone is made again. Otherwise retention has had the last word.</summary>
    public bool MakesChunks { get; init; }

    /// <summary>Whether the transaction dropped chunks. A standby cannot read them for its locks.</summary>
    public bool IsOfDrop { get; init; }

    /// <summary>Whether it is not known yet that the deleted rows were values.</summary>
    public bool IsOfUnnamedFiles { get; init; }

    /// <summary>The only files that are read: those of dropped chunks, or old files with deleted rows.</summary>
    public IReadOnlyList<uint> Files { get; private init; } = [];

    public static ValueSelection Dropped(IReadOnlyList<uint> files) =>
        new("SELECT '' AS items \\gset\n") { Files = files, IsOfDrop = true, MakesChunks = true };

    public static ValueSelection Of(IEnumerable<long> items)
    {
        var list = string.Join(',', items);
        return new($"SELECT '{{{list}}}' AS items \\gset\n") { Items = list };
    }

    /// <summary>The rows that the transaction itself deleted. No index leads to them.</summary>
    public static ValueSelection Deleted(long rows) => new("SELECT '' AS items \\gset\n") { DeletedRows = rows };

    /// <summary>The same in some files, which may turn out to belong to other tables.</summary>
    public static ValueSelection DeletedFrom(IReadOnlyList<uint> files) =>
        new("SELECT '' AS items \\gset\n") { Files = files, IsOfUnnamedFiles = true };

    /// <summary>
    /// The values of the items that the transaction deleted or changed. If some hosts are named, only their items
    /// count, with those of the hosts that they discovered and of the hosts that inherited from them.
    /// </summary>
    public static ValueSelection OfChangedItems(ZabbixSchema schema, uint xid, IEnumerable<long> hosts) => new(
        TransactionRows.Find(schema, xid) + $"SELECT '{{{string.Join(',', hosts)}}}' AS hosts \\gset\n"
        + EmbeddedText.Read("find-changed-items.sql"));

    /// <summary>A script for each table. They must run in this order, and in one session.</summary>
    public string[] Scripts(ZabbixSchema schema, uint xid, IEnumerable<string> tables) =>
    [
        .. tables.Select((table, index) =>
            (index == 0 ? $"\\set xid {xid}\n{schema.SetVariable}{Choice}" : "")
            + $"\\set is_drop {Files.Count > 0 && !IsOfUnnamedFiles}\n"
            + $"\\set files {{{string.Join(',', Files)}}}\n\\set table {table}\n{s_read}"),
    ];
}
