using ZabbixDR.Engine.Recovery.Targets;

namespace ZabbixDR.Engine.Tests.Recovery.Targets;

public sealed class TargetTimeTests
{
    [Theory]
    [InlineData("2026-03-14 02:45:12+00")]
    [InlineData("2026-03-14T02:45:12Z")]
    [InlineData("2026-03-14 03:45:12+0100")]
    [InlineData("2026-03-13 22:15:12 -04:30")]
    [InlineData("2026-03-14T02:45:12.0000000+00:00")]
    public void A_time_with_an_offset_is_one_moment(string text) =>
        Assert.Equal(new DateTimeOffset(2026, 3, 14, 2, 45, 12, TimeSpan.Zero), TargetTime.Parse(text, null));

    [Theory]
    [InlineData("90m")]
    [InlineData("1h 30min")]
    [InlineData("now-1.5h")]
    [InlineData("1798167120")]
    [InlineData("2026-12-25T02:52Z")]
    public void An_age_counts_back_from_now(string text)
    {
        var time = new DateTimeOffset(2026, 12, 25, 2, 52, 0, TimeSpan.Zero);

        Assert.Equal(time, TargetTime.ParseOrAge(text, null, time.AddMinutes(90)));
    }

    [Theory]
    [InlineData("02:40")]
    [InlineData("now-1M")]
    [InlineData("1x")]
    public void What_may_be_no_age_is_refused(string text) => Assert.Contains(
        "an age: 90m",
        Assert.Throws<DrException>(() => TargetTime.ParseOrAge(text, null, DateTimeOffset.UnixEpoch)).Remedy,
        StringComparison.Ordinal);

    [Theory]
    [InlineData("2026-03-14 02:45:12", null, "TargetTimeWithoutOffset")]
    [InlineData("2026-03-14 02:45:12", "Nowhere/None", "TimeZoneUnknown")]
    [InlineData("2026-03-29 02:30:00", "Europe/Berlin", "TargetTimeAmbiguous")]
    [InlineData("2026-10-25 02:30:00", "Europe/Berlin", "TargetTimeAmbiguous")]
    [InlineData("03/14/2026 02:45", null, "TargetTimeWithoutOffset")]
    [InlineData("3", null, "TargetTimeUnreadable")]
    [InlineData("2026-02-30 02:45:12Z", null, "TargetTimeUnreadable")]
    [InlineData("2026-03-14 02:45:12+15", null, "TargetTimeUnreadable")]
    public void What_is_not_one_moment_is_refused(string text, string? zone, string error) =>
        Assert.Equal(error, Assert.Throws<DrException>(() => TargetTime.Parse(text, zone)).Id);

    [Theory]
    [InlineData("2026-12-25 02:52:00.123 UTC", null, 123)]
    [InlineData("2026-12-25 02:52 UTC", null, 0)]
    [InlineData("2026-12-25 03:52:00.123 CET", null, 123)]
    [InlineData("2026-12-25 08:22:00 IST", "Asia/Kolkata", 0)]
    [InlineData("2026-12-24 23:52:00 -03", null, 0)]
    [InlineData("2026-12-25 03:52 europe/berlin", null, 0)]
    [InlineData("2026-12-25 03:52", "europe/warsaw", 0)]
    [InlineData("2026-12-25 03:52", "+01:00", 0)]
    [InlineData("20261225:025200.123", "utc", 123)]
    [InlineData("  4711:20261225:025200.123", "UTC", 123)]
    [InlineData("2026-12-25 02:52:00,123", "UTC", 123)]
    [InlineData("2026-12-25T02:52:00.123000000Z", null, 123)]
    [InlineData("2026-12-25 02:52:00 AM", "UTC", 0)]
    [InlineData("2026-12-24 09:52:00 PM EST", null, 0)]
    [InlineData("2026-12-25 12:52 AM -02", null, 0)]
    [InlineData("2026-12-25 2:52", "UTC", 0)]
    [InlineData("Fri 2026-12-25 02:52:00 UTC", null, 0)]
    [InlineData("Fri 2026-12-25 03:52:00 CET; 3h 5min ago", null, 0)]
    [InlineData("2026-12-25 10:52:00.123 +0800 CST", null, 123)]
    [InlineData("20261225T025200Z", null, 0)]
    [InlineData("1798167120", null, 0)]
    [InlineData("@1798167120.123", null, 123)]
    [InlineData("1798167120123", "Europe/Berlin", 123)]
    [InlineData("12/25/2026 02:52:00 +00:00", null, 0)]
    [InlineData("12/25/2026 2:52:00\u202FAM +00:00", null, 0)]
    [InlineData("25.12.2026 03:52:00.123 CET", null, 123)]
    [InlineData("Fri Dec 25 02:52:00.123 2026 UTC", null, 123)]
    [InlineData("Fri Dec 25 02:52:00 AM UTC 2026", null, 0)]
    [InlineData("Fri, 25 Dec 2026 02:52:00 GMT", null, 0)]
    [InlineData("Friday, December 25, 2026 2:52:00 AM", "UTC", 0)]
    public void A_time_is_read_as_programs_print_it(string text, string? zone, int milliseconds) => Assert.Equal(
        new DateTimeOffset(2026, 12, 25, 2, 52, 0, milliseconds, TimeSpan.Zero), TargetTime.Parse(text, zone));

