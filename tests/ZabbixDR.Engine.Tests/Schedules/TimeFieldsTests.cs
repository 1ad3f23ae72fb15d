using ZabbixDR.Engine.Schedules;

namespace ZabbixDR.Engine.Tests.Schedules;

public sealed class TimeFieldsTests
{
    [Theory]
    [InlineData("0 1 * * 1-6", "Mon..Sat 01:00", 6)]
    [InlineData("0 1 * * 6-7", "Sat..Sun 01:00", 2)]
    [InlineData("@daily", "*-*-* 00:00:00", 7)]
    [InlineData("30-59/15 1 * * sun", "Sun 01:30/15", 2)]
    public void A_time_means_the_same_in_both_notations(string cron, string calendar, double perWeek)
    {
        Assert.Equal((perWeek, perWeek), (TimeFields.OfCron(cron).PerWeek, TimeFields.OfCalendar(calendar).PerWeek));
        Assert.True(TimeFields.Overlap(cron, calendar));
    }

    [Theory]
    [InlineData("0 1 * * 1-6", "Sun 01:00")]
    [InlineData("0 1 * * *", "01:01")]
    [InlineData("0 1 * * *", "Sun *-*-1..7 01:00")]
    [InlineData("@reboot", "*:0/1")]
    public void Times_that_differ_or_are_not_understood_do_not_overlap(string cron, string calendar) =>
        Assert.False(TimeFields.Overlap(cron, calendar));
}
