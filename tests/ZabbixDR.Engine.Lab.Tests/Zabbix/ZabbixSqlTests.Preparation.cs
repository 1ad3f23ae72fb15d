using System.Globalization;
using ZabbixDR.Engine.Files;
using ZabbixDR.Engine.Recovery.Steps.Examination;
using ZabbixDR.Engine.Recovery.Steps.Postgres;

namespace ZabbixDR.Engine.Lab.Tests.Zabbix;

public sealed partial class ZabbixSqlTests
{
    private const string Access =
        """
        INSERT INTO users (userid, username, passwd, roleid) VALUES (3, 'bob', 'hash 3', 3), (4, 'carol', 'hash 4', 1);
        INSERT INTO sessions (sessionid, userid) VALUES ('stays', 1), ('signed out', 1);
        INSERT INTO token (tokenid, name, userid, token) VALUES (1, 'stays', 1, 'a'), (2, 'deleted', 1, 'b'),
            (3, 'regenerated', 1, 'c');
        INSERT INTO mfa (mfaid, name) VALUES (1, 'TOTP');
        INSERT INTO mfa_totp_secret (mfa_totp_secretid, mfaid, userid, totp_secret) VALUES (1, 1, 3, 'stolen')
        """;

    private const string Logins =
        """
        SELECT (SELECT string_agg(sessionid, ',' ORDER BY sessionid) FROM sessions),
            (SELECT string_agg(name, ',' ORDER BY tokenid) FROM token WHERE status = 0),
            (SELECT string_agg(username, ',' ORDER BY userid) FROM users WHERE passwd LIKE 'hash%' AND userid NOT IN (
                SELECT userid FROM users_groups JOIN usrgrp USING (usrgrpid) WHERE users_status = 1)),
            (SELECT count(*) FROM mfa_totp_secret)
        """;

    // Action 1 sends a message and then runs a command. Action 2 only sends messages.
    private const string Pending =
        """
        INSERT INTO actions (actionid, name) VALUES (1, 'Restart'), (2, 'Tell');
        INSERT INTO operations (operationid, actionid, operationtype, esc_step_from, esc_step_to)
        VALUES (1, 1, 0, 1, 1), (2, 1, 1, 2, 2), (3, 2, 0, 1, 0);
        INSERT INTO events (eventid) SELECT generate_series(1, 9);
        INSERT INTO problem (eventid) SELECT generate_series(1, 4);
        INSERT INTO escalations (escalationid, actionid, eventid, esc_step)
        VALUES (1, 1, 1, 1), (2, 1, 2, 1), (3, 2, 3, 1), (4, 1, 4, 1);
        INSERT INTO alerts (alertid, actionid, eventid, esc_step, status, parameters)
        VALUES (1, 1, 1, 1, 3, ''), (2, 2, 3, 1, 3, '');
        INSERT INTO task (taskid, type, status) VALUES (1, 2, 1)
        """;

    private const string Actions =
        """
        SELECT (SELECT string_agg(escalationid || ':' || esc_step, ',' ORDER BY escalationid) FROM escalations),
            (SELECT string_agg(alertid::text, ',' ORDER BY alertid) FROM alerts WHERE status = 3),
            (SELECT count(*) FROM task WHERE status = 1)
        """;

    private static readonly CutoverNotes s_goesBack = new(false, false) { GoesBack = true };

    [Theory]
    [InlineData("7.0")]
    [InlineData("8.0")]
    public async Task What_was_revoked_after_the_target_stays_unusable(string version)
    {
        var (copy, inUse) = await DivergeAsync(
            version,
            Access,
            """
            DELETE FROM users WHERE userid = 4; UPDATE users SET passwd = 'other' WHERE userid = 3;
            UPDATE sessions SET status = 1 WHERE sessionid = 'signed out'; DELETE FROM mfa_totp_secret;
            DELETE FROM token WHERE tokenid = 2; UPDATE token SET token = 'd' WHERE tokenid = 3;
            INSERT INTO sessions (sessionid, userid) VALUES ('later', 1)
            """);

        var held = await PrepareAsync(copy, inUse, s_goesBack);

        Assert.Equal("of anna,stays|stays|Admin,anna|0", await postgres.QueryAsync(copy.Settings.Database, Logins));
        Assert.Equal(
            [
                "users.disabled carol", "passwords.locked bob", "tokens.disabled deleted regenerated",
                "factors.removed bob",
            ],
            held.Findings.Select(finding => string.Join(' ', finding.Names.Prepend(finding.Id))));
    }

    // A transaction that is rolled back leaves the same marks as one before whose commit a recovery stops.
    [Theory]
    [InlineData("TRUNCATE users CASCADE", "")]
    [InlineData("DELETE FROM users WHERE userid > 1; DELETE FROM token", "signed out,stays")]
    public async Task What_the_mistake_itself_has_deleted_works_again(string mistake, string sessions)
    {
        var (copy, inUse) = await DivergeAsync("7.0", Access, mistake);
        var said = await postgres.QueryAsync(
            copy.Settings.Database, $"BEGIN; {mistake}; SELECT txid_current(); ROLLBACK");
        var chosen = s_goesBack with { Mistake = uint.Parse(said, CultureInfo.InvariantCulture) };

        var held = await PrepareAsync(copy, inUse, chosen);

        Assert.Equal(
            $"{sessions}|stays,deleted,regenerated|Admin,anna,bob,carol|1",
            await postgres.QueryAsync(copy.Settings.Database, Logins));
        Assert.Empty(held.Findings);
    }

