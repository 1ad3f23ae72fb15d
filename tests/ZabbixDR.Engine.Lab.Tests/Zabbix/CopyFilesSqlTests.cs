using ZabbixDR.Engine.Postgres;
using ZabbixDR.Engine.Recovery.Copy;
using ZabbixDR.Lab;

namespace ZabbixDR.Engine.Lab.Tests.Zabbix;

/// <summary>
/// The SQL that chooses the files of a temporary copy, and that checks them in the copy. Debian's edition cannot
/// compress, so the catalog gets the links that the Community edition writes.
/// </summary>
[Collection(EngineLabTestGroup.Name)]
[Trait(TestRun.GenerationTrait, "reference")]
[Trait("Category", "Extended")]
public sealed class CopyFilesSqlTests(PlainPostgres postgres) : IClassFixture<PlainPostgres>
{
    private const string Wanted = "relname = 'lost'";

    private const string Hypertable =
        """
        CREATE TABLE @ (clock int NOT NULL);
        SELECT create_hypertable('@', 'clock', chunk_time_interval => 100, associated_table_prefix => '@');
        INSERT INTO @ VALUES (1);
        CREATE TABLE @_batches (clock _timescaledb_internal.compressed_data);

        """;

    // Up to 2.28.
    private const string ByChunk =
        """
        CREATE TABLE @_second ();
        INSERT INTO _timescaledb_catalog.hypertable (schema_name, table_name, associated_schema_name,
            associated_table_prefix, num_dimensions, chunk_sizing_func_schema, chunk_sizing_func_name,
            chunk_target_size, compression_state)
        VALUES ('public', '@_second', 'public', '@_second', 0, '_timescaledb_functions', 'calculate_chunk_interval',
            0, 2);
        INSERT INTO _timescaledb_catalog.chunk (hypertable_id, schema_name, table_name, creation_time)
        VALUES (lastval(), 'public', '@_batches', now());
        UPDATE _timescaledb_catalog.chunk SET compressed_chunk_id = lastval() WHERE table_name LIKE '@%chunk';

        """;

    // From 2.19 on.
    private const string BySettings =
        """
        INSERT INTO _timescaledb_catalog.compression_settings (relid, compress_relid)
        SELECT chunk, '@_batches' FROM show_chunks('@') chunk;

        """;

    [Theory]
    [InlineData(ByChunk)]
    [InlineData(BySettings)]
    public async Task A_copy_for_one_hypertable_needs_its_own_compressed_chunks_and_no_others(string link)
    {
        var server = await CreateAsync(link, "lost", "other");
        var (own, other) = (await FileAsync(server, "lost_batches"), await FileAsync(server, "other_batches"));

        var unread = await ListUnreadAsync(server);
        var passed = await GuardAsync(server, unread);
        var refusal = await Assert.ThrowsAsync<DrException>(() => GuardAsync(server, own));

        Assert.Contains(other, unread);
        Assert.DoesNotContain(own, unread);
        Assert.Equal("", passed);
        Assert.Contains("table lost_batches was left out", refusal.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task The_search_knows_the_chunk_of_compressed_rows_without_its_compression_settings()
    {
        const string AsBefore219 =
            "ALTER TABLE _timescaledb_catalog.compression_settings RENAME compress_relid TO gone;";
        var server = await CreateAsync(ByChunk + AsBefore219, "lost");
        var client = new PostgresClient(server with { MonitorUser = null });

        var relations = await RelationCatalog.ReadAsync(client, postgres.Node, server.Database, default);

        var compressed = Assert.Single(relations, relation => relation.IsCompressed);
        Assert.Equal("lost_1_chunk", relations.SingleOrDefault(relation => relation.Oid == compressed.Parent)?.Name);
    }

    [Fact]
    public async Task A_copy_for_a_dropped_hypertable_has_all_files_that_it_needs()
    {
        var copy = await CreateAsync(BySettings, "lost", "other");
        var production = await postgres.CreateAsync(copy.Database);
        await postgres.QueryAsync(production.Database, "DROP TABLE lost; DROP TABLE lost_batches", "postgres");

        // The two databases differ in their folders only.
        var folder = Path.GetDirectoryName(await FileAsync(copy, "other"));
        var unread = Array.ConvertAll(await ListUnreadAsync(production), file => $"{folder}/{Path.GetFileName(file)}");

        Assert.Contains(await FileAsync(copy, "other_batches"), unread);
        Assert.Equal("", await GuardAsync(copy, unread));
    }

    [Fact]
    public async Task Compressed_rows_of_an_unknown_table_are_never_left_out()
    {
        var server = await CreateAsync(link: "", "other");

        var unread = await ListUnreadAsync(server);

        Assert.Contains(await FileAsync(server, "other"), unread);
        Assert.DoesNotContain(await FileAsync(server, "other_batches"), unread);
    }

    private async Task<PostgresSettings> CreateAsync(string link, params string[] tables)
    {
        var server = await postgres.CreateAsync("template0");
        var scripts = tables.Select(table => (Hypertable + link).Replace("@", table, StringComparison.Ordinal));
        var script = $"CREATE EXTENSION timescaledb; {string.Concat(scripts)}";
        await postgres.QueryAsync(server.Database, script, "postgres");
        return server;
    }

    private Task<string> FileAsync(PostgresSettings server, string table) =>
        postgres.QueryAsync(server.Database, $"SELECT pg_relation_filepath('{table}')");

    private async Task<string[]> ListUnreadAsync(PostgresSettings server) =>
        (await new Psql(server).WithScript("the test", LeftOutFiles.ListUnread(Wanted))
            .ReadAsync(postgres.Node, default)).Split('\n');

    // An undo reads its copy without the privileges of a superuser.
    private Task<string> GuardAsync(PostgresSettings server, params string[] files)
    {
        var leftOut = new LeftOutFiles([.. files.Select(file => new LeftOutFiles.SparseFile(file, file, 0, 0))]);
        return new Psql(server) { Role = "zabbix" }.WithScript("the test", leftOut.Guard(Wanted))
            .ReadAsync(postgres.Node, default);
    }
}
