using ZabbixDR.Engine.Checks.Readiness.Zabbix;
using ZabbixDR.Engine.Status;
using ZabbixDR.Engine.Tests.Checks.Readiness;
using ZabbixDR.Engine.Tests.Observation;
using ZabbixDR.Engine.Zabbix;

namespace ZabbixDR.Engine.Tests.Status;

public sealed class ExternalHistoryTests
{
    [Theory]
    [InlineData("HistoryStorageURL=\nHistoryStorageTypes=uint", null, false)]
    [InlineData("HistoryStorageURL=http://user:secret@search:9200", "elasticsearch", true)]
    [InlineData("HistoryStorageURL=http://search\nHistoryStorageTypes=log,text", "elasticsearch (log, text)", false)]
    [InlineData(
        "HistoryProvider=clickhouse;value_types=\"uint,dbl\",password=secret\n"
            + "HistoryProvider=elasticsearch;value_types=log,url=http://search",
        "clickhouse (uint, dbl) and elasticsearch (log)",
        true)]
    public async Task Another_store_is_a_warning_and_old_rows_are_no_outage_if_it_gets_the_numbers(
        string text, string? stores, bool isHealthy)
    {
        var file = await ZabbixServerFile.ReadAsync(
            "/z.conf", _ => Task.FromResult<string?>(text), _ => Task.FromResult<IReadOnlyList<string>?>(null));
        var state = new SampleDeployment().Where(all => all with
        {
            Collection = new(new ZabbixCollection(TimeSpan.FromDays(3))),
            Zabbix =
            [
                .. all.Zabbix.Select(one => one with
                {
                    Settings = new(one.Settings.Value! with { HistoryStores = [.. HistoryStore.In(file!)] }),
                }),
            ],
        });

        var row = new HistoryBackedUp().Rows(state, default)[0];

        Assert.Equal(stores is null ? CheckStatus.Pass : CheckStatus.Warn, row.Status);
        Assert.Equal(stores ?? row.Expected, row.Actual);
        Assert.Equal(isHealthy, ScenarioRules.Of(state).IsHealthy);
    }

    [Fact]
    public void An_unlogged_table_fails_the_same_check_with_its_cure()
    {
        var state = new SampleDeployment().Where(all => all);

        var row = Assert.Single(new HistoryBackedUp().Rows(state, new(new UnloggedTables(["public.history"]))));

        Assert.Equal(CheckStatus.Fail, row.Status);
        Assert.EndsWith("ALTER TABLE public.history SET LOGGED;", row.Remediation, StringComparison.Ordinal);
    }
}
