using ZabbixDR.Engine.Zabbix;

namespace ZabbixDR.Engine.Tests.Zabbix;

public sealed class ValueTableTests
{
    [Theory]
    [InlineData("null", "(-2147483648, 9223372036854775807)")]
    [InlineData("[]", "")]
    [InlineData(
        """[{"To": 30, "From": 20}, {"To": 5, "From": null}, {"To": 20, "From": 10}]""",
        "(-2147483648, 5) (10, 30)")]
    public void A_value_has_a_place_only_within_the_partitions(string periods, string places)
    {
        var tables = ValueTables.Parse($$"""[{"Name": "history", "Columns": ["clock"], "Periods": {{periods}}}]""");

        Assert.Equal(places, string.Join(' ', Assert.Single(tables).FindPlaces()));
    }
}
