namespace ZabbixDR.Lab.Tests;

/// <summary>Hypertables, unusual names and unusual text, restored into the running database.</summary>
[Collection(LabTestGroup.Name)]
public sealed class TableKindsTests(LabFixture fixture) : IAsyncLifetime
{
    private const string Restore = "param($t, $n) Restore-PgTable $n $t -Confirm:$false";

    // 63 bytes.
    private const string Name = "Größe v1.0 \"it's\" :a \\b $c ööööööööööööööööö";

    private static readonly string s_table = Quote(Name);
    private readonly LabPgBackRest _pgBackRest = new(fixture.Lab);
    private string _leader = "";

    private TwoSiteLab Lab => fixture.Lab;

    public async Task InitializeAsync()
    {
        await Lab.WaitHealthyAsync();
        _leader = await Lab.LeaderAsync();
        await DisposeAsync();
    }

    public Task DisposeAsync() => QueryAsync(
        $"DROP TABLE IF EXISTS {s_table}; DROP TABLE IF EXISTS kinds; DROP TABLE IF EXISTS kinds_parent; "
            + $"DROP TABLE IF EXISTS {Quote($"X{Name[1..]}")}; DROP FUNCTION IF EXISTS kinds_time");

    [Fact]
    [Trait("Category", "Campaign")]
    public async Task A_table_with_any_name_comes_back_with_its_text_and_as_the_hypertable_that_it_was()
    {
        // Like Zabbix's auditlog, it is partitioned by a function of its owner. This one tries to be a superuser.
        const string Hypertable =
            """
            CREATE FUNCTION kinds_time(id text) RETURNS int IMMUTABLE LANGUAGE plpgsql AS $f$ BEGIN
              BEGIN PERFORM set_config('role', 'none', true); EXCEPTION WHEN insufficient_privilege THEN NULL; END;
              IF current_user <> 'zabbix' AND current_setting('application_name') <> 'kinds' THEN
                RAISE 'run as %', current_user; END IF;
              RETURN id::int; END $f$;
            SELECT create_hypertable(:table, 'id', chunk_time_interval => 100, time_partitioning_func => 'kinds_time');
            """;
        var literal = $"$n${s_table}$n$";
        var description =
            $"""
            SET application_name = kinds;
            SELECT (SELECT md5(string_agg(t::text, '' ORDER BY id)) FROM {s_table} t), relowner::regrole,
                (SELECT count(*) FROM pg_inherits WHERE inhparent = c.oid),
                (SELECT count(*) FROM pg_index WHERE indrelid = c.oid), md5(obj_description(oid, 'pg_class')),
                (SELECT md5(min(pg_get_expr(adbin, adrelid))) FROM pg_attrdef WHERE adrelid = c.oid)
            FROM pg_class c WHERE oid = {literal}::regclass
            """;
        await QueryAsync(
            $"""
            SET ROLE zabbix; SET application_name = kinds;
            CREATE TABLE {s_table} (id text PRIMARY KEY, value text DEFAULT U&'\202AC:\\logs\000D');
            COMMENT ON TABLE {s_table} IS U&'a\200F\000D\000A\\restrict b\000A\000A';
            {(Lab.Plan.Generation.IsReference ? Hypertable.Replace(":table", literal, StringComparison.Ordinal) : "")}
            INSERT INTO {s_table} SELECT generate_series(0, 299);
            """);
        var before = await QueryAsync(description);
        var target = await TargetAsync();
        await QueryAsync($"DROP TABLE {s_table}");
        await _pgBackRest.ArchiveWalAsync(_leader);

        var run = fixture.Session.Run(Restore, target, $"public.{Name}").Require();

        Assert.Equal(63, System.Text.Encoding.UTF8.GetByteCount(Name));
        Assert.Equal(300, Assert.Single(run.As<PgTableRestore>()).Rows);
        Assert.Empty(run.Warnings);
        Assert.Equal(before, await QueryAsync(description));
    }

    [Theory]
    [InlineData("CREATE UNLOGGED TABLE kinds (n int)", "kinds -NewName before", "TableUnfit")]
    [InlineData("CREATE TABLE kinds (n int CHECK (n > random()))", "kinds -NewName before", "TableRunsFunctions")]
    [InlineData("SELECT 1", "nowhere.kinds", "TableSchemaMissing")]
    [InlineData("SELECT 1", "kinds -NewName ('ö' * 32)", "TableNameTooLong")]
    public async Task What_cannot_be_done_is_refused_under_WhatIf(string table, string arguments, string error)
    {
        await QueryAsync(table);

        var run = fixture.Session.Run($"Restore-PgTable {arguments} -Latest -WhatIf");

        Assert.StartsWith($"{error},", run.SingleError.FullyQualifiedErrorId, StringComparison.Ordinal);
    }

