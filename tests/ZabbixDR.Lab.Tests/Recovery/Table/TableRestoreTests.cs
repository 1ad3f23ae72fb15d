using System.Globalization;

namespace ZabbixDR.Lab.Tests;

/// <summary>One table restored into the running database, held against psql and the hosts' own file systems.</summary>
[Collection(LabTestGroup.Name)]
public sealed class TableRestoreTests(LabFixture fixture) : IAsyncLifetime
{
    private const string Restore = "param($t) Restore-PgTable -TargetTime $t -Confirm:$false -Table ";

    // Rows whose text COPY must escape, and a table on each side of a foreign key.
    private const string Tables =
        """
        SET ROLE zabbix;
        CREATE TABLE lost_parent (id int PRIMARY KEY);
        CREATE TABLE lost (id bigserial PRIMARY KEY, parent int REFERENCES lost_parent ON DELETE CASCADE,
            value text, double int GENERATED ALWAYS AS (parent * 2) STORED, CHECK (value <> ''));
        CREATE INDEX ON lost (value);
        CREATE TABLE lost_child (lost bigint REFERENCES lost);
        CREATE TABLE lost_orphan (lost bigint REFERENCES lost);
        GRANT SELECT ON lost TO pg_monitor;
        INSERT INTO lost_parent VALUES (0), (1);
        INSERT INTO lost (parent, value) SELECT i % 2, E'\\.\n\t\\N ' || i FROM generate_series(1, 30000) i;
        INSERT INTO lost_child VALUES (7);
        CREATE TABLE lost_days (clock int PRIMARY KEY, value text) PARTITION BY RANGE (clock);
        CREATE TABLE lost_days_1 PARTITION OF lost_days FOR VALUES FROM (0) TO (100);
        CREATE TABLE lost_days_2 PARTITION OF lost_days FOR VALUES FROM (100) TO (200);
        INSERT INTO lost_days SELECT i, 'day' FROM generate_series(0, 199) i;
        """;

    private const string Cleanup =
        "DROP TABLE IF EXISTS lost_parent, lost, lost_child, lost_orphan, lost_days, lost_days_1, before CASCADE";

    // Everything about a table that has to come back.
    private const string Description =
        """
        SELECT (SELECT md5(string_agg(lost::text, '' ORDER BY id)) FROM lost), relowner::regrole, relacl,
            (SELECT string_agg(indexdef, ';' ORDER BY indexname) FROM pg_indexes WHERE tablename = 'lost'),
            (SELECT string_agg(conname || pg_get_constraintdef(oid), ';' ORDER BY conname) FROM pg_constraint
             WHERE 'lost'::regclass IN (conrelid, confrelid) AND conrelid <> to_regclass('lost_orphan'))
        FROM pg_class WHERE oid = 'lost'::regclass
        """;

    private readonly LabPgBackRest _pgBackRest = new(fixture.Lab);
    private string _leader = "";

    private TwoSiteLab Lab => fixture.Lab;

    public async ValueTask InitializeAsync()
    {
        await Lab.WaitHealthyAsync();
        _leader = await Lab.LeaderAsync();
        fixture.Session.Run("Invoke-PgBackRestBackup Incr -Confirm:$false").Require();
        await Task.Delay(TimeSpan.FromSeconds(1));
        await QueryAsync(Cleanup);
        await QueryAsync(Tables);
    }

    public async ValueTask DisposeAsync() => await QueryAsync(Cleanup);