    [Theory]
    [InlineData("2026-10-25 02:30 CEST", null, 0)]
    [InlineData("2026-10-25 02:30", "CEST", 0)]
    [InlineData("2026-10-25 02:30 CET", "Europe/Berlin", 1)]
    public void An_abbreviation_tells_apart_the_hour_that_exists_twice(string text, string? zone, int hour) =>
        Assert.Equal(new DateTimeOffset(2026, 10, 25, hour, 30, 0, TimeSpan.Zero), TargetTime.Parse(text, zone));

    [Theory]
    [InlineData("03/04/2026 02:45 +00:00", "it can be March 4 or April 3")]
    [InlineData("2026-12-25 02:52 CST", "America/Chicago or Asia/Shanghai")]
    [InlineData("2026-07-01 12:00 CET", "does not use CET on that date")]
    [InlineData("2026-12-25 02:52 UTC+1", "west for PostgreSQL")]
    [InlineData("Thu 2026-12-25 02:52:00 UTC", "that date is a Friday")]
    [InlineData("Dec 25 02:52:00", "it has no year")]
    [InlineData("2026-12-25", "it has no time of day")]
    [InlineData("02:52:00", "it has no date")]
    [InlineData("2026-12-25 13:52 PM", "no such time of day")]
    [InlineData("2026122502", "or a Unix time")]
    [InlineData("20261225-025200F", "the label of a backup set")]
    [InlineData("20261225-025200F_20261226-025200D", "the label of a backup set")]
    [InlineData("1h", "(Get-Date).AddHours(-1)")]
    [InlineData("10 minutes ago", "it is a duration")]
    [InlineData("0001-01-01 00:00+01", "not within the years 1 to 9999")]
    [InlineData("9999-12-31 23:59-01", "not within the years 1 to 9999")]
    public void What_is_ambiguous_or_incomplete_is_refused_with_the_cause(string text, string why)
    {
        var error = Assert.Throws<DrException>(() => TargetTime.Parse(text, "UTC"));

        Assert.Equal("TargetTimeUnreadable", error.Id);
        Assert.Contains(why, error.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void The_form_that_the_error_advises_for_a_script_is_read_on_every_day()
    {
        var first = new DateTimeOffset(2027, 1, 1, 2, 45, 12, 345, 678, TimeSpan.FromHours(1));

        var error = Assert.Throws<DrException>(() => TargetTime.Parse("01/05/2027 02:45:12 +00:00", null));

        Assert.Contains(".ToString('o')", error.Remedy, StringComparison.Ordinal);
        Assert.All(
            Enumerable.Range(0, 365).Select(days => first.AddDays(days)),
            time => Assert.Equal(time, TargetTime.Parse($"{time:o}", null)));
    }

    [Fact]
    public void A_time_without_an_offset_is_read_in_its_zone() =>
        Assert.Equal(
            new DateTimeOffset(2026, 7, 1, 10, 0, 0, TimeSpan.Zero),
            TargetTime.Parse("2026-07-01 12:00", "Europe/Berlin"));
}