    // The first problem was resolved, the second has had its command, and the fourth was cancelled with its host.
    [Theory]
    [InlineData(true, "2:2,3:5,4:1|2|0")]
    [InlineData(false, "3:1|1,2|0")]
    public async Task No_action_is_repeated_and_open_problems_keep_escalating(bool isReadable, string expected)
    {
        var (copy, inUse) = await DivergeAsync(
            "7.0",
            Pending,
            """
            UPDATE problem SET r_eventid = 9 WHERE eventid = 1; UPDATE alerts SET status = 1 WHERE alertid = 1;
            INSERT INTO alerts (alertid, actionid, eventid, esc_step, status, parameters) VALUES (3, 1, 2, 2, 1, '');
            DELETE FROM escalations WHERE escalationid <> 3; UPDATE escalations SET esc_step = 5; DELETE FROM task
            """);

        await PrepareAsync(copy, isReadable ? inUse : null, s_goesBack);

        Assert.Equal(expected, await postgres.QueryAsync(copy.Settings.Database, Actions));
    }

    [Theory]
    [InlineData("7.0", "1d", "DELETE FROM history_uint", "history")]
    [InlineData("8.0", "1d", "DELETE FROM history_uint", "history")]
    [InlineData("7.0", "{$KEEP}", "DELETE FROM history_uint", "history")]
    [InlineData("7.0", "90d", "DELETE FROM history_uint", "")]
    [InlineData("7.0", "239h", "DELETE FROM history_uint", "")]
    [InlineData("7.0", "1d", "SELECT", "")]
    public async Task The_housekeeper_is_suspended_only_for_overdue_values_that_come_back(
        string version, string period, string later, string suspended)
    {
        var byItem = version == "8.0"
            ? "DELETE FROM history_json; UPDATE settings SET value_int = 0 WHERE name = 'hk_history_global'"
            : "UPDATE config SET hk_history_global = 0";
        var (copy, inUse) = await DivergeAsync(
            version,
            $$"""
            {{byItem}}; UPDATE items SET history = '{{period}}';
            INSERT INTO hostmacro (hostmacroid, hostid, macro, value) VALUES (2, 10, '{$KEEP}', '2d');
            UPDATE history_uint SET clock = extract(epoch FROM now()) - 10 * 86400
            """,
            later);

        var held = await PrepareAsync(copy, inUse, s_goesBack);
        await new SuspendedRetention(held.Housekeeper, []).RecordAsync(copy, default);

        var reported = await SuspendedRetention.ReadCurrentAsync(copy with { IsCopy = false }, default);
        Assert.Equal(suspended, string.Concat(reported!.Housekeeper));
        Assert.Equal(suspended.Length > 0 ? 1 : 0, held.Findings.Count);
    }

    [Fact]
    public async Task Chunks_that_are_past_a_global_period_or_a_policy_suspend_both()
    {
        var copy = new QueriedServer(postgres.Node, await postgres.CreateAsync("7.0"), IsCopy: true);
        await postgres.QueryAsync(
            copy.Settings.Database,
            """
            CREATE EXTENSION timescaledb;
            SELECT create_hypertable('history_uint', 'clock', chunk_time_interval => 86400, migrate_data => true);
            INSERT INTO _timescaledb_config.bgw_job (id, application_name, schedule_interval, max_runtime,
                max_retries, retry_period, proc_schema, proc_name, hypertable_id, config)
            SELECT 9001, 'Retention', '1 day', '5 min', -1, '5 min', '_timescaledb_functions', 'policy_retention',
                id, '{"drop_after": 86400}'
            FROM _timescaledb_catalog.hypertable
            """,
            "postgres");

        var held = await PrepareAsync(copy, null, s_goesBack);

        Assert.Equal(["history"], held.Housekeeper);
        Assert.Equal("TimescaleDB keeps 86400 s of history_uint", Assert.Single(held.Jobs).Name);
    }

    private static async Task<Holdbacks> PrepareAsync(QueriedServer copy, QueriedServer? inUse, CutoverNotes chosen)
    {
        var later = inUse is null ? null : await DataSurvey.ReadAsync(inUse, default);
        var (jobs, unread) = await RetentionJob.FindAsync(copy, default);
        var data = new ExaminedData(await DataSurvey.ReadAsync(copy, default), later, copy.Settings.Database);
        data = await (data with { Jobs = jobs }).WithOverdueAsync(copy, inUse, chosen, default);
        var held = data.Decide(chosen);
        var changed = await new ChangedServer(copy).OnZabbixAsync<Dictionary<string, long>>(
            EmbeddedText.Read("prepare-zabbix.sql"), held, default);
        string[] failures = [.. unread, .. data.Unread, .. data.Then.Unread, .. changed.ListFailures()];
        Assert.Equal("", string.Join('\n', failures));
        return held;
    }

    private async Task<(QueriedServer Copy, QueriedServer InUse)> DivergeAsync(
        string version, string before, string after)
    {
        var copy = await postgres.CreateAsync(version);
        await postgres.QueryAsync(copy.Database, before);
        var inUse = await postgres.CreateAsync(copy.Database);
        await postgres.QueryAsync(inUse.Database, after);
        return (new(postgres.Node, copy, IsCopy: true), new(postgres.Node, inUse));
    }
}
