using ZabbixDR.Engine.Cluster;
using ZabbixDR.Engine.PgBackRest.Wal;
using ZabbixDR.Engine.Postgres;
using ZabbixDR.Engine.Recovery.Targets;
using static ZabbixDR.Engine.Tests.Recovery.Targets.ArchivedCluster;

namespace ZabbixDR.Engine.Tests.Recovery.Targets;

public sealed class RecoveryPathTests
{
    private static readonly RecoveryTarget s_latest = RecoveryTarget.Latest;

    // A cluster on timeline 1 with a set, and a copy of it that was promoted to timeline 2 at minute 6 and archives
    // into the same stanza.
    private static ArchivedCluster WithCopy() => new ArchivedCluster()
        .Write(1, segment: 1, minute: 1, count: 12).Set("full", 1, 2, 2)
        .Fork(1, 6, 2).Write(2, 6, 7, 8)
        .Leads(1, 13);

    // Recovered at minute 20 to the state of minute 5: timeline 2 goes on there, and Patroni begins timeline 3 at once.
    private static ArchivedCluster Recovered() => new ArchivedCluster()
        .Write(1, segment: 1, minute: 1, count: 12).Set("full", 1, 2, 2)
        .Fork(1, 5, 2, "before 2026-03-14 12:05:30+00").Fork(2, 6, 3).Write(3, 6, 20, 4)
        .Leads(3, 10);

    [Fact]
    public async Task A_copys_timeline_is_named_and_not_followed()
    {
        var cluster = WithCopy();

        Assert.Equal(
            [(1, PgTimelineBranch.Current, true), (2, PgTimelineBranch.Stray, false)],
            (await cluster.ReadAsync()).Windows.Select(window => (window.Timeline, window.Branch, window.IsCurrent)));
        foreach (var target in new[]
        {
            RecoveryTarget.To(At(9.5), exclusive: false),
            RecoveryTarget.To(Lsn(9), exclusive: false),
            s_latest,
        })
        {
            Assert.Equal(1, (await cluster.JudgeAsync(target)).Path?.Timeline);
            Assert.Equal(2, (await cluster.JudgeAsync(target, timeline: 2)).Path?.Timeline);
        }
    }

    [Fact]
    public async Task A_copy_of_a_copy_and_a_copy_of_the_same_moment_change_nothing()
    {
        var cluster = WithCopy().Fork(2, 8, 3).Write(3, 8, 10, 9).Fork(1, 6, 4).Write(4, 6, 9, 9);

        Assert.Equal(1, (await cluster.JudgeAsync(RecoveryTarget.To(At(11.5), exclusive: false))).Path?.Timeline);
        Assert.Equal(
            [1],
            (await cluster.ReadAsync()).Windows.Where(window => window.IsCurrent).Select(window => window.Timeline));
    }

