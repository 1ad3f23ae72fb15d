using System.Globalization;

namespace ZabbixDR.Lab.Tests;

[Collection(LabTestGroup.Name)]
public sealed class ZabbixHaTests(LabFixture fixture)
{
    [Fact]
    public async Task The_nodes_are_as_psql_reads_them()
    {
        var leader = await fixture.Lab.LeaderAsync();

        var nodes = fixture.Session.Run("Get-ZabbixHaNode").Require().As<ZabbixHaNode>();

        var rows = (await fixture.Lab.QueryAsync(
            leader, "zabbix", "SELECT name, address, port, status FROM ha_node ORDER BY name")).Split('\n');
        Assert.Equal(
            rows,
            nodes.Select(node => string.Create(
                CultureInfo.InvariantCulture, $"{node.Name}|{node.Address}|{node.Port}|{(int)node.Status}")));
        Assert.Single(nodes, node => node.Status == ZabbixHaStatus.Active);
        var delay = $"SELECT {ZabbixRows.Setting("ha_failover_delay")}";
        Assert.Equal("10s", await fixture.Lab.QueryAsync(leader, "zabbix", delay));
        Assert.All(nodes, node => Assert.Equal(TimeSpan.FromSeconds(10), node.FailoverDelay));
        Assert.All(nodes, node => Assert.InRange(node.Age, TimeSpan.Zero, TimeSpan.FromSeconds(30)));
        Assert.All(nodes, node => Assert.Equal(leader, node.ReadFrom));
    }

    [Fact]
    public async Task Of_two_schemas_with_the_tables_the_one_with_the_last_report_counts_whatever_its_name()
    {
        const string Other = "\"It's a \"\"c\\opy|ü\"";
        var leader = await fixture.Lab.LeaderAsync();
        string[] tables = ["dbversion", "ha_node", "hosts", "config"];
        await QueryAsync(
            $"CREATE SCHEMA {Other}; "
                + string.Concat(tables.Select(table => $"CREATE TABLE {Other}.{table} AS TABLE {table}; "))
                + $"UPDATE {Other}.ha_node SET name = 'other'");
        try
        {
            Assert.DoesNotContain("other", Names());
            await QueryAsync($"UPDATE {Other}.ha_node SET lastaccess = lastaccess + 3600");
            Assert.Equal(["other", "other"], Names());
        }
        finally
        {
            await QueryAsync($"DROP SCHEMA {Other} CASCADE");
        }

        Task<string> QueryAsync(string query) => fixture.Lab.QueryAsync(leader, "zabbix", query);
        IEnumerable<string> Names() =>
            fixture.Session.Run("Get-ZabbixHaNode").Require().As<ZabbixHaNode>().Select(node => node.Name);
    }

    [Fact]
    public async Task A_connection_that_breaks_between_two_queries_leaves_the_proxies_unread()
    {
        var (lab, leader) = (fixture.Lab, await fixture.Lab.LeaderAsync());
        var table = await lab.QueryAsync(leader, "zabbix", "SELECT coalesce(to_regclass('proxy'), 'hosts')");

        // It holds the lock until it has ended the session that waits for it.
        var breaking = lab.QueryAsync(
            leader,
            "zabbix",
            $"""
            DO $$ BEGIN LOCK {table}; FOR i IN 1..600 LOOP
                PERFORM pg_sleep(0.05), pg_stat_clear_snapshot();
                PERFORM pg_terminate_backend(pid), pg_sleep(0.2) FROM pg_stat_activity
                WHERE application_name = 'zabbixdr' AND wait_event_type = 'Lock';
                EXIT WHEN FOUND;
            END LOOP; END $$
            """);
        var isLocked = $"SELECT 1 FROM pg_locks WHERE relation = '{table}'::regclass AND mode = 'AccessExclusiveLock'";
        while (!breaking.IsCompleted && await lab.QueryAsync(leader, "zabbix", isLocked) == "")
        {
            await Task.Delay(50);
        }

        var status = Assert.Single(fixture.Session.Run("Get-DrStatus -Timeout 00:00:30").Require().As<DrStatus>());

        await breaking;
        Assert.Equal(2, status.ZabbixNodes.Count);
        Assert.Contains(status.Unread, text => text.Contains($".{table} on {leader}", StringComparison.Ordinal));
    }

    [Fact]
    public async Task What_the_databases_owner_has_planted_is_not_run_by_the_superuser()
    {
        await using var planted = await PlantedFunctions.OnAsync(fixture.Lab, "ha_node");

        Assert.Equal(2, fixture.Session.Run("Get-ZabbixHaNode").Require().Output.Count);

        await planted.WereNotRunAsync();
    }

