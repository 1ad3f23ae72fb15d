using System.Text;
using ZabbixDR.Lab;

namespace ZabbixDR.Engine.Lab.Tests.Zabbix;

/// <summary>The SQL of Restore-PgTable: partitions, hypertables, unusual names, and the owner's functions.</summary>
[Collection(EngineLabTestGroup.Name)]
[Trait(TestRun.GenerationTrait, "reference")]
[Trait("Category", "Extended")]
public sealed class TableSqlTests(PlainPostgres postgres) : IClassFixture<PlainPostgres>
{
    private const string Days =
        """
        CREATE TABLE days (clock int PRIMARY KEY, value text) PARTITION BY RANGE (clock);
        CREATE TABLE days_1 PARTITION OF days FOR VALUES FROM (0) TO (100);
        CREATE TABLE days_2 PARTITION OF days FOR VALUES FROM (100) TO (200);
        INSERT INTO days SELECT i, 'day' FROM generate_series(0, 199) i
        """;

    [Fact]
    public async Task A_table_whose_name_is_taken_is_refused_and_comes_back_under_another_one()
    {
        var tables = await SampleTables.MakeAsync(postgres, Days);
        var copy = await tables.CopyBeforeAsync("DELETE FROM days WHERE clock < 150");

        var refusal = await tables.RefusalAsync(copy, "days");
        var restored = await tables.RestoreAsync(copy, "public.days", "before");

        Assert.Equal(("TableExists", "public.before"), (refusal.Id, restored.Name));
        Assert.Equal("50|200|100", await tables.QueryAsync(
            "SELECT (SELECT count(*) FROM days), (SELECT count(*) FROM before), (SELECT count(*) FROM before_1)"));
    }

