namespace ZabbixDR.Lab.Tests;

[Collection(LabTestGroup.Name)]
[Trait(TestRun.GenerationTrait, "reference")]
public sealed class DroppedChunksTests(LabFixture fixture) : IAsyncLifetime
{
    // As Zabbix 7.0.0 to 7.0.4 have set it up: the partitioning function calls another one without its schema.
    private const string EarlySchema = """
        DO $do$ BEGIN
            EXECUTE replace(pg_get_functiondef('cuid_timestamp'::regproc), '.cuid_timestamp(', '.decode_cuid(');
        END $do$;
        CREATE OR REPLACE FUNCTION cuid_timestamp(cuid varchar) RETURNS int IMMUTABLE LANGUAGE plpgsql
        AS 'BEGIN RETURN decode_cuid(cuid); END'
        """;

    private readonly FrontendApi _frontend = new(fixture.Lab);

    private TwoSiteLab Lab => fixture.Lab;

    public async ValueTask InitializeAsync()
    {
        await Lab.WaitHealthyAsync();
        await _frontend.StartAsync();
    }

    public async ValueTask DisposeAsync() => await Lab.ResetAsync();

    [Fact]
    public async Task A_storage_period_that_was_too_short_is_undone_with_the_chunks_that_the_housekeeper_dropped()
    {
        var item = await _frontend.CreateTrapperItemAsync((await _frontend.CreateHostsAsync("old01"))[0], "load");
        var rows = $"SELECT {item}, extract(epoch FROM now()) - n * 600, n, 0 FROM generate_series(1, 1700) n";
        await QueryAsync($"INSERT INTO history_uint {rows}; INSERT INTO history {rows}; {EarlySchema}");
        var count = $"SELECT count(*) FROM (TABLE history UNION ALL TABLE history_uint) one WHERE itemid = {item}";
        fixture.Session.Run("Invoke-PgBackRestBackup Incr -Confirm:$false").Require();
        var since = $"{DateTimeOffset.UtcNow:O}";
        await _frontend.AskAsync("housekeeping.update", """{"hk_history_global":1,"hk_history":"2d"}""");
        await Trapper.ReloadServersAsync(Lab);
        await Wait.UntilAsync("the housekeeper", TimeSpan.FromMinutes(1), _ => RunHousekeeperAsync(), default);
        var left = long.Parse(await QueryAsync(count), null);

        var undone = fixture.Session.Run(
            $"""
            $period = @(Find-PgRecoveryTarget '{since}' -User Admin -All -ArchiveWal)[-1]
            $drops = Find-PgRecoveryTarget '{since}' -Table history*, trends*
            @($period; $drops) | Undo-ZabbixChange -Confirm:$false
            """).Require().As<ZabbixChangeUndo>();

        Assert.Equal(("3400", 3400 - left), (await QueryAsync(count), undone.Sum(one => one.ValuesAdded)));
        Assert.NotEqual("2d", await QueryAsync("SELECT hk_history FROM config"));

        async Task<string?> RunHousekeeperAsync()
        {
            string[] execute = ["zabbix_server", "-R", "housekeeper_execute"];
            await Task.WhenAll(Lab.ExecAsync("zbx-siteA", execute), Lab.ExecAsync("zbx-siteB", execute));
            return await QueryAsync($"SELECT ({count}) < 1000") == "t" ? null : "the chunks are there";
        }
    }

    private async Task<string> QueryAsync(string query) => await Lab.QueryAsync(
        await Lab.LeaderAsync(), "zabbix", $"SET search_path = {Lab.Plan.Generation.ZabbixSchema}; {query}");
}
