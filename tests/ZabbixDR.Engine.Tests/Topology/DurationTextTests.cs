using FsCheck.Xunit;
using ZabbixDR.Engine.Topology;

namespace ZabbixDR.Engine.Tests.Topology;

public sealed class DurationTextTests
{
    [Theory]
    [InlineData("0", 0)]
    [InlineData("65", 65)]
    [InlineData("65s", 65)]
    [InlineData("3m", 180)]
    [InlineData("4h", 14400)]
    [InlineData("1d", 86400)]
    [InlineData("1d6h", 108000)]
    [InlineData("30 h", 108000)]
    [InlineData("1.5h", 5400)]
    [InlineData("1,5 h", 5400)]
    [InlineData("90min", 5400)]
    [InlineData("2 Hours 500ms", 7200.5)]
    [InlineData("2w", 1209600)]
    [InlineData("23:00:00", 82800)]
    [InlineData("24:00:00", 86400)]
    [InlineData("100:30:00", 361800)]
    [InlineData("1.06:00:00", 108000)]
    [InlineData("1:6:00:00.5", 108000.5)]
    [InlineData("1:30", 5400)]
    public void A_number_and_its_unit_are_read(string text, double seconds) =>
        Assert.Equal(TimeSpan.FromSeconds(seconds), DurationText.Parse(text));

    [Theory]
    [InlineData("", "not a number with a unit")]
    [InlineData("s", "not a number with a unit")]
    [InlineData("1h30", "not a number with a unit")]
    [InlineData("99999999999999999999s", "not a number with a unit")]
    [InlineData("5ss", "'ss' is unknown")]
    [InlineData("-5s", "negative")]
    [InlineData("4000d", "ten years")]
    [InlineData("1M", "minutes or months")]
    [InlineData("2 months", "no fixed length")]
    [InlineData("5m 1h", "smaller")]
    [InlineData("1,500 s", "thousands or decimals")]
    [InlineData("30:00", "hours and minutes, or minutes and seconds")]
    [InlineData("1.30:00:00", "hh:mm:ss")]
    [InlineData("1:60:00", "hh:mm:ss")]
    public void What_is_no_duration_or_more_than_one_is_refused_with_the_cause(string text, string why)
    {
        Assert.Null(DurationText.Parse(text));
        Assert.Contains(why, DurationText.Read(text).Why, StringComparison.Ordinal);
    }

    [Property]
    public bool What_the_module_prints_is_read(ushort minutes) =>
        Ages.Text(TimeSpan.FromMinutes(minutes)) is var text && Ages.Text(DurationText.Parse(text)!.Value) == text;

    [Property]
    public bool What_is_written_is_read_back(ushort quarters) =>
        TimeSpan.FromSeconds(quarters / 4.0) is var duration
        && DurationText.Parse(DurationText.Of(duration)) == duration;
}