    [Fact]
    public async Task A_login_user_without_sudo_is_reported_with_the_node_and_the_rule_that_it_needs()
    {
        var error = fixture.Session.Run(
            "param($t) Get-ZabbixHaNode -Topology $t",
            fixture.TopologyWith("user: zabbixdr", "user: nosudo")).SingleError;

        Assert.StartsWith("BecomeRefused,", error.FullyQualifiedErrorId, StringComparison.Ordinal);
        Assert.Equal(await fixture.Lab.LeaderAsync(), error.TargetObject);
        Assert.Contains("a password is required", error.Exception.Message, StringComparison.Ordinal);
        Assert.Contains("run this command as postgres", error.Exception.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_database_that_is_not_there_is_named()
    {
        var error = fixture.Session.Run(
            "param($t) Get-ZabbixHaNode -Topology $t",
            fixture.TopologyWith("database: zabbix", "database: zabbix2")).SingleError;

        Assert.StartsWith("DatabaseMissing,", error.FullyQualifiedErrorId, StringComparison.Ordinal);
        Assert.Equal(await fixture.Lab.LeaderAsync(), error.TargetObject);
        Assert.Contains("database \"zabbix2\" does not exist", error.Exception.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void A_database_that_is_not_Zabbixs_is_distinguished_from_one_without_nodes()
    {
        var error = fixture.Session.Run(
            "param($t) Get-ZabbixHaNode -Topology $t",
            fixture.TopologyWith("database: zabbix", "database: postgres")).SingleError;

        Assert.StartsWith("ZabbixSchemaMissing,", error.FullyQualifiedErrorId, StringComparison.Ordinal);
        var status = Assert.Single(fixture.Session.Run(
            "param($t) Get-DrStatus -Topology $t",
            fixture.TopologyWith("database: zabbix", "database: postgres")).Require().As<DrStatus>());
        Assert.True(status.IsZabbixUnknown);
        Assert.Contains(status.Unread, text => text.Contains("no schema has", StringComparison.Ordinal));
    }

    [Fact]
    [Trait("Category", "Extended")]
    public async Task Where_PostgreSQL_is_stopped_on_every_node_each_is_named_with_what_was_found()
    {
        var leader = await fixture.Lab.LeaderAsync();
        var replica = leader == "pg-siteA" ? "pg-siteB" : "pg-siteA";
        await fixture.Lab.ExecCheckedAsync(replica, "systemctl", "stop", "patroni");
        await fixture.Lab.ExecCheckedAsync(leader, "systemctl", "stop", "patroni");
        try
        {
            var error = fixture.Session.Run("Get-ZabbixHaNode").SingleError;

            Assert.StartsWith("NoPrimary,", error.FullyQualifiedErrorId, StringComparison.Ordinal);
            // Both lack it, and it is said once.
            Assert.Equal(2, error.Exception.Message.Split("systemctl status patroni").Length);
            foreach (var node in new[] { leader, replica })
            {
                Assert.Contains($"{node}: ", error.Exception.Message, StringComparison.Ordinal);
                Assert.Contains(
                    $"/var/run/postgresql/.s.PGSQL.{fixture.Lab.Plan.Generation.PostgresPort} on {node} failed: "
                        + "nothing listens at that socket",
                    error.Exception.Message,
                    StringComparison.Ordinal);
            }
        }
        finally
        {
            await fixture.Lab.ExecCheckedAsync(leader, "systemctl", "start", "patroni");
            await fixture.Lab.ExecCheckedAsync(replica, "systemctl", "start", "patroni");
            await fixture.Lab.WaitHealthyAsync(TimeSpan.FromMinutes(3));
        }
    }

    [Fact]
    public async Task Nothing_is_left_of_a_relay_after_the_command_and_after_Ctrl_C()
    {
        var temporary = Directory.CreateTempSubdirectory("relays-");
        var usual = Environment.GetEnvironmentVariable("TMPDIR");
        Environment.SetEnvironmentVariable("TMPDIR", temporary.FullName);
        try
        {
            fixture.Session.Run("Get-ZabbixHaNode").Require();
            Assert.Empty(temporary.EnumerateFileSystemInfos());
            await NoRelayIsLeftAsync();

            var (_, stopping) = fixture.Session.RunAndStop(
                Task.Delay(TimeSpan.FromSeconds(2)), "while ($true) { Get-ZabbixHaNode }");
            Assert.True(stopping < TimeSpan.FromSeconds(5), $"stopping took {stopping}");
            Assert.Empty(temporary.EnumerateFileSystemInfos());
            await NoRelayIsLeftAsync();
        }
        finally
        {
            Environment.SetEnvironmentVariable("TMPDIR", usual);
            temporary.Delete(recursive: true);
        }
    }

    private async Task NoRelayIsLeftAsync()
    {
        foreach (var node in new[] { "pg-siteA", "pg-siteB" })
        {
            var left = "";
            for (var attempt = 0; attempt < 20; attempt++)
            {
                // The bracket keeps pgrep from finding itself.
                left = (await fixture.Lab.ExecAsync(node, "pgrep", "-fa", "import os, selec[t]")).Output;
                if (left.Length == 0)
                {
                    break;
                }

                await Task.Delay(250);
            }

            Assert.Equal("", left);
            Assert.Equal(
                "0",
                await fixture.Lab.QueryAsync(
                    node, "postgres", "SELECT count(*) FROM pg_stat_activity WHERE application_name = 'zabbixdr'"));
        }
    }
}
