using ZabbixDR.Engine.Postgres;
using ZabbixDR.Engine.Recovery.Targets.Transactions;
using ZabbixDR.Engine.Recovery.ZabbixUndo.Values;

namespace ZabbixDR.Engine.Tests.Recovery.Targets.Transactions;

/// <summary>Partitions and chunks in the lines of wal-dump.awk. A file's short form here is its number.</summary>
public sealed class PartitionTests
{
    private const string Internal = "_timescaledb_internal";
    private const string Catalog = "_timescaledb_catalog";

    private static readonly IReadOnlyList<PgRelation> s_catalog = RelationCatalog.WithCompressed(
        [
            new(20000, 1663, 0, 'p', "public", "days") { IsParent = true, PartitionedIndexes = 1 },
            new(20001, 1663, 20001, 'r', "public", "days_1") { Parent = 20000 },
            new(20002, 1663, 20002, 'r', "public", "days_2") { Parent = 20000 },
            new(21000, 1663, 21000, 'r', "public", "history") { IsParent = true },
            new(21001, 1663, 21501, 'r', Internal, "_hyper_1_1_chunk") { Parent = 21000 },
            new(21002, 1663, 21002, 'r', Internal, "renamed") { IsCompressed = true },
            new(22000, 1663, 22000, 'r', Internal, "_compressed_hypertable_2") { IsParent = true },
            new(22001, 1663, 22001, 'r', Internal, "compress_hyper_2_2_chunk") { Parent = 22000, IsCompressed = true },
            new(23001, 1663, 23001, 'r', Catalog, "chunk"),
            new(23002, 1663, 23002, 'r', Catalog, "compression_chunk_size"),
            new(23003, 1663, 23003, 'r', Catalog, "dimension_slice"),
            new(23004, 1663, 23004, 'r', Catalog, "hypertable"),
        ],
        [new(1, "public.history", 2), new(2, $"{Internal}._compressed_hypertable_2", null)],
        [],
        [new(21000, null), new(21001, 21002)]);

    [Theory]
    [InlineData("20001:0:0:5 20002:0:0:7", "deleted 12 rows of public.days")]
    [InlineData("21501:0:0:5", "deleted 5 rows of public.history")]
    [InlineData("21001:0:0:5", "deleted 5 rows of public.history")]
    [InlineData("22001:0:0:2 21002:0:0:1", "deleted 3 compressed batches of public.history")]
    public async Task Rows_count_for_the_parent(string rows, string expected) =>
        Assert.Equal(expected, (await TellAsync("", "", rows)).Summary);

    [Fact]
    public async Task Rows_of_a_chunk_that_was_dropped_since_count_for_the_parent_that_its_page_names() =>
        Assert.Equal(
            "deleted 9 rows of public.history", (await TellAsync("", "", "30000:0:0:9", "I\t5\t30000\t21000")).Summary);

    [Theory]
    [InlineData("a partition", "30000 30001", "30000 30001 20000", 2, 1, "", "dropped partitions of public.days")]
    [InlineData("chunks", "30000 30005", "30000 30005", 2, 2, "23001:0:0:2", "dropped chunks of public.history")]
    [InlineData("an unknown chunk", "31000", "31000", 1, 1, "23001:0:0:1", "dropped chunks of an unknown table")]
    [InlineData("a partition and a table", "31000 31001 31002", "31000 31001 31002 20000", 2, 2, "", null)]
    [InlineData("a hypertable", "31000 31001", "31000 31001", 1, 2, "23001:0:0:2 23004:0:0:1", null)]
    [InlineData("a partition, and rows elsewhere", "31000 31001", "31000 20000", 2, 1, "32000:0:0:4", null)]
    public async Task Only_a_drop_of_nothing_but_partitions_is_retention(
        string what, string lost, string relations, int links, int tables, string rows, string? expected)
    {
        string[] pages = what == "chunks" ? ["I\t5\t30000\t21000", "I\t5\t30005\t21000"] : [];

        var told = await TellAsync(
            lost, "", $"1259:0:0:4 1247:0:0:{tables * 2} {rows}",
            [.. pages, $"K\t748\t{Files(lost)}\t{relations}\t{links}\t{tables * 2}"]);

        Assert.Equal(expected is null ? PgHousekeeping.None : PgHousekeeping.Retention, told.Housekeeping);
        Assert.StartsWith(
            expected is null ? "dropped" : $"[retention] {expected}", told.Summary, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("21001", "21501 22001", "22001:4:0:0 23001:1:1:0 23002:1:0:0", PgHousekeeping.Compression)]
    [InlineData("", "", "22001:1:0:1 21501:0:0:30 23001:0:1:0", PgHousekeeping.Compression)]
    [InlineData("", "", "21002:1:0:1 21501:0:0:30 23001:0:1:0", PgHousekeeping.Compression)]
    [InlineData("30000", "", "21501:900:0:0 23001:0:1:1 23002:0:0:1 1247:0:0:2", PgHousekeeping.Compression)]
    [InlineData("", "", "22001:0:0:1 21501:900:0:30 23001:0:1:0", PgHousekeeping.None)]
    [InlineData("21001", "21501", "1259:0:1:0", PgHousekeeping.None)]
    public async Task Compression_is_distinguished_from_a_deletion_and_a_truncation(
        string lost, string made, string rows, PgHousekeeping expected) =>
        Assert.Equal(expected, (await TellAsync(lost, made, rows)).Housekeeping);

    [Fact]
    public async Task A_drop_of_only_compressed_chunks_names_its_hypertable_and_has_values_to_undo()
    {
        string[] lines = ["I\t5\t30000\t21000", $"K\t748\t{Files("30500 30600")}\t30000 30600\t1\t4"];

        var told = await TellAsync("30500 30600", "", "1259:0:0:4 1247:0:0:4 23001:0:0:1 23002:0:0:1", lines);

        Assert.Equal("[retention] dropped chunks of public.history", told.Summary);
        Assert.Equal([30500u, 30600u], DeletedValues.DroppedChunks(told, new("zabbix", "public")));
    }

    [Fact]
    public async Task A_deletion_that_cuts_into_a_compressed_chunk_is_no_change_of_configuration() =>
        Assert.True(DeletedValues.IsWithoutConfiguration(await TellAsync("", "", "21501:440:0:11632 23001:0:1:0")));

    private static string Files(string numbers) =>
        string.Join(' ', numbers.Split(' ', StringSplitOptions.RemoveEmptyEntries).Select(word => $"1663/5/{word}"));

    private static async Task<PgWalTransaction> TellAsync(string lost, string made, string rows, params string[] others)
    {
        var names = new RelationNames(
            new Dictionary<uint, string> { [5] = "zabbix" }, (_, _) => Task.FromResult(s_catalog));
        var parents = new PartitionParents(names);
        await parents.LearnAsync([.. others.Select(WalDumpLine.Read)], CancellationToken.None);
        var line = $"T\t748\t0/1A2B3C\t2026-03-14 02:45:12.000001\t0\t{Files(lost)}\t{Files(made)}\t\t{Files(rows)}";
        var found = Assert.IsType<WalDumpLine.Found>(WalDumpLine.Read(line));
        return await TransactionReport.MakeAsync(found.Transaction, 1, names, parents, CancellationToken.None);
    }
}
