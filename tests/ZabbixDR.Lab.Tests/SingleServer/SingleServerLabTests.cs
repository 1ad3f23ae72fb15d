namespace ZabbixDR.Lab.Tests;

public sealed class SingleServerLabTests(LabFixture fixture) : SingleServerChain(fixture)
{
    [Fact]
    public async Task The_host_has_no_archiving_and_keeps_each_confirmed_row_through_a_power_cut()
    {
        const string Defaults = "SELECT string_agg(DISTINCT setting, ',') FROM pg_settings "
            + "WHERE name IN ('archive_mode', 'data_checksums', 'wal_log_hints')";
        Assert.Equal("off", await Lab.QueryAsync(Host, "zabbix", Defaults));
        Assert.True(await Rows.GrowsAsync(TimeSpan.FromMinutes(1)));

        await Lab.KillAsync(Host);
        await Lab.StartAsync(Host);

        await Lab.WaitHealthyAsync();
        Assert.True(await Rows.GrowsAsync(TimeSpan.FromMinutes(1)));
        Assert.Equal(0, await Rows.CountLostAsync());
    }
}
