using System.Text.Json;
using ZabbixDR.Engine.Checks.Readiness.Recovery;
using ZabbixDR.Engine.Recovery.Copy.Drill;

namespace ZabbixDR.Engine.Tests.Recovery.Copy.Drill;

public sealed class KeptDrillsTests
{
    private static readonly DateTimeOffset s_now = new(2026, 3, 14, 12, 0, 0, TimeSpan.Zero);
    private static readonly List<PgBackRestBackup> s_sets = [Kept("year", 400), Kept("month", 40), Kept("week", 4)];

    [Fact]
    public void Neither_a_new_set_nor_a_failed_one_takes_the_turn_of_another()
    {
        var records = On(Drill("year", 7, "drill.restore"), Drill("month", 14));

        var order = KeptDrills.InTurn([DrillSamples.Set("recent", s_now.AddDays(-99)), .. s_sets], records);

        Assert.Equal(["month", "year", "week"], order.Select(set => set.Label));
    }

    [Theory]
    [InlineData("drill.restore", CheckStatus.Fail)]
    [InlineData("drill.amcheck", CheckStatus.Warn)]
    public void A_failure_is_reported_until_the_same_set_passes(string failed, CheckStatus status)
    {
        TestedRestore[] drills =
            [Drill("year", 3, failed), Drill("month", 2), Drill("year", 1) with { Repository = 2 }];

        var check = Assert.Single(KeptSetsRestored.Evaluate(s_sets, On(drills), s_now));
        var after = Assert.Single(KeptSetsRestored.Evaluate(s_sets, On([.. drills, Drill("year", 0)]), s_now));

        Assert.Equal((status, CheckStatus.Pass), (check.Status, after.Status));
        Assert.Contains("year in repository 1", check.Finding, StringComparison.Ordinal);
    }

    [Fact]
    public void A_set_that_was_passed_over_is_an_error_that_the_scheduled_job_does_not_tolerate()
    {
        var error = new NextKeptDrill(null, ["year in repository 1 (it lacks PostgreSQL 13)"]).Unverified(null);

        Assert.Equal("KeptSetNotDrilled", error?.Id);
        Assert.Contains("it lacks PostgreSQL 13", error!.Message, StringComparison.Ordinal);
        Assert.Null(new NextKeptDrill(null, []).Unverified(null));
    }

    [Fact]
    public void The_check_does_not_pass_before_a_kept_set_was_drilled() =>
        Assert.Equal(CheckStatus.Skipped, Assert.Single(KeptSetsRestored.Evaluate(s_sets, On(), s_now)).Status);

    [Fact]
    public void A_node_keeps_the_last_pass_and_the_last_failure_of_each_set_that_exists()
    {
        var (failed, other) = (Drill("year", 5, "drill.restore"), Drill("gone", 3) with { Repository = 2 });
        var before = new KeptDrills(1, [Drill("year", 9), failed, Drill("gone", 3), other]);

        Assert.Equal([Drill("year", 0), failed, other], before.With(Drill("year", 0), s_sets).Drills);
    }

    // /var/lib/zabbixdr/kept-drill-zabbix.json on the lab, after Invoke-PgRestoreDrill -NextKeptSet.
    [Fact]
    public void Version_1_of_the_record_is_read_with_every_value()
    {
        var text = File.ReadAllText(
            Path.Combine(AppContext.BaseDirectory, "Recovery", "Copy", "Drill", "Recorded", "kept-version-1.json"));

        Assert.Equal(text, JsonSerializer.Serialize(JsonSerializer.Deserialize<KeptDrills>(text)));
    }

    private static PgBackRestBackup Kept(string label, int days) =>
        DrillSamples.Set(label, s_now.AddDays(-days)) with { KeptAs = PgBackRestKeep.Protected };

    private static TestedRestore Drill(string set, int days, string? failed = null) =>
        new(set, "its end", s_now.AddDays(-days), TimeSpan.Zero)
        {
            Repository = 1,
            FailedChecks = failed is null ? null : [failed],
        };

    private static DrillRecords On(params TestedRestore[] drills) => new([.. drills.Select(one => ("a", one))], []);
}
