namespace ZabbixDR.Lab.Tests;

/// <summary>A Zabbix with a frontend, and the questions that tests of its history ask.</summary>
public abstract class HistoryGround(LabFixture fixture) : PointInTimeGround(fixture)
{
    internal FrontendApi Frontend { get; } = new(fixture.Lab);

    protected ScriptRun Run(string script) => Fixture.Session.Run($"$ConfirmPreference = 'None'; {script}");

    /// <summary>Runs Restore-ZabbixHistory on the only kept data.</summary>
    protected ZabbixHistoryRestore Carry(string options = "") =>
        Assert.Single(Run($"Get-PgKeptData | Restore-ZabbixHistory {options}").Require().As<ZabbixHistoryRestore>());

    protected Task<string> QueryAsync(string sql) =>
        Lab.QueryAsync(Leader, "zabbix", $"SET search_path = {Lab.Plan.Generation.ZabbixSchema}; {sql}");

    protected Task UntilAsync(string condition) => Wait.UntilAsync(
        condition,
        TimeSpan.FromMinutes(2),
        async _ => await QueryAsync($"SELECT {condition}") == "t" ? null : "not yet",
        default);

    /// <summary>Each trend of an item has what its history has. Zabbix rounds each time that it adds to one.</summary>
    protected async Task TrendsAreRightAsync(string item)
    {
        var wrong = await QueryAsync(
            $"""
            SELECT * FROM (SELECT * FROM trends_uint WHERE itemid = {item}) trend FULL JOIN (
                SELECT clock / 3600 * 3600 AS clock, count(*), min(value), avg(value), max(value)
                FROM history_uint WHERE itemid = {item} GROUP BY 1) counted USING (clock)
            WHERE (num, value_min, value_max) IS DISTINCT FROM (count, min, max) OR abs(value_avg - avg) > 3
            """);
        Assert.Equal("", wrong);
    }

    /// <summary>What tells that the kept data has taken no write, begun no timeline and lost no WAL.</summary>
    protected async Task<string> KeptStateAsync(string path) => (await Lab.ExecCheckedAsync(
        Leader,
        "sh", "-ec",
        $"cd {path}; {Lab.HostPaths.PostgresPrograms}/pg_controldata . | grep '^Latest checkpoint'; "
            + "ls pg_wal pg_wal/archive_status; ls | grep -e signal -e postmaster.pid || :")).Output;
}
