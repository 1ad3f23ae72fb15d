using System.Globalization;
using ZabbixDR.Engine.Postgres;
using ZabbixDR.Engine.Recovery.Targets.Transactions;

namespace ZabbixDR.Engine.Tests.Recovery.Targets.Transactions;

/// <summary>Transactions of TimescaleDB's Community edition. Recorded/README.md has their statements.</summary>
public sealed class CompressionTests
{
    private const string Old = "timescaledb-2.19.3";
    private const string New = "timescaledb-2.29.2";

    [Theory]
    [InlineData(Old, "history_text", 1220, 1222, 1223, 1225, 1228, 1230, 1237)]
    [InlineData(Old, "history_uint", 1233)]
    [InlineData(New, "history_text", 2491, 2493, 2494, 2496, 2499, 2501, 2510, 2511, 2512)]
    [InlineData(New, "history_uint", 2504)]
    public async Task Each_compression_and_decompression_is_marked_and_names_its_hypertable(
        string version, string table, params int[] numbers)
    {
        var all = await ReadAsync(version);

        Assert.All(numbers, xid => Assert.Equal($"[compression] chunks of public.{table}", all[xid].Summary));
    }

    [Theory]
    [InlineData(Old, 1235, 1240, 1241, 1242, 1250)]
    [InlineData(New, 2514, 2516, 2517, 2525, 2577)]
    public async Task A_DELETE_a_DROP_or_a_TRUNCATE_is_no_routine_even_together_with_a_compression(
        string version, params int[] numbers)
    {
        var all = await ReadAsync(version);

        Assert.All(numbers, xid => Assert.Equal(PgHousekeeping.None, all[xid].Housekeeping));
    }

    [Theory]
    [InlineData(Old, 1221, "deleted 120 rows of public.history_text")]
    [InlineData(Old, 1229, "deleted 30 rows of public.history_text")]
    [InlineData(New, 2492, "deleted 120 rows of public.history_text")]
    [InlineData(New, 2500, "deleted 30 rows of public.history_text")]
    public async Task A_deletion_counts_for_its_hypertable_however_often_its_chunk_was_compressed_since(
        string version, int xid, string expected) =>
        Assert.Equal(expected, (await ReadAsync(version))[xid].Summary);

    [Theory]
    [InlineData(
        Old,
        1231,
        "deleted 2400, decompressed or inserted 2880 rows of public.history_uint; "
            + "deleted or decompressed 4 compressed batches of public.history_uint;")]
    [InlineData(Old, 1246, "rewrote public.trends")]
    [InlineData(Old, 1248, "rewrote chunk _timescaledb_internal._hyper_2_21_chunk of public.history_uint")]
    [InlineData(Old, 1299, "[retention] dropped chunks of public.history")]
    [InlineData(New, 2502, "deleted 200, decompressed or inserted 440 rows of public.history_uint; deleted or")]
    [InlineData(New, 2520, "rewrote public.trends")]
    [InlineData(New, 2524, "[retention] dropped chunks of public.history")]
    public async Task The_summary_tells_batches_from_rows_and_chunks_from_partitions(
        string version, int xid, string expected) =>
        Assert.StartsWith(expected, (await ReadAsync(version))[xid].Summary, StringComparison.Ordinal);

    private static string[] Recorded(string version, string part) => File.ReadAllLines(Path.Combine(
        AppContext.BaseDirectory, "Recovery", "Targets", "Transactions", "Recorded",
        $"{version}-{part}.txt"));

    private static uint Oid(string text) => uint.Parse(text, CultureInfo.InvariantCulture);

    private static PgRelation Relation(string[] words) =>
        new(Oid(words[0]), 1663, Oid(words[1]), words[2][0], words[3], words[5])
        {
            SchemaOid = Oid(words[4]),
            Parent = Oid(words[6]),
            IsParent = words[7].Contains('p', StringComparison.Ordinal),
            IsHypertable = words[7].Contains('h', StringComparison.Ordinal),
            IsCompressed = words[7].Contains('c', StringComparison.Ordinal),
        };

    // Before PostgreSQL 16, and soon after a row was written, the WAL has no image of pg_class that names an old file.
    internal static async Task<Dictionary<int, PgWalTransaction>> ReadAsync(string version)
    {
        var lines = Recorded(version, "wal").Select(WalDumpLine.Read)
            .Select(line => line is WalDumpLine.Found(var one) ? new WalDumpLine.Found(one with { Tables = [] }) : line)
            .ToList();
        IReadOnlyList<PgRelation> catalog = [.. Recorded(version, "catalog").Select(line => Relation(line.Split(' ')))];
        var names = new RelationNames(
            new Dictionary<uint, string> { [16386] = "zabbix" }, (_, _) => Task.FromResult(catalog));
        var parents = new PartitionParents(names);
        await parents.LearnAsync(lines, CancellationToken.None);
        var all = new Dictionary<int, PgWalTransaction>();
        foreach (var found in lines.OfType<WalDumpLine.Found>().Select(line => line.Transaction))
        {
            all[(int)found.Xid] = await TransactionReport.MakeAsync(found, 1, names, parents, CancellationToken.None);
        }

        return all;
    }
}