    [Fact]
    [Trait("Category", "Campaign")]
    public async Task A_table_that_became_unfit_after_the_target_comes_back_with_a_warning()
    {
        await QueryAsync("CREATE TABLE kinds AS SELECT generate_series(1, 3) n");
        var target = await TargetAsync();
        await QueryAsync("ALTER TABLE kinds SET UNLOGGED");
        await _pgBackRest.ArchiveWalAsync(_leader);

        var run = fixture.Session
            .Run("param($t) Restore-PgTable kinds $t -NewName kinds_parent -Confirm:$false", target).Require();

        Assert.Equal(3, Assert.Single(run.As<PgTableRestore>()).Rows);
        Assert.Contains("it is unlogged", Assert.Single(run.Warnings), StringComparison.Ordinal);
    }

    [Fact]
    [Trait("Category", "Campaign")]
    [Trait(TestRun.GenerationTrait, "reference")]
    public async Task Zabbix_s_audit_log_comes_back_under_another_name_and_DumpCommand_has_all_its_rows()
    {
        var name = $"X{Name[1..]}";
        var target = await TargetAsync();
        await _pgBackRest.ArchiveWalAsync(_leader);

        var restored = fixture.Session
            .Run("param($t, $n) Restore-PgTable auditlog $t -NewName $n -Confirm:$false", target, Quote(name))
            .Require().As<PgTableRestore>()[0];
        var drill = fixture.Session
            .Run("param($t) Invoke-PgRestoreDrill $t -Keep -Skip Amcheck, Checksums -Confirm:$false", target)
            .Require().As<PgRestoreDrill>()[0];
        var command = drill.DumpCommand!.Replace("TABLE >TABLE.dump", "auditlog", StringComparison.Ordinal);
        var dump = await Lab.ExecAsync(drill.Node, "sh", "-c", command);
        await Lab.ExecCheckedAsync(drill.Node, "sh", "-c", drill.EndCommand!);

        Assert.True(restored.Rows > 0);
        Assert.Equal(
            $"{restored.Rows}",
            await QueryAsync($"SELECT count(*) FROM (TABLE auditlog INTERSECT TABLE {Quote(name)}) t"));
        var lines = dump.Output.TrimEnd().Split('\n');
        Assert.Equal(("COPY auditlog FROM stdin;", restored.Rows, "\\."), (lines[0], lines.Length - 2L, lines[^1]));
    }

    [Fact]
    [Trait("Category", "Campaign")]
    [Trait(TestRun.GenerationTrait, "reference")]
    public async Task A_hypertable_comes_back_with_both_its_dimensions_and_its_foreign_key()
    {
        const string Description =
            """
            SELECT (SELECT string_agg(d::text, ';' ORDER BY dimension_number) FROM timescaledb_information.dimensions d
                    WHERE hypertable_name = 'kinds'),
                (SELECT sum(double) FROM kinds), (SELECT count(*) FROM show_chunks('kinds')),
                (SELECT count(*) FROM pg_constraint WHERE confrelid = 'kinds_parent'::regclass AND convalidated)
            """;
        await QueryAsync(
            """
            SET ROLE zabbix;
            CREATE TABLE kinds_parent AS SELECT generate_series(0, 9) id;
            ALTER TABLE kinds_parent ADD PRIMARY KEY (id);
            CREATE TABLE kinds (at timestamptz, id int REFERENCES kinds_parent,
                double int GENERATED ALWAYS AS (id * 2) STORED);
            SELECT create_hypertable('kinds', 'at', 'id', 2, chunk_time_interval => interval '1 day');
            INSERT INTO kinds SELECT now() - i * interval '1 hour', i % 10 FROM generate_series(1, 50) i;
            """);
        var before = await QueryAsync(Description);
        var target = await TargetAsync();
        await QueryAsync("DROP TABLE kinds");
        await _pgBackRest.ArchiveWalAsync(_leader);

        Assert.Empty(fixture.Session.Run(Restore, target, "kinds").Require().Warnings);

        Assert.Equal(before, await QueryAsync(Description));
    }

    private static string Quote(string name) => $"\"{name.Replace("\"", "\"\"", StringComparison.Ordinal)}\"";

    private Task<string> QueryAsync(string query) => Lab.QueryAsync(_leader, "zabbix", query);

    private Task<string> TargetAsync() => QueryAsync("SELECT to_jsonb(clock_timestamp())->>0");
}
