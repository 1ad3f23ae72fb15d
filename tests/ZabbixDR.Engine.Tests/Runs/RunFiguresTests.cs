using ZabbixDR.Engine.Recovery.Failover;
using ZabbixDR.Engine.Recovery.PointInTime;
using ZabbixDR.Engine.Recovery.Site;
using ZabbixDR.Engine.Runs.Journals;
using ZabbixDR.Engine.Runs.Plans;
using ZabbixDR.Engine.Tests.Recovery;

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

        Assert.StartsWith("outage not measured; no commit lost", Describe(lines).Impact, StringComparison.Ordinal);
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
        var lines = Journal("EtcdFresh", "0.2.0-7db38639");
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

    [Fact]
    public void A_primary_that_is_older_than_the_run_proves_no_outage_of_PostgreSQL_and_nothing_about_Zabbix()
    {
        var run = Describe(WithPrimary(Journal("SiteRestore", "1.1.0"), ("started", -3600)));

        Assert.Equal((TimeSpan.Zero, TimeSpan.Zero), (run.Outage, run.Lost));
        Assert.StartsWith(
            "PostgreSQL kept running (Zabbix not measured); no commit lost;", run.Impact, StringComparison.Ordinal);
    }

    [Fact]
    public void A_rebuild_reports_that_Zabbix_was_down_and_that_a_repository_host_may_have_lost_its_backups()
    {
        var lines = WithPrimary(Journal("SiteRestore", "1.1.0"), ("started", -3600));
        var (node, topology) = (SamplePlanning.Node("etcd-1"), SamplePlanning.Healthy.Topology);
        var backups = topology.PgBackRest!;
        topology = topology with
        {
            PgBackRest = backups with { Repository = backups.Repository with { Host = node.Name } },
        };
        var plan = lines[0].Plan! with { Observed = [.. SiteRestoreRequest.Observe(topology, [node], true)] };
        lines[0] = lines[0] with { Plan = plan };

        Assert.Contains(
            "(Zabbix was down before the run); no commit lost; the backups on etcd-1 may be lost",
            Describe(lines).Impact,
            StringComparison.Ordinal);
        Assert.StartsWith(
            "no Zabbix server is active",
            ((RecoveryRequest)plan.Request!).Outline(plan).Downtime,
            StringComparison.Ordinal);
    }

    [Fact]
    public void A_restart_during_the_run_is_not_hidden_by_a_clock_that_is_behind()
    {
        var lines = WithPrimary(Journal("SiteRestore", "1.1.0"), ("started", -590), ("now", -500), ("answered", 100));

        Assert.StartsWith("outage not measured; loss not measured", Describe(lines).Impact, StringComparison.Ordinal);
    }

    [Fact]
    public void A_promotion_is_an_outage_even_if_the_clocks_say_that_it_came_before_the_last_commit()
    {
        var run = Describe(WithPrimary(Journal("SiteRestore", "1.1.0"), ("replayed", 60), ("promoted", 20)));

        Assert.Equal((null, null), (run.Outage, run.Lost));
    }

    [Fact]
    public void A_promoted_server_that_has_replayed_nothing_does_not_prove_that_nothing_is_lost()
    {
        var run = Describe(WithPrimary(Journal("EtcdRepair", "1.1.0"), ("started", -60), ("promoted", 20)));

        Assert.Equal((TimeSpan.FromSeconds(80), null), (run.Outage, run.Lost));
    }

    [Theory]
    [InlineData("outage")]
    [InlineData(null)]
    public void A_failback_has_lost_nothing_only_if_the_run_saw_the_switchover_to_a_synchronous_standby(string? fact)
    {
        var lines = Journal("Switchback", "1.1.0").ConvertAll(
            line => fact is null && line.Facts?.ContainsKey("outage") is true ? line with { Facts = null } : line);

        Assert.Equal(fact is null ? null : TimeSpan.Zero, Describe(lines).Lost);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void A_failover_has_lost_nothing_only_if_the_promoted_server_had_every_commit(bool hadEveryCommit)
    {
        var lines = Journal("Failover", "1.1.0");
        var steps = lines[0].Plan!.Steps.Select(
            step => step is PromoteSurvivor promote ? promote with { HasEveryCommit = hadEveryCommit } : step);
        lines[0] = lines[0] with { Plan = lines[0].Plan! with { Steps = [.. steps] } };

        Assert.Equal(hadEveryCommit ? TimeSpan.Zero : null, Describe(lines).Lost);
    }

    // In this journal, the old primary's shutdown checkpoint is at 0/2B000028.
    [Theory]
    [InlineData("0/2A00D300", true)]
    [InlineData("0/29FFFF00", false)]
    public void A_recovery_to_the_end_has_lost_nothing_only_if_it_replayed_the_last_segment_of_the_old_primary(
        string reached, bool isComplete)
    {
        var lines = Journal("PointInTime", "1.1.0");
        var request = (PointInTimeRequest)lines[0].Plan!.Request! with { Target = RecoveryTarget.Latest };
        lines[0] = lines[0] with { Plan = lines[0].Plan! with { Request = request } };
        lines[^1] = lines[^1] with { Facts = new Dictionary<string, string> { ["reachedLsn"] = reached } };

        Assert.Equal(isComplete ? TimeSpan.Zero : null, Describe(lines).Lost);
    }

    [Fact]
    public void A_recovery_to_a_time_has_lost_nothing_only_if_the_last_commit_in_the_archive_is_the_one_it_reached()
    {
        const string Reached = "23:00:00.0000000";
        var lines = Journal("PointInTime");

        Assert.Equal(TimeSpan.Zero, Describe(Measured(lines, ("reachedTime", Reached), ("finalCommit", Reached))).Lost);
        Assert.Null(Describe(Measured(lines, ("reachedTime", Reached))).Lost);
    }

    // The primary's times are in seconds since the start of the run.
    private static List<JournalLine> WithPrimary(List<JournalLine> lines, params (string Name, int At)[] facts) =>
    [
        .. lines[..^1],
        lines[^1] with
        {
            Facts = facts.ToDictionary(fact => $"primary.{fact.Name}", fact => $"{lines[0].At.AddSeconds(fact.At):O}"),
        },
    ];

    private static List<JournalLine> Journal(string name, string release = "0.2.0-fe3f6fba") =>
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
