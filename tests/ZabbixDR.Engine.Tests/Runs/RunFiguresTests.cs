using ZabbixDR.Engine.Recovery.PointInTime;
using ZabbixDR.Engine.Runs.Journals;
using ZabbixDR.Engine.Runs.Plans;

namespace ZabbixDR.Engine.Tests.Runs;

/// <summary>The figures of runs that a release has recorded on the lab.</summary>
public sealed class RunFiguresTests
{
    private static readonly TimeSpan s_second = TimeSpan.FromSeconds(1);

    [Fact]
    public void The_loss_reaches_to_the_last_commit_of_the_old_primary_and_the_outage_to_the_promotion()
    {
        var run = Describe(Measured(
            Journal("PointInTime"), ("finalCommit", "10:58:33.0000000"), ("primary.promoted", "10:58:45.5000000")));

        Assert.Equal(TimeSpan.FromSeconds(12.5), run.Outage);
        Assert.InRange(run.Lost!.Value, new TimeSpan(0, 6, 45), new TimeSpan(0, 6, 46));
        Assert.StartsWith("outage 12 s (Zabbix 32 s); 6 min 45 s of commits", run.Impact, StringComparison.Ordinal);
    }

    [Fact]
    public void An_undo_that_starts_stopped_services_does_not_claim_that_there_was_no_outage()
    {
        var lines = Measured(Journal("PointInTime"), ("primary.started", "09:00:00.0000000"));
        lines[0] = lines[0] with { Plan = lines[0].Plan! with { Request = new UndoRequest("other"), Loses = null } };

        Assert.StartsWith("outage not measured; nothing lost", Describe(lines).Impact, StringComparison.Ordinal);
    }

    [Fact]
    public void Without_the_last_commit_the_loss_reaches_to_the_stop_of_the_old_primary()
    {
        var lines = Journal("PointInTime");

        Assert.Equal(lines.FindLast(line => line.Step == "fence-patroni-pg-siteA")!.At, Describe(lines).LastCommit);
    }

    [Fact]
    public void The_recovery_time_ends_when_Zabbix_is_active_and_leaves_out_the_wait_for_an_answer()
    {
        var lines = Journal("PointInTime");
        var answer = lines.FindLast(line => line.Step == "confirm-exchange")!.Number;
        var slow = lines.ConvertAll(line => line.Number < answer ? line : line with { At = line.At.AddHours(3) });

        var expected = lines.FindLast(line => line.Step == "wait-zabbix")!.At - lines[0].At;
        Assert.InRange(Describe(slow).RecoveryTime!.Value, expected - s_second, expected + s_second);
        Assert.True(Describe(slow).Elapsed > TimeSpan.FromHours(3));
    }

    [Fact]
    public void The_outage_of_a_failover_begins_at_the_last_commit_before_the_run()
    {
        var run = Describe(Measured(
            Journal("Failover"), ("primary.replayed", "11:00:00.0000000"), ("primary.promoted", "11:02:42.0000000")));

        Assert.Equal(TimeSpan.FromSeconds(162), run.Outage);
    }

    [Fact]
    public void A_promotion_before_the_run_is_no_measure_of_its_outage()
    {
        var run = Describe(Measured(
            Journal("Failover"), ("primary.replayed", "09:00:00.0000000"), ("primary.promoted", "09:00:30.0000000")));

        Assert.Null(run.Outage);
    }

    [Fact]
    public void A_frozen_Patroni_is_an_outage_behind_a_load_balancer_until_the_primary_has_a_new_one()
    {
        var lines = Journal("EtcdFresh", "7db38639");
        var frozen = lines.Find(line => line.Step == "freeze-pg-siteA")!;
        var back = lines.FindLastIndex(line => line.Step == "patroni-pg-siteA");
        lines[back] = lines[back] with { At = frozen.At.AddSeconds(284) };

        var run = Describe(lines);

        Assert.StartsWith("outage about 4 min 44 s behind a load balancer", run.Impact, StringComparison.Ordinal);
        Assert.Equal(TimeSpan.Zero, run.Outage);
    }

    [Fact]
    public void The_advice_after_a_recovery_names_the_timeline_that_it_has_left()
    {
        var history = RunHistory.Merge([(RunHistory.Here, Journal("PointInTime"))])!;

        var advice = ((PointInTimeRequest)history.Plan.Request!).InsteadOfUndo(history);

        Assert.EndsWith("Restore-PgPointInTime -Latest -TargetTimeline 2", advice, StringComparison.Ordinal);
    }

    private static List<JournalLine> Journal(string name, string release = "fe3f6fba") =>
    [
        .. JournalLine.ReadAll(
            File.ReadAllText(Path.Combine(AppContext.BaseDirectory, $"Released/{release}/finished/{name}.jsonl"))),
    ];

    private static List<JournalLine> Measured(List<JournalLine> lines, params (string Name, string Time)[] facts) =>
    [
        .. lines[..^1],
        lines[^1] with { Facts = facts.ToDictionary(fact => fact.Name, fact => $"2026-12-27T{fact.Time}+00:00") },
    ];

    private static DrRun Describe(List<JournalLine> lines) => RunHistory.Merge([(RunHistory.Here, lines)])!.Describe();
}
