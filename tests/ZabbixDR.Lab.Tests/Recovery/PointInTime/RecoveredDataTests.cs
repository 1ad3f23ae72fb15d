using System.Globalization;
using System.Text.RegularExpressions;

namespace ZabbixDR.Lab.Tests;

/// <summary>What a recovery says about its data before that serves, and what it keeps the data from doing.</summary>
[Collection(LabTestGroup.Name)]
[Trait("Category", "Extended")]
public sealed partial class RecoveredDataTests(LabFixture fixture, ITestOutputHelper output)
    : PointInTimeGround(fixture)
{
    private const string Resume =
        "Get-DrRun | Where-Object Status -in Failed, Unfinished | Resume-DrRun -Confirm:$false";
    private const string Ids =
        "SELECT (SELECT max(nextid) FROM ids WHERE table_name = 'hosts'), (SELECT max(eventid) FROM events), "
        + "(SELECT max(alertid) FROM alerts), (SELECT last_value FROM examined_seq)";

    private static readonly string[] s_zabbix = ["zbx-siteA", "zbx-siteB"];

    [Fact]
    public async Task The_prompt_names_what_changes_and_what_will_act_and_can_hold_that_back()
    {
        await ZabbixAsync(
            """
            INSERT INTO hosts (hostid, host, status) VALUES (900001, 'examined-host', 1), (900002, 'examined-base', 3);
            INSERT INTO token (tokenid, name, userid, token) VALUES (900001, 'examined-token', 1, 'x');
            INSERT INTO escalations (escalationid, actionid, nextcheck) VALUES (900001, 3, 2000000000);
            INSERT INTO task (taskid, type, status) VALUES (900001, 2, 1);
            INSERT INTO history_text (itemid, clock, value) VALUES (1, extract(epoch FROM now()) + 50, 'newest');
            CREATE TABLE examined (clock int) PARTITION BY RANGE (clock);
            CREATE TABLE examined_1 PARTITION OF examined FOR VALUES FROM (0) TO (10);
            CREATE TABLE examined_2 PARTITION OF examined FOR VALUES FROM (10) TO (20)
            """);
        var newest = await ZabbixAsync(
            "SELECT to_char(to_timestamp(max(clock)) AT TIME ZONE 'UTC', 'YYYY-MM-DD HH24:MI:SS') FROM history_text");
        if (Lab.Plan.Generation.IsReference)
        {
            // The Apache edition has no add_retention_policy().
            await Lab.QueryAsync(
                Leader,
                "zabbix",
                """
                INSERT INTO _timescaledb_config.bgw_job (id, application_name, schedule_interval, max_runtime,
                    max_retries, retry_period, proc_schema, proc_name, hypertable_id, config, initial_start)
                SELECT 9001, 'Retention', '1 day', '5 min', -1, '5 min', '_timescaledb_functions', 'policy_retention',
                    id, '{"drop_after": 86400}', now()
                FROM _timescaledb_catalog.hypertable WHERE table_name = 'history'
                """);
        }

        var target = await ClockAsync();
        await ZabbixAsync(
            """
            DELETE FROM hosts WHERE hostid IN (900001, 900002); DELETE FROM token WHERE tokenid = 900001;
            INSERT INTO hosts (hostid, host, status) VALUES (900003, 'examined-late', 1);
            DROP TABLE examined_1, examined_2
            """);
        try
        {
            var said = await AnswerAsync($"Restore-PgPointInTime '{target:O}' -Verbose", "Y", "H", "R", "Y");

            output.WriteLine(said);
            string[] expected =
            [
                $"newest value {newest}Z", "hosts that come back (1): examined-host",
                "hosts that are lost (1): examined-late",
                "templates that come back (1): examined-base", "tokens that stay disabled: examined-token",
                "examined (2 partitions)", "until you add one: examined",
                "will be held back: 1 escalation", "housekeeper is suspended for history",
                "back: tables 2, hosts 1, templates 1",
            ];
            Assert.All(expected, text => Assert.Contains(text, said, StringComparison.Ordinal));
            await GoOnAsync(isEmptied: false);
            Assert.Equal(
                "0|0|0",
                await ZabbixAsync(
                    "SELECT (SELECT count(*) FROM escalations WHERE escalationid = 900001), "
                        + "(SELECT count(*) FROM task WHERE type = 2 AND status < 3), "
                        + ZabbixRows.Setting("hk_history_mode")));
            if (Lab.Plan.Generation.IsReference)
            {
                Assert.Contains("suspended: TimescaleDB keeps 86400 s of history", said, StringComparison.Ordinal);
                Assert.Equal(
                    "f", await ZabbixAsync("SELECT scheduled FROM _timescaledb_config.bgw_job WHERE id = 9001"));
            }
        }
        finally
        {
            await Lab.ResetAsync();
        }
    }

    [Fact]
    public async Task Ids_from_during_an_interruption_are_skipped_and_data_that_is_gone_again_is_an_error()
    {
        await ZabbixAsync("CREATE SEQUENCE IF NOT EXISTS examined_seq");
        var target = await LoseAsync();
        await KilledOperator.RunUntilAsync(
            Lab, StateFolder, $"Restore-PgPointInTime '{target:O}' -Confirm:$false", $"stop-server-{Leader}");
        var given = await GiveOutIdsAsync();
        await KilledOperator.RunUntilAsync(Lab, StateFolder, Resume, "full-backup");
        await IsBackAsync();
        await Lab.QueryAsync(Leader, "zabbix", $"DROP TABLE {Table}");

        var run = Fixture.Session.Run(Resume);

        Assert.StartsWith("RecoveredDataMissing,", run.SingleError.FullyQualifiedErrorId, StringComparison.Ordinal);
        var result = Assert.Single(run.As<PgPointInTimeRestore>());
        Assert.Equal([$"public.{Table}"], result.Findings.Single(finding => finding.Id == "missing").Names);
        await RequireLaterIdsAsync(given);
        await LeftNothingAsync();
    }

    [Fact]
    public async Task No_prompt_promises_the_history_of_tables_that_were_dropped()
    {
        const string Lost = "since the target are lost: the old data has none of Zabbix's tables";
        var recover = $"Restore-PgPointInTime '{await ClockAsync():O}'";
        await Lab.QueryAsync(Leader, "zabbix", "DROP OWNED BY zabbix CASCADE");
        try
        {
            var refused = Fixture.Session.Run($"{recover} -KeepHistory -Confirm:$false").SingleError;
            var said = Regex.Replace(await AnswerAsync(recover, "Y", "Y"), @"\s+", " ");

            output.WriteLine(said);
            Assert.StartsWith("HistoryTablesMissing,", refused.FullyQualifiedErrorId, StringComparison.Ordinal);
            Assert.DoesNotMatch("except history|Keeps: history|with its history|Carry the history", said);
            Assert.Equal(2, Regex.Count(said, "Keeps: a copy of the old data"));
            Assert.Contains($"the history and trends {Lost}", said, StringComparison.Ordinal);
            Assert.Contains($"The history and trends {Lost}", said, StringComparison.Ordinal);
            await GoOnAsync(isEmptied: false);
            await LeftNothingAsync();
        }
        finally
        {
            await Lab.ResetAsync();
        }
    }

    [Fact]
    public async Task In_place_the_ids_and_names_of_the_old_database_are_read_first()
    {
        await ZabbixAsync("CREATE SEQUENCE IF NOT EXISTS examined_seq");
        var target = await LoseAsync();
        var given = await GiveOutIdsAsync();

        var run = Fixture.Session.Run($"Restore-PgPointInTime '{target:O}' -InPlace -Confirm:$false").Require();

        var back = Assert.Single(run.As<PgPointInTimeRestore>()).Findings.Single(one => one.Id == "tables.back");
        Assert.Equal([$"public.{Table}"], back.Names);
        Assert.DoesNotContain(back.Text, run.Warnings);
        await RequireLaterIdsAsync(given);
    }

    [Theory]
    [InlineData("")]
    [InlineData("-StopFirst")]
    public async Task A_script_does_not_put_the_schema_of_another_version_into_service(string option)
    {
        await ZabbixAsync("UPDATE dbversion SET mandatory = mandatory - 1000000");
        var target = await ClockAsync();
        await ZabbixAsync("UPDATE dbversion SET mandatory = mandatory + 1000000");
        var version = await ZabbixAsync("SELECT mandatory FROM dbversion");

        var error = Fixture.Session.Run($"Restore-PgPointInTime '{target:O}' {option} -Confirm:$false").SingleError;

        Assert.StartsWith("ZabbixSchemaDiffers,", error.FullyQualifiedErrorId, StringComparison.Ordinal);
        Assert.Contains("zbx-siteA has ", error.Exception.Message, StringComparison.Ordinal);
        await GoOnAsync(isEmptied: false);
        Assert.Equal(version, await ZabbixAsync("SELECT mandatory FROM dbversion"));
        await LeftNothingAsync();
    }

    // The lab has one version of Zabbix. Its upgrade is a change of the schema, on which the installed servers do not
    // start, and no package is replaced. The page's first step needs a real package: see UpgradeRehearsalChain.
    [Fact]
    public async Task The_page_about_an_upgrade_leads_back_to_the_old_schema()
    {
        var page = await File.ReadAllTextAsync(Repository.In("docs/guide/zabbix-upgrade.md"));
        var halves = page[page.IndexOf("### 2. ", StringComparison.Ordinal)..].Split("\n## Roll back\n");
        var version = await ZabbixAsync("SELECT mandatory FROM dbversion");

        var backRest = new LabPgBackRest(Lab);
        await using var first = await backRest.AmendAsync("pg-siteA", "");
        await using var second = await backRest.AmendAsync("pg-siteB", "");
        using var session = ModuleSession.Open(Fixture.TopologyWith("    full: 2\n", "    full: 2\n    keep: true\n"));
        session.Run("Install-PgBackRestConfiguration -Merge -Confirm:$false").Require();

        var before = await TypeAsync(session, halves[0]);
        var begun = DateTimeOffset.UtcNow;
        await ZabbixAsync("UPDATE dbversion SET mandatory = mandatory + 1000000; ALTER TABLE hosts ADD upgraded int");
        var patch = await ZabbixAsync("SELECT xmin FROM dbversion");

        // The page has two ways back, and only one can be taken. The one without a kept backup is only planned.
        var search = Block().Matches(halves[1]).Single(one => one.Value.Contains("$patches", StringComparison.Ordinal));
        var planned = search.Groups["commands"].Value.TrimEnd().Replace("6h", $"'{begun:O}'", StringComparison.Ordinal);
        var found = Fixture.Session.Run($"{planned} -WhatIf").Require().As<PgWalTransaction>();
        var after = await TypeAsync(session, halves[1].Replace(search.Value, "", StringComparison.Ordinal));

        Assert.Equal(patch, $"{Assert.Single(found).Xid}");
        Assert.True(Assert.Single(before.OfType<PgRestoreDrill>()).Passed);
        var result = Assert.Single(after.OfType<PgPointInTimeRestore>());
        Assert.Equal("after reaching consistency", result.Stop);
        Assert.DoesNotContain(session.Run("Get-PgBackRestBackup").Require().As<PgBackRestBackup>(), set => set.IsKept);
        await GoOnAsync(isEmptied: false);
        Assert.Equal(
            $"{version}|f",
            await ZabbixAsync("SELECT mandatory, to_jsonb(hosts) ? 'upgraded' FROM dbversion, hosts LIMIT 1"));
        await LeftNothingAsync();
    }

    private async Task<List<object>> TypeAsync(ModuleSession session, string text)
    {
        var results = new List<object>();
        foreach (var block in Block().Matches(text).Select(match => match.Groups))
        {
            var commands = block["commands"].Value;
            if (block["shell"].Value == "powershell")
            {
                var run = session.Run($"$ConfirmPreference = 'None'; {commands}").Require();
                results.AddRange(run.Output.Select(item => item.BaseObject));
                continue;
            }

            foreach (var host in s_zabbix)
            {
                // The page stops what runs, and starts what the recovery has left stopped.
                var isActive = (await Lab.ExecAsync(host, "systemctl", "is-active", "zabbix-server")).Succeeded;
                Assert.Equal(commands.Contains("stop", StringComparison.Ordinal), isActive);
                await Lab.ExecCheckedAsync(host, "sh", "-c", commands);
            }
        }

        return results;
    }

    // More than the margin of each kind. The counter of hosts has no row: Zabbix takes the highest id then.
    private async Task<long[]> GiveOutIdsAsync()
    {
        await ZabbixAsync(
            """
            INSERT INTO hosts (hostid, host, status) SELECT 50000 + greatest(max(hostid),
                (SELECT nextid FROM ids WHERE table_name = 'hosts')), 'examined-late', 1 FROM hosts;
            DELETE FROM ids WHERE table_name = 'hosts';
            INSERT INTO events (eventid) SELECT coalesce(max(eventid), 0) + 50000 FROM events;
            INSERT INTO alerts (alertid, actionid, eventid, status)
                SELECT coalesce(max(alertid), 0) + 50000, 3, (SELECT max(eventid) FROM events), 1 FROM alerts;
            SELECT setval('examined_seq', nextval('examined_seq') + 50000)
            """);
        return Numbers(await ZabbixAsync(Ids.Replace(
            "max(nextid) FROM ids WHERE table_name = 'hosts'", "max(hostid) FROM hosts", StringComparison.Ordinal)));
    }

    private async Task RequireLaterIdsAsync(long[] given)
    {
        await GoOnAsync(isEmptied: false);
        var next = Numbers(await ZabbixAsync(Ids));
        Assert.All(next.Zip(given), pair => Assert.True(pair.First > pair.Second, $"{pair}"));
        await ZabbixAsync("DROP SEQUENCE examined_seq");
    }

    private static long[] Numbers(string row) =>
        Array.ConvertAll(row.Split('|'), number => long.Parse(number, CultureInfo.InvariantCulture));

    private Task<string> ZabbixAsync(string sql) => Lab.QueryAsync(
        Leader, "zabbix", $"SET ROLE zabbix; SET search_path = {Lab.Plan.Generation.ZabbixSchema}; {sql}");

    [GeneratedRegex(@"^```(?<shell>\w+)\n(?<commands>.*?)^```", RegexOptions.Multiline | RegexOptions.Singleline)]
    private static partial Regex Block();
}
