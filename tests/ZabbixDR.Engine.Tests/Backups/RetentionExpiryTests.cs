using ZabbixDR.Engine.Backups;
using ZabbixDR.Engine.PgBackRest.Config;
using ZabbixDR.Engine.Tests.Recovery.Copy.Drill;

namespace ZabbixDR.Engine.Tests.Backups;

public sealed class RetentionExpiryTests
{
    private static readonly DateTimeOffset s_start = new(2026, 3, 1, 0, 0, 0, TimeSpan.Zero);

    // A full backup each week, and a differential one three days later. The label has the day.
    private static readonly PgBackRestBackup[] s_sets =
        [Set(0, null), Set(3, "0"), Set(7, null), Set(10, "7"), Set(14, null), Set(17, "14")];

    [Theory]
    [InlineData(4, null, null, "", null)]
    [InlineData(3, null, null, "0 3", "7")]
    [InlineData(4, null, 4, "3", "0")]
    [InlineData(null, 3, null, "0 3 7 10", "14")]
    [InlineData(null, 10, null, "0 3", "7")]
    public void The_next_full_backup_expires_by_number_or_by_days(
        int? full, int? days, int? diff, string expired, string? firstLeft)
    {
        var expiry = Next(new(full, days, diff));

        Assert.Equal((expired, firstLeft), (string.Join(' ', expiry.Sets), expiry.FirstLeft?.Label));
    }

    [Theory]
    [InlineData(3, "with the next full backup")]
    [InlineData(2, "with the next backup")]
    public void A_set_that_is_already_due_goes_with_a_backup_of_any_type(int full, string when)
    {
        var expiry = Next(new(full, null, null));

        Assert.Equal($"{when}: the retention is {full} full backups", expiry.When);
        Assert.Equal(["0", "3"], expiry.Sets);
    }

    [Fact]
    public void By_days_the_oldest_backup_goes_when_the_second_one_reaches_back_far_enough()
    {
        var expiry = Next(new(null, 30, null));

        Assert.Equal(["0", "3"], expiry.Sets);
        Assert.Equal("with the first backup after 2026-04-07 00:00:00Z: the retention is 30 days", expiry.When);
        Assert.Empty(Next(new(null, 9999999, null)).Sets);
    }

    [Fact]
    public void A_shorter_retention_of_WAL_moves_the_start_of_the_window_and_removes_no_set()
    {
        var expiry = Next(new(9, null, null) { Archive = 2 });

        Assert.Equal((0, "14"), (expiry.Sets.Count, expiry.FirstLeft?.Label));
    }

    [Fact]
    public void A_kept_set_is_not_announced_but_its_differential_backup_and_its_WAL_are()
    {
        PgBackRestBackup[] sets = [s_sets[0] with { KeptAs = PgBackRestKeep.Monthly }, .. s_sets[1..]];

        var expiry = RetentionExpiry.Next(sets, new(3, null, null), sets, s_start.AddDays(18));

        Assert.Equal(("3", "7"), (Assert.Single(expiry.Sets), expiry.FirstLeft?.Label));
    }

    [Theory]
    [InlineData(PgBackRestKeep.Yearly, "")]
    [InlineData(PgBackRestKeep.None, "-90")]
    public void A_set_past_the_retention_is_announced_once_it_is_no_longer_kept(PgBackRestKeep keep, string expired)
    {
        var old = Set(-90, null) with { KeptAs = keep, IsPastRetention = true };

        var expiry = RetentionExpiry.Next([old, .. s_sets], new(3, null, null), [old], s_start.AddDays(18));

        Assert.Equal((expired, expired == ""), (string.Join(' ', expiry.Sets), expiry.When is null));
    }

    [Fact]
    public void By_days_an_old_kept_set_does_not_hide_the_next_expiry()
    {
        var old = Set(-90, null) with { KeptAs = PgBackRestKeep.Yearly, IsPastRetention = true };

        var expiry = RetentionExpiry.Next([old, .. s_sets], new(null, 30, null), s_sets, s_start.AddDays(18));

        Assert.Equal(["0", "3"], expiry.Sets);
    }

    [Fact]
    public void Nothing_is_announced_while_a_mark_cannot_be_read()
    {
        PgBackRestBackup[] sets = [.. s_sets[..^1], s_sets[^1] with { KeptAs = PgBackRestKeep.UnreadableMark }];

        Assert.Empty(RetentionExpiry.Next(sets, new(1, null, null), sets, s_start.AddDays(18)).Sets);
    }

    private static RetentionExpiry Next(Retention retention) =>
        RetentionExpiry.Next(s_sets, retention, s_sets, s_start.AddDays(18));

    private static PgBackRestBackup Set(int day, string? full) => DrillSamples.Set($"{day}", s_start) with
    {
        StoppedAt = s_start.AddDays(day),
        Type = full is null ? PgBackRestBackupType.Full : PgBackRestBackupType.Diff,
        References = full is null ? [] : [full],
    };
}