    [Fact]
    public async Task A_dropped_table_comes_back_with_rows_owner_grants_and_keys_while_others_write()
    {
        var before = await QueryAsync(Description);
        var target = await TargetAsync();
        await QueryAsync("DROP TABLE lost CASCADE; INSERT INTO lost_orphan VALUES (70000)");
        await _pgBackRest.ArchiveWalAsync(_leader);
        var writer = await RowWriter.StartAsync(Lab, "zbx-siteA");
        await using (writer)
        {
            var run = fixture.Session.Run(Restore + "lost", target);

            var restored = Assert.Single(run.Require().As<PgTableRestore>());
            Assert.Equal((30000, 30000), (restored.Rows, restored.RowsInCopy));
            Assert.Equal(before, await QueryAsync(Description));
            Assert.Equal(0, (await writer.EndAsync()).Lost);

            // A row that breaks its key was written meanwhile. The key is there, and holds for new rows.
            Assert.Contains(run.Warnings, text => text.Contains("lost_orphan_lost_fkey", StringComparison.Ordinal));
            Assert.Equal("f", await QueryAsync(
                "SELECT convalidated FROM pg_constraint WHERE conname = 'lost_orphan_lost_fkey'"));
        }

        var next = await QueryAsync("INSERT INTO lost (parent) VALUES (1) RETURNING id");
        Assert.True(long.Parse(next, CultureInfo.InvariantCulture) > 30000);
        await LeftNothingAsync();
    }

    [Fact]
    [Trait("Category", "Extended")]
    public async Task A_dropped_partition_returns_to_its_place_from_a_restore_point_of_any_name()
    {
        const string Point = "before Tom's \\n \"change\", 5%p $HOME # größe\\";
        await QueryAsync($"SELECT pg_create_restore_point($name${Point}$name$)");
        await QueryAsync("DROP TABLE lost_days_1");
        await _pgBackRest.ArchiveWalAsync(_leader);

        var run = fixture.Session.Run("param($n) Restore-PgTable lost_days_1 -TargetName $n -Confirm:$false", Point)
            .Require();

        Assert.Empty(run.Warnings);
        Assert.Equal("200", await QueryAsync("SELECT count(*) FROM lost_days"));
        Assert.Equal("2", await QueryAsync(
            "SELECT count(*) FROM pg_inherits WHERE inhparent = 'lost_days_pkey'::regclass"));
    }

    [Fact]
    [Trait("Category", "Extended")]
    public async Task Ctrl_C_in_the_midst_of_the_transaction_changes_nothing_and_removes_the_copy()
    {
        var target = await TargetAsync();
        await QueryAsync("DROP TABLE lost CASCADE");
        await _pgBackRest.ArchiveWalAsync(_leader);

        // The last statement before COMMIT waits for this lock.
        var locked = ShellAsync("psql -d zabbix -c 'BEGIN; LOCK lost_parent; SELECT pg_sleep(600)'");
        var waiting = ShellAsync(
            "until psql -XAtc 'SELECT 1 FROM pg_locks WHERE NOT granted' | grep -q 1; do sleep 0.2; done");

        var (run, stopping) = fixture.Session.RunAndStop(waiting, Restore + "lost", target);

        await QueryAsync("SELECT pg_terminate_backend(pid) FROM pg_stat_activity WHERE query LIKE '%pg_sleep(600)'");
        await Task.WhenAll(locked, waiting);
        Assert.Empty(run.Output);
        Assert.True(stopping < TimeSpan.FromSeconds(20), $"Ctrl+C was answered after {stopping}");
        Assert.Equal("", await QueryAsync("SELECT to_regclass('lost')"));
        await LeftNothingAsync();
    }

    private Task<CommandOutcome> ShellAsync(string script) => Lab.ExecAsync(
        _leader, ["runuser", "-u", "postgres", "--", "sh", "-c", script], TimeSpan.FromMinutes(10));

    private Task<string> QueryAsync(string query) => Lab.QueryAsync(_leader, "zabbix", query);

    private Task<string> TargetAsync() => QueryAsync(
        "SELECT to_char(clock_timestamp() AT TIME ZONE 'UTC', 'YYYY-MM-DD\"T\"HH24:MI:SS.US\"Z\"')");

    private async Task LeftNothingAsync()
    {
        foreach (var host in Lab.Hosts.Where(host => host.Has("postgres")))
        {
            var left = await Lab.ExecAsync(
                host.Name, "sh", "-c",
                $"ls -d {Path.GetDirectoryName(Lab.HostPaths.PostgresData)}/zabbixdr-drill-* "
                    + "/var/lib/zabbixdr/server-* /var/lib/zabbixdr/units/* 2>/dev/null; "
                    + "systemctl list-units --plain --no-legend 'zabbixdr-*'");
            Assert.Equal("", left.Output);
        }
    }
}
