using ZabbixDR.Engine.Recovery.ZabbixUndo.Values;
using ZabbixDR.Engine.Zabbix;

namespace ZabbixDR.Engine.Tests.Recovery.ZabbixUndo;

public sealed class RestoreValuesTests
{
    [Fact]
    public async Task A_count_that_fails_is_reported_as_unknown_with_its_tables_and_its_cause()
    {
        var tables = ValueTables.Parse("""[{"Name": "history", "Columns": ["clock"]}]""");
        var failure = DrException.Of(DrErrorKind.Remote, "a", "Counting", "lock timeout", "Try again.");

        var warnings = await RestoreValues.CountAsync(
            (_, _) => throw failure, new ZabbixSchema(1, "public", true, "zabbix"), [], tables, default);

        Assert.Matches("Could not count the rows of history, .*lock timeout", Assert.Single(warnings));
    }
}