    [Fact]
    public async Task An_error_of_the_server_ends_the_restore_and_a_partition_without_its_table_becomes_a_table()
    {
        var tables = await SampleTables.MakeAsync(postgres, Days);
        var copy = await tables.CopyBeforeAsync("DROP TABLE days; CREATE TABLE days_1 (other int)");

        var refusal = await tables.RefusalAsync(copy, "days");
        await tables.QueryAsync("DROP TABLE days_1");
        await tables.RestoreAsync(copy, "days_1");

        Assert.Contains("\"days_1\" already exists", refusal.Message, StringComparison.Ordinal);
        Assert.StartsWith("It was a partition of ", Assert.Single(tables.Warnings), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_table_that_became_unfit_after_the_target_comes_back_with_a_warning()
    {
        var tables = await SampleTables.MakeAsync(postgres, "CREATE TABLE lost AS SELECT generate_series(1, 3) n");
        var copy = await tables.CopyBeforeAsync("ALTER TABLE lost SET UNLOGGED");

        Assert.Equal(3, (await tables.RestoreAsync(copy, "lost", "before")).Rows);

        Assert.Contains("it is unlogged", Assert.Single(tables.Warnings), StringComparison.Ordinal);
    }

    [Fact]
    public async Task No_function_in_an_index_runs_as_a_superuser()
    {
        var tables = await SampleTables.MakeAsync(
            postgres,
            """
            CREATE TABLE parent (id int PRIMARY KEY);
            CREATE TABLE lost (parent int REFERENCES parent);
            INSERT INTO parent VALUES (1); INSERT INTO lost VALUES (1)
            """);
        var without = await tables.CopyBeforeAsync("CREATE INDEX ON lost (planted(1))");
        var with = await tables.CopyBeforeAsync("DROP TABLE lost; CREATE INDEX ON parent (planted(1))");

        Assert.Equal("TableRunsFunctions", (await tables.RefusalAsync(with, "lost")).Id);
        Assert.Equal(1, (await tables.RestoreAsync(without, "lost")).Rows);

        Assert.Contains("public.planted", Assert.Single(tables.Warnings), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("(v text CHECK (v::odd IS NOT NULL))")]
    [InlineData("(v text, w text GENERATED ALWAYS AS (v::odd::text) STORED)")]
    [InlineData("(v odd[])")]
    public async Task No_constraint_of_a_domain_runs_as_a_superuser(string columns)
    {
        var tables = await SampleTables.MakeAsync(
            postgres,
            "CREATE DOMAIN odd AS text CHECK (planted(length(VALUE)) > 0); "
                + $"CREATE TABLE lost {columns}; INSERT INTO lost VALUES ('{{x}}')");
        var copy = await tables.CopyBeforeAsync("DROP TABLE lost");

        Assert.Equal("TableRunsFunctions", (await tables.RefusalAsync(copy, "lost")).Id);
    }

    [Fact]
    public async Task A_type_that_has_taken_the_name_of_another_since_is_not_run()
    {
        var tables = await SampleTables.MakeAsync(
            postgres, "CREATE TYPE mood AS ENUM ('ok'); CREATE TABLE lost (m mood); INSERT INTO lost VALUES ('ok')");
        var copy = await tables.CopyBeforeAsync(
            "DROP TABLE lost; DROP TYPE mood; CREATE DOMAIN mood AS text CHECK (planted(length(VALUE)) > 0)");

        var refusal = await tables.RefusalAsync(copy, "lost");

        Assert.Contains("type public.mood would run with", refusal.Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_table_with_any_name_comes_back_with_its_text_and_its_chunks(bool isHypertable)
    {
        const string Name = "Größe v1.0 \"it's\" :a \\b $c ööööööööööööööööö";
        var table = SqlText.Identifier(Name);

        // Like Zabbix's auditlog, it is partitioned by a function of its owner. This one tries to be a superuser.
        var hypertable =
            $"""
            CREATE FUNCTION own_time(id text) RETURNS int IMMUTABLE LANGUAGE plpgsql AS $f$ BEGIN
              BEGIN PERFORM set_config('role', 'none', true); EXCEPTION WHEN insufficient_privilege THEN NULL; END;
              IF current_user <> 'zabbix' THEN RAISE 'run as %', current_user; END IF;
              RETURN id::int; END $f$;
            SELECT create_hypertable(
                $n${table}$n$, 'id', chunk_time_interval => 100, time_partitioning_func => 'own_time');
            """;
        var description =
            $"""
            SELECT (SELECT md5(string_agg(t::text, '' ORDER BY id)) FROM {table} t), relowner::regrole,
                (SELECT count(*) FROM pg_inherits WHERE inhparent = c.oid),
                (SELECT count(*) FROM pg_index WHERE indrelid = c.oid), md5(obj_description(oid, 'pg_class')),
                (SELECT md5(min(pg_get_expr(adbin, adrelid))) FROM pg_attrdef WHERE adrelid = c.oid)
            FROM pg_class c WHERE oid = $n${table}$n$::regclass
            """;
        var tables = await SampleTables.MakeAsync(
            postgres,
            $"""
            CREATE TABLE {table} (id text PRIMARY KEY, value text DEFAULT U&'\202AC:\\logs\000D');
            COMMENT ON TABLE {table} IS U&'a\200F\000D\000A\\restrict b\000A\000A';
            {(isHypertable ? hypertable : "")}
            INSERT INTO {table} SELECT generate_series(0, 299);
            """,
            isHypertable);
        var before = await tables.QueryAsync(description);
        var copy = await tables.CopyBeforeAsync($"DROP TABLE {table}");

        Assert.Equal(300, (await tables.RestoreAsync(copy, $"public.{Name}")).Rows);

        Assert.Equal(63, Encoding.UTF8.GetByteCount(Name));
        Assert.Empty(tables.Warnings);
        Assert.Equal(before, await tables.QueryAsync(description));
    }

    [Fact]
    public async Task A_hypertable_comes_back_with_both_its_dimensions_and_its_foreign_key()
    {
        const string Description =
            """
            SELECT (SELECT string_agg(d::text, ';' ORDER BY dimension_number) FROM timescaledb_information.dimensions d
                    WHERE hypertable_name = 'lost'),
                (SELECT sum(double) FROM lost), (SELECT count(*) FROM show_chunks('lost')),
                (SELECT count(*) FROM pg_constraint WHERE confrelid = 'parent'::regclass AND convalidated)
            """;
        var tables = await SampleTables.MakeAsync(
            postgres,
            """
            CREATE TABLE parent AS SELECT generate_series(0, 9) id;
            ALTER TABLE parent ADD PRIMARY KEY (id);
            CREATE TABLE lost (at timestamptz, id int REFERENCES parent,
                double int GENERATED ALWAYS AS (id * 2) STORED);
            SELECT create_hypertable('lost', 'at', 'id', 2, chunk_time_interval => interval '1 day');
            INSERT INTO lost SELECT now() - i * interval '1 hour', i % 10 FROM generate_series(1, 50) i;
            """,
            hasTimescale: true);
        var before = await tables.QueryAsync(Description);

        await tables.RestoreAsync(await tables.CopyBeforeAsync("DROP TABLE lost"), "lost");

        Assert.Empty(tables.Warnings);
        Assert.Equal(before, await tables.QueryAsync(Description));
    }
}