    [Fact]
    public async Task A_WAL_gap_where_a_copy_branched_off_does_not_hide_the_clusters_own_timeline()
    {
        var cluster = WithCopy().Lose(1, 6);

        Assert.Equal(1, (await cluster.JudgeAsync(RecoveryTarget.To(At(3.5), exclusive: false))).Path?.Timeline);
        var latest = await cluster.JudgeAsync(s_latest);
        Assert.False(latest.IsAmbiguous);
        Assert.Contains("the WAL segment 000000010000000000000006 is missing", latest.Reason, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_moment_that_only_a_copy_reaches_is_refused_and_the_copys_timeline_is_named()
    {
        var verdict = await WithCopy().JudgeAsync(RecoveryTarget.To(At(13.5), exclusive: false));

        Assert.Null(verdict.Path);
        Assert.True(verdict.IsAmbiguous);
        Assert.Contains(
            "timeline 2 up to 2026-03-14 12:14:00.000000Z, which is not in the database's history",
            verdict.Reason,
            StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(4.5, 3)]
    [InlineData(5.5, null)]
    [InlineData(11.5, null)]
    [InlineData(21.5, 3)]
    public async Task A_moment_that_a_recovery_undid_has_two_answers_and_the_user_chooses(double minute, int? timeline)
    {
        var target = RecoveryTarget.To(At(minute), exclusive: false);

        var verdict = await Recovered().JudgeAsync(target);

        Assert.Equal(timeline, verdict.Path?.Timeline);
        if (timeline is null)
        {
            Assert.Contains(
                "since a recovery left timeline 1 there; timeline 1 has the original data",
                verdict.Reason,
                StringComparison.Ordinal);
            Assert.Equal("Specify the one that you mean: -TargetTimeline 1 or -TargetTimeline 3.", verdict.Remedy);
            Assert.Equal(
                [1, 3],
                [
                    (await Recovered().JudgeAsync(target, 1)).Path?.Timeline,
                    (await Recovered().JudgeAsync(target, 3)).Path?.Timeline,
                ]);
        }
    }

    [Fact]
    public async Task A_moment_that_a_recovery_undid_is_refused_where_its_WAL_is_gone()
    {
        var cluster = Recovered();
        for (var segment = 5; segment <= 12; segment++)
        {
            cluster.Lose(1, segment);
        }

        var verdict = await cluster.JudgeAsync(RecoveryTarget.To(At(8), exclusive: false));

        Assert.True(verdict.IsAmbiguous);
        Assert.Contains("is no longer archived", verdict.Reason, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_position_that_the_cluster_has_been_at_twice_has_two_answers()
    {
        Assert.True((await Recovered().JudgeAsync(RecoveryTarget.To(Lsn(8), exclusive: false))).IsAmbiguous);
        Assert.Equal(3, (await Recovered().JudgeAsync(RecoveryTarget.To(Lsn(4), exclusive: false))).Path?.Timeline);
    }

    [Fact]
    public async Task A_failover_leaves_one_answer_for_the_moments_in_which_nobody_led()
    {
        // Nothing was committed from minute 6 to 9, while timeline 2 took over.
        var cluster = new ArchivedCluster().Write(1, 1, 1, 6).Set("full", 1, 2, 2).Fork(1, 6, 2)
            .Write(2, 6, 9, 5).Lose(1, 6).Leads(2, 11);

        Assert.Equal(2, (await cluster.JudgeAsync(RecoveryTarget.To(At(7), exclusive: false))).Path?.Timeline);
    }

    [Fact]
    public async Task The_timeline_on_which_archiving_began_needs_no_history()
    {
        var cluster = new ArchivedCluster().Fork(1, 6, 2).Write(2, 6, 6, 6).Set("full", 2, 7, 7).LoseHistory(2);

        Assert.Equal(2, (await cluster.JudgeAsync(s_latest)).Path?.Timeline);
        Assert.Equal(2, (await cluster.Leads(2, 11).JudgeAsync(s_latest, isArchiving: true)).Path?.Timeline);
    }

    [Fact]
    public void A_path_without_its_history_parts_from_a_later_one_at_the_fork()
    {
        var first = TimelinePath.Alone(2);
        var later = TimelinePath.Parse("1\t0/3000000\n2\t0/9000000\n", 3)!;

        Assert.Equal(PgLsn.Parse("0/9000000"), first.PartsFrom(later));
        Assert.Equal(PgLsn.Parse("0/9000000"), later.PartsFrom(first));
    }

    [Fact]
    public async Task A_timeline_whose_history_is_missing_is_refused_from_an_older_set()
    {
        var cluster = new ArchivedCluster().Write(1, 1, 1, 5).Set("full", 1, 2, 2).Fork(1, 6, 2).Write(2, 6, 6, 6)
            .Leads(2, 11);
        Assert.Equal(2, (await cluster.JudgeAsync(s_latest, isArchiving: true)).Path?.Timeline);

        var verdict = await cluster.LoseHistory(2).JudgeAsync(s_latest, isArchiving: true);

        Assert.Null(verdict.Path);
        Assert.Contains("00000002.history is missing in repository 1", verdict.Reason, StringComparison.Ordinal);
        Assert.Contains("archive-push", verdict.Remedy, StringComparison.Ordinal);
    }

    // The old primary's clock was ten minutes ahead: it committed until 12:16, and the new one from 12:07 on.
    [Theory]
    [InlineData(6.5, true)]
    [InlineData(9, false)]
    [InlineData(17, true)]
    public async Task A_moment_that_the_clocks_of_two_primaries_both_passed_is_refused(double minute, bool isReached)
    {
        var cluster = new ArchivedCluster().Write(1, 1, 1, 1).Set("full", 1, 1, 1).Write(1, 2, 12, 5)
            .Fork(1, 7, 2).Write(2, 7, 7, 12).Leads(2, 18);

        var verdict = await cluster.JudgeAsync(RecoveryTarget.To(At(minute), exclusive: false));

        Assert.Equal(isReached, verdict.Path is not null);
        if (!isReached)
        {
            Assert.Contains(
                "the clocks of the servers differed at the failover to timeline 2",
                verdict.Reason,
                StringComparison.Ordinal);
        }
    }

    [Fact]
    public async Task The_latest_state_is_refused_behind_a_WAL_gap_which_is_named_with_what_would_be_lost()
    {
        var verdict = await WithCopy().Lose(1, 8).JudgeAsync(s_latest, isArchiving: true);

        Assert.Null(verdict.Path);
        Assert.Contains(
            "the WAL segment 000000010000000000000008 is missing in repository 1",
            verdict.Reason,
            StringComparison.Ordinal);
        Assert.Contains(
            "lose what was committed after 2026-03-14 12:07:00.000000Z", verdict.Reason, StringComparison.Ordinal);
        Assert.Contains("The primary still has all of it", verdict.Reason, StringComparison.Ordinal);
        Assert.Contains($"-TargetLsn {Lsn(7, 0x1000)}", verdict.Remedy, StringComparison.Ordinal);
    }

    [Fact]
    public async Task The_time_of_a_late_upload_is_not_given_as_the_start_of_the_loss_at_a_gap()
    {
        var verdict = await new ArchivedCluster { ArchivedAfter = TimeSpan.FromHours(3), IsReadable = false }
            .Write(1, segment: 1, minute: 1, count: 12).Set("full", 1, 2, 2).Lose(1, 8).JudgeAsync(s_latest);

        Assert.Matches("unknown time between 2026-03-14 12:02:01.* and 2026-03-14 15:07:00", verdict.Reason);
        Assert.Contains("-StopAtWalGap", verdict.Remedy, StringComparison.Ordinal);
    }

    [Fact]
    public async Task The_state_before_a_WAL_gap_is_reached_on_request()
    {
        var verdict = await WithCopy().Lose(1, 8).JudgeAsync(s_latest, stopsAtGap: true);

        Assert.Equal(("full", false), (verdict.Path?.Set.Label, verdict.Path?.NeedsMoreWal));
        Assert.EndsWith("its WAL ends before 000000010000000000000008", verdict.Reason, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_WAL_gap_does_not_matter_where_a_later_set_is_there_or_the_target_lies_before_it()
    {
        var cluster = WithCopy().Lose(1, 8);
        Assert.Equal("full", (await cluster.JudgeAsync(RecoveryTarget.To(At(5.5), exclusive: false))).Path?.Set.Label);
        Assert.Null((await cluster.JudgeAsync(RecoveryTarget.To(At(8.5), exclusive: false))).Path);

        cluster.Set("later", 1, 10, 10);

        Assert.Equal("later", (await cluster.JudgeAsync(s_latest)).Path?.Set.Label);
    }

    [Fact]
    public async Task What_the_primary_reports_as_archived_and_the_archive_lacks_is_a_WAL_gap()
    {
        var cluster = WithCopy().Leads(1, 15);
        Assert.Equal("00000001000000000000000D", (await cluster.ReadAsync()).Windows[0].Hole);
        Assert.Null((await cluster.JudgeAsync(s_latest, isArchiving: true)).Path);
        Assert.Null((await cluster.JudgeAsync(RecoveryTarget.To(At(14.5), exclusive: false), isArchiving: true)).Path);

        cluster.Waiting =
        [
            .. Enumerable.Range(13, 2)
                .Select(segment => new PgWaitingWal(new WalSegment(1, segment).Name(Size), At(14))),
        ];

        Assert.True((await cluster.ReadAsync()).Windows[0].IsCurrent);
        Assert.True((await cluster.JudgeAsync(s_latest, isArchiving: true)).Path?.NeedsMoreWal);
    }

    [Fact]
    public async Task A_WAL_gap_in_one_repository_is_avoided_by_using_the_other()
    {
        var cluster = WithCopy().Lose(1, 8);
        cluster.LostInSecond = [new WalSegment(1, 4)];
        Assert.Null((await cluster.JudgeAsync(s_latest)).Path);

        cluster.LostInSecond = [];

        Assert.Equal(2, (await cluster.JudgeAsync(s_latest)).Path?.Set.Repository);
    }

    [Fact]
    public async Task A_set_with_page_errors_is_restored_only_where_it_is_named()
    {
        var cluster = WithCopy().Set("damaged", 1, 9, 9, isDamaged: true);
        foreach (var target in new[]
        {
            s_latest,
            new RecoveryTarget(RecoveryTargetKind.Immediate, null, IsExclusive: false),
            RecoveryTarget.To(At(11.5), exclusive: false),
        })
        {
            Assert.Equal("full", (await cluster.JudgeAsync(target)).Path?.Set.Label);
            Assert.Equal("damaged", (await cluster.JudgeAsync(target, set: "damaged")).Path?.Set.Label);
        }

        // pgBackRest marks a set by the files that a restore of it takes: one that builds on a damaged
        // set can be sound itself.
        cluster.Set("sound", 1, 11, 11, builtOn: "damaged");
        Assert.Equal("sound", (await cluster.JudgeAsync(s_latest)).Path?.Set.Label);
    }

    [Fact]
    public async Task Where_all_sets_have_page_errors_that_is_said()
    {
        var cluster = new ArchivedCluster().Write(1, 1, 1, 12).Set("damaged", 1, 2, 2, isDamaged: true).Leads(1, 13);

        var verdict = await cluster.JudgeAsync(s_latest);

        Assert.Null(verdict.Path);
        Assert.Contains("excluded: damaged, which has page errors", verdict.Reason, StringComparison.Ordinal);
        Assert.Contains("-BackupSet", verdict.Remedy, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Without_a_primary_the_position_of_a_standby_tells_the_timeline()
    {
        var cluster = WithCopy();
        cluster.Cluster = Standby(1, Lsn(12));
        Assert.Equal(1, (await cluster.JudgeAsync(s_latest)).Path?.Timeline);

        // It had stopped before the copy was made: it could be an ancestor of either.
        cluster.Cluster = Standby(1, Lsn(4));
        var verdict = await cluster.JudgeAsync(s_latest);
        Assert.True(verdict.IsAmbiguous);
        Assert.Contains(
            "timeline 1 up to 2026-03-14 12:12:00.000000Z, timeline 2 up to", verdict.Reason, StringComparison.Ordinal);

        cluster.Cluster = Standby(1, Lsn(4)) with { LastFork = (1, Lsn(6, 0x8000)) };
        Assert.Equal(2, (await cluster.JudgeAsync(s_latest)).Path?.Timeline);
    }

    [Fact]
    public async Task Where_nobody_can_be_asked_the_only_timeline_is_followed_and_of_several_one_must_be_named()
    {
        var cluster = WithCopy();
        cluster.Cluster = new ClusterTimeline { Why = "pg-a: it cannot be reached" };

        var verdict = await cluster.JudgeAsync(s_latest);

        Assert.True(verdict.IsAmbiguous);
        Assert.Contains("pg-a: it cannot be reached", verdict.Reason, StringComparison.Ordinal);
        Assert.Equal(1, (await cluster.JudgeAsync(s_latest, timeline: 1)).Path?.Timeline);
        Assert.Equal(
            1,
            (await new ArchivedCluster().Write(1, 1, 1, 5).Set("full", 1, 2, 2).JudgeAsync(s_latest)).Path?.Timeline);
    }

    [Theory]
    [InlineData(false, 7, 3, 1)]
    [InlineData(false, 7, 8, 1)]
    [InlineData(false, 20, 3, 2)]
    [InlineData(true, 7, 3, 1)]
    [InlineData(true, 7, 8, 2)]
    [InlineData(true, 20, 3, 2)]
    public async Task Of_several_timelines_one_that_began_beside_a_working_server_is_taken_for_a_copy(
        bool hasFailovers, int begun, int minutes, int likeliest)
    {
        var cluster = new ArchivedCluster().Write(1, 1, 1, 12).Set("full", 1, 2, 2)
            .Fork(1, 6, 2).Write(2, 6, begun, minutes);
        var windows = await cluster.ReadAsync() with { HasFailovers = hasFailovers };

        var verdict = new ChooseRecoveryPath(windows, new(s_latest, null, null, null), null).Choose();

        Assert.Equal(likeliest, Assert.IsType<OtherPath.Timeline>(verdict.Instead).Number);
        Assert.Contains($"It is probably timeline {likeliest}", verdict.Remedy, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_copys_timeline_with_the_number_of_the_clusters_own_is_not_taken_for_it()
    {
        var cluster = WithCopy().Leads(2, 12, lastFork: (1, 9));

        Assert.True((await cluster.JudgeAsync(s_latest)).IsAmbiguous);
        Assert.Contains(
            "a copy of the database has archived a timeline with the same number",
            (await cluster.ReadAsync()).WhyUnknown,
            StringComparison.Ordinal);
    }

    [Fact]
    public async Task Without_any_server_a_timeline_that_ended_before_the_newest_backup_is_not_asked_about()
    {
        var cluster = Recovered().Set("after", 3, 7, 21);
        cluster.Cluster = new ClusterTimeline();

        var path = (await cluster.JudgeAsync(s_latest)).Path;

        Assert.Equal((3, "after"), (path?.Timeline, path?.Set.Label));
    }

    [Fact]
    public async Task Without_any_server_a_timeline_that_continued_after_the_newest_backup_is_asked_about()
    {
        ArchivedCluster[] clusters =
        [
            Recovered().Set("after", 3, 7, 21).Write(1, 13, 22, 1),
            Recovered().Set("after", 3, 7, 21).Fork(3, 8, 4).Write(4, 8, 23, 2),
        ];
        foreach (var cluster in clusters)
        {
            cluster.Cluster = new ClusterTimeline();
            Assert.True((await cluster.JudgeAsync(s_latest)).IsAmbiguous);
        }
    }

    [Fact]
    public async Task What_a_recovery_loses_is_reported_in_time_and_in_transactions()
    {
        var cluster = new ArchivedCluster().Write(1, 1, 1, 12).Set("full", 1, 2, 2).Leads(1, 13);

        Assert.Equal(
            "all that was committed since 2026-03-14 12:09:00.000000Z: 6 min, about 4 transactions",
            await cluster.LossAsync(RecoveryTarget.To(At(8.5), exclusive: false), null, now: 15));
        Assert.Equal(
            "all that was committed since 2026-03-14 12:08:00.000000Z: 7 min, about 5 transactions",
            await cluster.LossAsync(RecoveryTarget.To(Lsn(8), exclusive: false), null, now: 15));
        Assert.Equal(
            "all that was committed since 2026-03-14 12:02:00.000000Z: 13 min, about 11 transactions",
            await cluster.LossAsync(
                new RecoveryTarget(RecoveryTargetKind.Immediate, null, IsExclusive: false), null, now: 15));
        Assert.StartsWith("nothing: ", await cluster.LossAsync(s_latest, null, now: 15), StringComparison.Ordinal);
    }

    [Fact]
    public async Task To_another_timeline_all_is_lost_that_was_committed_since_the_cluster_left_it()
    {
        // Timeline 1 was left at minute 5, and timeline 3 has four commits since minute 20.
        Assert.Equal(
            "all that was committed since 2026-03-14 12:20:00.000000Z: 10 min, about 4 transactions",
            await Recovered().LossAsync(RecoveryTarget.To(At(11.5), exclusive: false), 1, now: 30));
    }

    private static ClusterTimeline Standby(int timeline, PgLsn lsn) => new()
    {
        Servers = [new ServerTimeline("pg-b", timeline, lsn)],
        Why = $"no server takes writes; pg-b is on timeline {timeline} at {lsn}",
    };
}
