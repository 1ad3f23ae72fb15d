using ZabbixDR.Engine.Nodes;
using ZabbixDR.Engine.Postgres;
using ZabbixDR.Engine.Recovery.Acceptance;
using ZabbixDR.Lab;

namespace ZabbixDR.Engine.Lab.Tests.Zabbix;

/// <summary>The acceptance test finds each kind of damage in each kind of table, and no false damage.</summary>
[Collection(EngineLabTestGroup.Name)]
[Trait(TestRun.GenerationTrait, "reference")]
public sealed class DataCheckTests(PlainPostgres postgres) : IClassFixture<PlainPostgres>
{
    private const string Tables =
        """
        CREATE EXTENSION timescaledb;
        SET ROLE zabbix;
        SELECT FROM create_hypertable('history', 'clock', chunk_time_interval => 10000, associated_table_prefix => 'h');
        INSERT INTO history SELECT n % 9, n, 1, 0 FROM generate_series(1, 19999) n;
        CREATE TABLE parted (clock int PRIMARY KEY) PARTITION BY RANGE (clock);
        CREATE TABLE "Part 'one'" PARTITION OF parted DEFAULT;
        INSERT INTO parted SELECT generate_series(1, 5000);
        INSERT INTO trends (itemid, clock) SELECT n, 1 FROM generate_series(1, 5000) n;
        CREATE INDEX duplicates ON trends (clock);
        CREATE INDEX hashed ON trends USING hash (itemid);
        DELETE FROM trends WHERE itemid > 3000;
        INSERT INTO images (imageid, image)
        SELECT 1, string_agg(sha256(n::text::bytea), '') FROM generate_series(1, 2000) n;
        VACUUM trends;
        RESET ROLE;
        ALTER DATABASE :"DBNAME" SET zero_damaged_pages = on;
        CREATE FUNCTION refuse() RETURNS event_trigger LANGUAGE plpgsql AS $$BEGIN RAISE 'no DDL'; END$$;
        CREATE EVENT TRIGGER refuse ON ddl_command_start WHEN TAG IN ('CREATE FUNCTION') EXECUTE FUNCTION refuse();
        CHECKPOINT
        """;

    private const string Zeros = "dd if=/dev/zero of=$0 bs=8192 conv=notrunc count=1 seek=";

    [Fact]
    public async Task Each_kind_of_damage_is_named_with_its_cure()
    {
        var server = await postgres.CreateAsync("7.0");
        await postgres.QueryAsync(server.Database, Tables, "postgres");
        var toast = await postgres.QueryAsync(
            server.Database, "SELECT reltoastrelid::regclass FROM pg_class WHERE relname = 'images'");

        // An extension of a table that no row has used yet leaves empty pages.
        await AfterAsync("trends", "truncate -s +64K $0", null);
        await AfterAsync("trends", "rm $0", "the table public.trends has no file");
        await AfterAsync("trends", Zeros + 3, "the table public.trends lacks rows that its index lists");
        await AfterAsync("trends", "truncate -s 16K $0", "the table public.trends lacks rows that its index lists");
        await AfterAsync("hosts", "yes | dd of=$0 bs=64 count=1 conv=notrunc", "the table public.hosts has an invalid");
        await AfterAsync(toast, Zeros + 1, "the table public.images lacks rows");
        await AfterAsync("\"Part 'one'\"", Zeros + 0, "the table public.\"Part 'one'\" lacks rows");
        await AfterAsync("_timescaledb_internal.h_2_chunk", ": >$0", "the table _timescaledb_internal.h_2_chunk lacks");
        await AfterAsync("trends_pkey", "rm $0", "the index public.trends_pkey has no file", "public.trends_pkey");
        await AfterAsync("trends_pkey", Zeros + 2, "the index public.trends_pkey has lost a", "public.trends_pkey");
        await AfterAsync("hashed", Zeros + 0, "the index public.hashed has lost its first page", "public.hashed");
        await AfterAsync("changelog_changelogid_seq", "rm $0", "the table public.changelog_changelogid_seq cannot");

        var index = await FileAsync("users_pkey");
        await postgres.QueryAsync(server.Database, "VACUUM users; CHECKPOINT", "postgres");
        await RunAsync("mv", index, $"{index}.lost");
        await AfterAsync("users", ": >$0", "the table public.users ");
        await RunAsync("mv", $"{index}.lost", index);

        await postgres.QueryAsync(server.Database, "DROP TABLE history_uint");
        Assert.Contains("history_uint", (await CheckAsync(server)).WhyIncomplete, StringComparison.Ordinal);

        Task<string> FileAsync(string relation) => postgres.QueryAsync(
            server.Database,
            $"SELECT current_setting('data_directory') || '/' || pg_relation_filepath($${relation}$$)",
            "postgres");

        async Task AfterAsync(string relation, string damage, string? finding, string? cured = null)
        {
            var file = await FileAsync(relation);
            await RunAsync("sh", "-ec", $"cp $0 $0.intact; {damage}", file);
            var check = await CheckAsync(server);
            await RunAsync("sh", "-ec", "cp $0.intact $0; rm $0.intact", file);

            Assert.StartsWith(finding ?? "none", check.Damage?.Finding ?? check.WhyIncomplete ?? "none");
            Assert.Equal(cured is null ? [] : [$"REINDEX INDEX {cured}"], check.Damage?.Repairs ?? []);
        }
    }

    [Fact]
    public async Task The_unlogged_tables_of_Zabbix_are_named_in_an_order_in_which_they_can_be_cured()
    {
        const string Unlogged =
            """
            ALTER TABLE history_uint SET UNLOGGED;
            CREATE UNLOGGED TABLE scratch_of_another_owner (n int);
            CREATE TABLE parted (clock int) PARTITION BY RANGE (clock);
            CREATE SCHEMA parts;
            CREATE UNLOGGED TABLE parts."Part 'one'" PARTITION OF parted DEFAULT;
            ALTER TABLE parted OWNER TO zabbix;
            ALTER TABLE expressions SET UNLOGGED;
            ALTER TABLE regexps SET UNLOGGED
            """;
        var server = await postgres.CreateAsync("7.0");
        await postgres.QueryAsync(server.Database, Unlogged, "postgres");

        var check = await CheckAsync(server);
        await postgres.QueryAsync(server.Database, check.Unlogged!.Cure, "postgres");

        Assert.Equal(
            ["parts.\"Part 'one'\"", "public.history_uint", "public.regexps", "public.expressions"],
            check.Unlogged.Names);
        Assert.Equal((null, "zabbix"), (check.WhyIncomplete, check.Owner));
        Assert.Null((await CheckAsync(server)).Unlogged);
    }

    private async Task<DataCheck> CheckAsync(PostgresSettings settings)
    {
        var server = new StandaloneServer("test", postgres.Programs, "", null, settings) { Options = [] };
        var command = DataCheck.Command(server).Select(word => word.Replace(server.Folder, settings.SocketDirectory));
        return new DataCheck(await RunAsync([.. command]));
    }

    private async Task<IReadOnlyList<string>> RunAsync(params string[] words) =>
        (await postgres.Node.RunAsync(new ChangingCommand(words[0], words[1..]) { User = "postgres" }, default)).Lines;
}
