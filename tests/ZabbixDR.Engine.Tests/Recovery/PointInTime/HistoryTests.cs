using System.Text.Json;
using ZabbixDR.Engine.Recovery.PointInTime;
using ZabbixDR.Engine.Recovery.Steps.Examination;
using ZabbixDR.Engine.Recovery.Steps.History;

namespace ZabbixDR.Engine.Tests.Recovery.PointInTime;

public sealed class HistoryTests
{
    private static readonly DateTimeOffset s_target = new(2026, 3, 14, 2, 40, 0, TimeSpan.Zero);
    private static readonly PointInTimeRequest s_request =
        new(RecoveryTarget.ToTransaction(48112, exclusive: true), null, null, null, null);

    [Fact]
    public void Options_that_contradict_each_other_are_refused()
    {
        Assert.Equal("KeepHistoryInPlace", Refusal(s_request with { KeepHistory = true, InPlace = true }));
        Assert.Equal("ExcludeItemAlone", Refusal(s_request with { SkipHistory = true, ExcludedItems = ["/a/b"] }));
        Assert.Equal("SwitchesContradict", Refusal(s_request with { KeepHistory = true, SkipHistory = true }));

        static string Refusal(PointInTimeRequest request) =>
            Assert.Throws<DrException>(() =>
            {
                request.RequireFittingHistory();
                request.RequireConsistent();
            }).Id;
    }

    [Fact]
    public void Without_a_name_only_the_single_directory_from_before_a_recovery_is_taken()
    {
        var (first, second, undone) = (Kept("before", "1"), Kept("before", "2"), Kept("undone", "3"));

        Assert.Same(first, RestoreHistory.Only([undone, first]));
        Assert.Equal("KeptHistoryMissing", Assert.Throws<DrException>(() => RestoreHistory.Only([undone])).Id);
        var several = Assert.Throws<DrException>(() => RestoreHistory.Only([first, second, undone]));
        Assert.EndsWith("pg:/data.before-1, pg:/data.before-2", several.Finding, StringComparison.Ordinal);

        static PgKeptData Kept(string kind, string run) =>
            new() { Node = "pg", Path = $"/data.{kind}-{run}", Run = run };
    }

    [Theory]
    [InlineData("/*/net.if.in[*]", "%", "net.if.in[%]")]
    [InlineData("/db_1/vfs.fs.size[/var,50%]", @"db\_1", @"vfs.fs.size[/var,50\%]")]
    [InlineData(@"/win/perf_counter[\2\250]", "win", @"perf\_counter[\\2\\250]")]
    public void The_asterisk_is_the_only_wildcard(string pattern, string host, string key)
    {
        var source = new HistorySource("pg", "/data", "run", s_target) { Excluded = [pattern] };

        using var settings = JsonDocument.Parse(HistoryScript.Settings(source, [], mayRestart: true));

        var like = settings.RootElement.GetProperty("Excluded")[0];
        Assert.Equal((host, key), (like.GetProperty("Host").GetString(), like.GetProperty("Key").GetString()));
    }

    [Theory]
    [InlineData("20260314-164000F")]
    [InlineData("20260301-010000F_20260314-164000I")]
    public void A_set_has_not_begun_before_its_label_in_any_time_zone(string label) =>
        Assert.Equal(s_target, HistorySource.EarliestStartOf(label));
}
