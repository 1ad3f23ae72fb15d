namespace ZabbixDR.Lab.Tests;

/// <summary>Options that do not depend on each other, in one point-in-time recovery.</summary>
[Collection(LabTestGroup.Name)]
[Trait("Category", "Extended")]
[Trait(TestRun.GenerationTrait, "reference")]
public sealed class RecoveryOptionsTests(LabFixture fixture) : HistoryGround(fixture)
{
    private const string BeforeTarget =
        """
        SET ROLE zabbix;
        INSERT INTO hosts (hostid, host, status, flags) VALUES (900001, 'examined-lost', 1, 4), (900002, 'old', 1, 0);
        INSERT INTO items (itemid, hostid, type, key_, value_type) VALUES (900002, 900002, 2, 'text', 4);
        INSERT INTO host_discovery (hostid, ts_delete) VALUES (900001, 1);
        INSERT INTO proxy (proxyid, name) VALUES (900001, 'examined-proxy');
        INSERT INTO proxy_rtdata (proxyid) VALUES (900001);
        INSERT INTO host_proxy (hostproxyid, hostid, proxyid, revision) VALUES (900001, 900001, 900001, 5);
        INSERT INTO globalvars VALUES ('snmp_lastsize', '100');

        -- Zabbix 3.2 has dropped the first column of this table.
        CREATE TABLE upgraded (id bigint, LIKE history_text);
        ALTER TABLE upgraded DROP id;
        DROP TABLE history_text;
        ALTER TABLE upgraded RENAME TO history_text
        """;

    private const string AfterTarget =
        """
        DELETE FROM ids WHERE table_name = 'host_proxy';
        INSERT INTO ids VALUES ('host_proxy', 'revision', 20);
        UPDATE globalvars SET value = '250';
        INSERT INTO history_text SELECT 900002, extract(epoch FROM now())::int - 86400 * days, days, 0
        FROM generate_series(0, 4, 2) days
        """;

    [Fact]
    public async Task The_standby_is_recovered_with_alerts_held_back_and_its_history_is_carried_later()
    {
        try
        {
            await QueryAsync(BeforeTarget);
            var (_, transaction) = await DeleteRowsAsync();
            await QueryAsync(AfterTarget);
            var standby = Standby;

            var run = Run(
                $"Restore-PgPointInTime -TargetXid {transaction} -Exclusive:$false -Node {standby} -HoldAlerts "
                    + "-LeaveZabbixStopped -SkipHistory");

            var result = Assert.Single(run.Require().As<PgPointInTimeRestore>());
            await RedirectsAndTrapsContinueAsync(result);
            await Task.WhenAll(Lab.Plan.WithRole(LabPlan.ZabbixRole)
                .Select(server => Lab.ExecCheckedAsync(server.Name, "systemctl", "start", "zabbix-server")));
            await GoOnAsync(isEmptied: false);
            Assert.Equal((standby, standby), (result.Node, Leader));
            Assert.Equal("1", await QueryAsync("SELECT count(*) FROM pg_stat_replication WHERE state = 'streaming'"));
            Assert.StartsWith("after commit of transaction ", result.Stop, StringComparison.Ordinal);
            Assert.Equal("0", await Lab.QueryAsync(Leader, "zabbix", $"SELECT count(*) FROM {Table}"));
            await LeftNothingAsync();
            await HistoryIsCarriedAsync();
        }
        finally
        {
            await Lab.ResetAsync();
        }
    }

    private async Task RedirectsAndTrapsContinueAsync(PgPointInTimeRestore result)
    {
        Assert.Equal(["examined-lost"], result.Findings.Single(finding => finding.Id == "discovery.expired").Names);
        Assert.Contains(result.Findings, finding => finding.Id == "traps");
        Assert.DoesNotContain(result.Findings, finding => finding.Id is "ids" or "unread");
        var query = $"SET search_path = {Lab.Plan.Generation.ZabbixSchema}; "
            + "SELECT nextid, revision, value FROM ids, host_proxy, globalvars WHERE field_name = 'revision'";
        Assert.Equal("10020|10020|250", await Lab.QueryAsync(result.Node, "zabbix", query));
    }

    // Without input, it takes the only kept data. By default it begins a day before the target.
    private async Task HistoryIsCarriedAsync()
    {
        const string Active = "SELECT ha_sessionid FROM ha_node WHERE status = 3";
        const string Values = "SELECT string_agg(value, ' ' ORDER BY clock) FROM history_text WHERE itemid = 900002";
        var server = await QueryAsync(Active);

        var first = Run("Restore-ZabbixHistory -NoRestart").Require();
        Assert.Equal("0", await QueryAsync(Values));
        Assert.Contains(first.Warnings, text => text.Contains("was not restarted", StringComparison.Ordinal));
        Assert.Equal(server, await QueryAsync(Active));

        Assert.NotNull(Carry($"-After '{DateTimeOffset.UtcNow.AddDays(-3):O}'").Restarted);
        Assert.Equal("2 0", await QueryAsync(Values));
    }
}
