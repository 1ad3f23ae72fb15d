using ZabbixDR.Engine.PgBackRest.Info;
using ZabbixDR.Engine.Recovery.Copy.Drill;
using ZabbixDR.Engine.Recovery.Everything;
using ZabbixDR.Engine.Recovery.Targets;
using static ZabbixDR.Engine.Tests.Recovery.Targets.ArchivedCluster;

namespace ZabbixDR.Engine.Tests.Recovery.Targets;

public sealed class KeptSetPathTests
{
    private static readonly RecoveryTarget s_end = new(RecoveryTargetKind.Immediate, null, IsExclusive: false);

    // A full set on timeline 1 and an incremental one on timeline 2 are kept. The retention begins on timeline 3.
    private static ArchivedCluster Kept(bool isNewestDamaged = false) => new ArchivedCluster()
        .Write(1, segment: 1, minute: 1, count: 6).Set("full", 1, 2, 2)
        .Fork(1, 6, 2).Write(2, 6, 7, 6).Set("incr", 2, 8, 9, builtOn: "full")
        .Fork(2, 11, 3).Write(3, 11, 13, 8).Set("new", 3, 14, 16, isNewestDamaged)
        .ExpireBefore("new");

    [Theory]
    [InlineData("full", 1, true)]
    [InlineData("incr", 2, true)]
    [InlineData("full", 1, false)]
    [InlineData("incr", 2, false)]
    public async Task A_kept_set_restores_to_its_end_on_its_own_timeline(string set, int timeline, bool hasPrimary)
    {
        var path = (await (hasPrimary ? Kept().Leads(3, 19) : Kept()).JudgeAsync(s_end, set: set)).Path;

        Assert.Equal((set, timeline), (path?.Set.Label, path?.Timeline));
    }

    [Fact]
    public async Task A_kept_set_restores_although_a_recovery_has_left_its_timeline_out_of_the_history()
    {
        var cluster = Kept().Fork(1, 2, 4, "reached consistency").Write(4, 2, 30, 5).Set("newer", 4, 5, 33)
            .ExpireBefore("newer").Leads(4, 7);

        Assert.Equal(2, (await cluster.JudgeAsync(s_end, set: "incr")).Path?.Timeline);
    }

    [Theory]
    [InlineData(null, false)]
    [InlineData(null, true)]
    [InlineData(1, false)]
    [InlineData(3, true)]
    public async Task The_latest_state_is_refused_from_a_kept_set(int? timeline, bool stopsAtGap) => RequireAdvice(
        "full",
        await Kept().Leads(3, 19).JudgeAsync(RecoveryTarget.Latest, timeline, "full", isArchiving: true, stopsAtGap));

    [Theory]
    [InlineData(null)]
    [InlineData(2)]
    public async Task The_latest_state_does_not_fall_back_to_a_kept_set(int? timeline) =>
        Assert.Null((await Kept(isNewestDamaged: true).JudgeAsync(RecoveryTarget.Latest, timeline)).Path);

    [Fact]
    public async Task The_latest_state_comes_from_the_recent_set() =>
        Assert.Equal("new", (await Kept().JudgeAsync(RecoveryTarget.Latest)).Path?.Set.Label);

    [Theory]
    [InlineData(4.5, null, "full")]
    [InlineData(12.5, null, "incr")]
    [InlineData(17.5, "full", "full")]
    public async Task A_time_after_a_kept_set_is_refused_with_its_end(double minute, string? set, string advised) =>
        RequireAdvice(
            advised, await Kept().Leads(3, 19).JudgeAsync(RecoveryTarget.To(At(minute), exclusive: false), set: set));

    [Fact]
    public async Task The_WAL_of_a_recovery_from_a_kept_set_can_be_replayed_from_that_set()
    {
        var cluster = Kept().Fork(1, 2, 4, "reached consistency").Write(4, 2, 30, 5).Leads(4, 7);

        var path = (await cluster.JudgeAsync(RecoveryTarget.Latest)).Path;

        Assert.Equal(("full", 4), (path?.Set.Label, path?.Timeline));
    }

    [Fact]
    public async Task The_loss_begins_at_the_end_of_the_kept_set_and_not_where_the_WAL_continues()
    {
        var read = await Kept().Leads(3, 19).ReadAsync();
        var path = new ChooseRecoveryPath(read, new(s_end, "full", null, null), null).Choose().Path!;

        var loss = await new FindRecoveryLoss(read, Kept().CommitsAsync, null, At(30)).RunAsync(s_end, path);

        Assert.Equal(At(2), loss.Since);
    }

    [Fact]
    public async Task A_random_drill_takes_no_set_that_is_past_the_retention()
    {
        var read = await Kept().Leads(3, 19).ReadAsync();

        var sets = Enumerable.Range(0, 50).Select(seed => RandomDrillTarget.Choose(read, new(), new(seed))?.Set);

        Assert.Equal(["new"], sets.Distinct());
    }

    [Theory]
    [InlineData("full", 3)]
    [InlineData("incr", null)]
    [InlineData("new", null)]
    public async Task A_timeline_is_hidden_from_PostgreSQL_if_a_history_file_before_it_has_expired(
        string set, int? hidden)
    {
        var read = await Kept().ReadAsync();
        var path = (await Kept().JudgeAsync(s_end, set: set)).Path!;

        var use = StanzaUse.Of(read.Read, new([], []), path);

        Assert.Equal(hidden, use.HiddenTimeline);
        Assert.Equal([1], use.KeptIn);
    }

    [Theory]
    [InlineData("7", 10)]
    [InlineData("6", null)]
    public async Task A_timeline_of_the_same_database_in_another_repository_counts(string database, int? hidden)
    {
        var path = (await Kept().JudgeAsync(RecoveryTarget.Latest)).Path!;
        var other = new StanzaContent([], []) { Databases = [new(2, 1, database, "0000000A0000000000000020")] };

        Assert.Equal(hidden, StanzaUse.Of((await Kept().ReadAsync()).Read, other, path).HiddenTimeline);
    }

    [Fact]
    public void A_rebuild_to_the_end_of_a_set_takes_the_configuration_from_its_time()
    {
        var request = new ClusterRestoreRequest(null, null) { Set = "20260101-010000F_20260103-020000I" };
        var toEnd = request with { Immediate = true };

        Assert.Null(request.AsOf);
        Assert.Equal(new DateTimeOffset(2026, 1, 3, 2, 0, 0, TimeSpan.Zero), toEnd.AsOf);
        Assert.Equal(s_end, toEnd.Search("pg-a").Target);
    }

    private static void RequireAdvice(string set, RecoveryVerdict verdict)
    {
        Assert.Null(verdict.Path);
        Assert.Contains($"-Immediate -BackupSet {set} -Repository 1.", verdict.Remedy, StringComparison.Ordinal);
    }
}
