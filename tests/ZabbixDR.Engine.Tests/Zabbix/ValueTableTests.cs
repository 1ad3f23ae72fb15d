using ZabbixDR.Engine.Zabbix;

namespace ZabbixDR.Engine.Tests.Zabbix;

public sealed class ValueTableTests
{
    [Theory]
    [InlineData("null", "(clock >= -2147483648 AND clock < 9223372036854775807)")]
    [InlineData("[]", "(FALSE)")]
    [InlineData(
        """[{"To": 30, "From": 20}, {"To": 5, "From": null}, {"To": 20, "From": 10}]""",
        "(clock >= -2147483648 AND clock < 5 OR clock >= 10 AND clock < 30)")]
    public void A_value_has_a_place_only_within_the_partitions(string periods, string condition)
    {
        var tables = ValueTables.Parse($$"""[{"Name": "history", "Columns": ["clock"], "Periods": {{periods}}}]""");

        Assert.Equal(condition, Assert.Single(tables).HasPlace);
    }
}
