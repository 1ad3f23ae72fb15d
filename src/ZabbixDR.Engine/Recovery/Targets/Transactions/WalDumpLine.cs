namespace ZabbixDR.Engine.Recovery.Targets.Transactions;

/// <summary>A line of the output of <see cref="WalDumpScript"/>.</summary>
internal abstract record WalDumpLine
{
    private const string TimeFormat = "yyyy-MM-dd HH:mm:ss.ffffff";

    /// <summary>Parses a line.</summary>
    /// <exception cref="FormatException">The line has another format.</exception>
    public static WalDumpLine Read(string line)
    {
        var fields = line.Split('\t');
        return fields switch
        {
            ["P", var count, var newest] => new Progressed(Number(count), OptionalTime(newest)),
            ["W", var segment, var text] => new Complained(segment, text.Trim()),
            ["E", var done, var first, var newest, .. var more] when more is [] or ["1"] =>
                new Ended(done == "1", OptionalTime(first), OptionalTime(newest)) { HasPartial = more is not [] },
            ["R", var next, var oldest] => new Running(Oid(next), Oid(oldest)),
            ["I", var database, var child, var parent] => new Inherits(Oid(database), Oid(child), Oid(parent)),
            ["M", var oid, var old, var made] => new CatalogRewritten(Oid(oid), ReadFiles(old), ReadFiles(made)),
            ["K", var xid, var files, var oids, var links, var types] => new Regrouped(
                Oid(xid),
                ReadFiles(files),
                [.. Words(oids).Select(Oid)],
                Number(links),
                Number(types)),
            ["T", ..] when fields.Length is 9 or 10 => new Found(ReadTransaction(fields)),
            _ => throw new FormatException($"'{line}' is not a line of a WAL dump."),
        };
    }

    private static DumpedTransaction ReadTransaction(string[] fields) => new()
    {
        Xid = (uint)Number(fields[1]),
        Lsn = PgLsn.Parse(fields[2]),
        Time = Time(fields[3]),
        IsPartial = fields[4] == "1",
        Lost = ReadFiles(fields[5]),
        Made = [.. Words(fields[6]).Select(word => (RelationFile.Parse(word.TrimEnd('+')), word.EndsWith('+')))],
        Databases = [.. Words(fields[7]).Select(Database).Distinct(StringComparer.Ordinal)],
        Changed = [.. Words(fields[8]).Select(ReadRows)],
        Tables = [.. fields.Skip(9).SelectMany(Words).Select(ReadTable)],
    };

    // The name comes as numbers, each of four bytes with the lowest first.
    private static DumpedTransaction.Table ReadTable(string word)
    {
        var numbers = Array.ConvertAll(word.TrimStart('p').Split(':'), Oid);
        var bytes = numbers.Skip(2).SelectMany(four => Enumerable.Range(0, 4).Select(at => (byte)(four >> (8 * at))));
        var name = Encoding.UTF8.GetString(bytes.TakeWhile(one => one != 0).ToArray());
        return new(numbers[0], numbers[1], SafeText.Of(name).Replace('\n', '?'), IsPartitioned: word[0] == 'p');
    }

    // From tablespace/database. A database in several tablespaces is listed once for each.
    private static string Database(string word) => word[(word.IndexOf('/', StringComparison.Ordinal) + 1)..];

    private static DumpedTransaction.Rows ReadRows(string word)
    {
        var parts = word.Split(':');
        return new(RelationFile.Parse(parts[0]), Number(parts[1]), Number(parts[2]), Number(parts[3]));
    }

    private static RelationFile[] ReadFiles(string text) => Array.ConvertAll(Words(text), RelationFile.Parse);

    private static string[] Words(string text) => text.Split(' ', StringSplitOptions.RemoveEmptyEntries);

    private static long Number(string text) => long.Parse(text, NumberStyles.None, CultureInfo.InvariantCulture);

    private static uint Oid(string text) => (uint)Number(text);

    private static DateTimeOffset Time(string text) =>
        DateTimeOffset.ParseExact(text, TimeFormat, CultureInfo.InvariantCulture, DateTimeStyles.AssumeUniversal);

    private static DateTimeOffset? OptionalTime(string text) => text.Length == 0 ? null : Time(text);

    /// <summary>The number of segments that were read so far, and the time of their newest commit or abort.</summary>
    internal sealed record Progressed(long Segments, DateTimeOffset? Newest) : WalDumpLine;

    /// <summary>pg_waldump could not read a segment completely.</summary>
    internal sealed record Complained(string Segment, string Text) : WalDumpLine;

    /// <summary>A row of pg_inherits, from an image of its page.</summary>
    internal sealed record Inherits(uint DatabaseOid, uint Child, uint Parent) : WalDumpLine;

    /// <summary>VACUUM FULL or CLUSTER of a catalog. Each list begins with the file of the table itself.</summary>
    internal sealed record CatalogRewritten(
        uint Catalog, IReadOnlyList<RelationFile> Old, IReadOnlyList<RelationFile> Made) : WalDumpLine;

    /// <summary>A transaction that created or dropped partitions, also outside the period.</summary>
    /// <param name="Xid">Its number.</param>
    /// <param name="Files">The files that it created or removed.</param>
    /// <param name="Relations">The OIDs of the relations whose definition it changed.</param>
    /// <param name="Links">The number of rows that it inserted or deleted in pg_inherits.</param>
    /// <param name="Types">The same for pg_type.</param>
    internal sealed record Regrouped(
        uint Xid, IReadOnlyList<RelationFile> Files, IReadOnlyList<uint> Relations, long Links, long Types)
        : WalDumpLine;

    /// <summary>What the records of running transactions tell about an excerpt of the WAL.</summary>
    /// <param name="Next">Transactions from this number on began after the start of the excerpt.</param>
    /// <param name="Oldest">Transactions below this number ended before its end.</param>
    internal sealed record Running(uint Next, uint Oldest) : WalDumpLine;

    /// <summary>A transaction.</summary>
    internal sealed record Found(DumpedTransaction Transaction) : WalDumpLine;

    /// <summary>
    /// The end of the output: whether commits after the period were read, and the times of the first and the newest
    /// commit or abort.
    /// </summary>
    internal sealed record Ended(bool IsBehind, DateTimeOffset? First, DateTimeOffset? Newest) : WalDumpLine
    {
        /// <summary>Whether a transaction that ended in the period may have begun before this WAL.</summary>
        public bool HasPartial { get; init; }
    }
}
