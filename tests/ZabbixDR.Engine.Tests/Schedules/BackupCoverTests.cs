using ZabbixDR.Engine.PgBackRest.Config;
using ZabbixDR.Engine.Schedules;
using ZabbixDR.Engine.Schedules.OldJobs;
using static ZabbixDR.Engine.Tests.Backups.Keeping.ExpiryCaseTests;
using static ZabbixDR.Engine.Tests.Backups.Keeping.ModelRepository;

namespace ZabbixDR.Engine.Tests.Schedules;

public sealed class BackupCoverTests
{
    private const string Monthly = "F2026-10-01 F2026-11-01 F2026-12-01 F2027-01-01 F2027-01-03 D2027-01-04";
    private const string Weekly = "F2026-12-20 F2026-12-27 F2027-01-03";

    [Theory]
    [InlineData(Monthly, null, null, "Sun 01:00", "372 days, and with this schedule only 84.")]
    [InlineData("", "0 2 1 * *", null, "Sun 01:00", "365 days, and with this schedule only 68.")]
    [InlineData(Weekly, "0 2 * * 3", null, "Sun 01:00", "84 days, and with this schedule only 42.")]
    [InlineData(Weekly, null, "Sun 01:00", "01:00", "84 days, and with this schedule only 12.")]
    [InlineData("", null, "*-*-01 01:00", "*-*-01,15 01:00", "365 days, and with this schedule only 18")]
    [InlineData(Monthly, null, null, "*-*-01 01:00", null)]
    [InlineData(Monthly, null, "Sun 01:00", "Sat 03:00", null)]
    [InlineData(Monthly, null, "Sun 01:00", "Sun 01:00", null)]
    [InlineData(Weekly, null, null, "Sun 01:00", null)]
    [InlineData(Weekly, "0 1 * * 0", null, "Sun 01:00", null)]
    [InlineData("F2027-01-03", null, null, "Sun 01:00", null)]
    public void More_frequent_full_backups_cover_less_time(
        string sets, string? cron, string? old, string @new, string? loss)
    {
        var losses = Cover(old, @new, cron).Losses(1, new(12, null, null), Make(WithKeep(), sets).Read()).ToList();

        Assert.Equal(loss is null ? 0 : 1, losses.Count);
        Assert.All(losses, text => Assert.Contains(loss!, text, StringComparison.Ordinal));
    }

    [Fact]
    public void A_cron_job_that_is_retired_adds_no_backups() =>
        Assert.Empty(Cover(null, "Sun 01:00", "0 2 * * 3", retires: true).Losses(1, new(12, null, null), []));

    [Fact]
    public void A_script_in_a_folder_of_cron_has_the_rate_of_that_folder()
    {
        OldCronJob script = new("pg", "/etc/cron.monthly/backup", 0, [DrScheduledJob.FullBackup]) { More = "script" };
        var cover = new BackupCover([new(DrScheduledJob.FullBackup, null, "Sun 01:00")], [script], retiresCron: true);

        Assert.Matches("days: 365", Assert.Single(cover.Losses(1, new(12, null, null), [])));
    }

    [Fact]
    public void A_retention_by_days_covers_less_only_if_it_counts_the_backups_that_keep_their_WAL()
    {
        var (cover, sets) = (Cover(null, "Sun 01:00", null), Make(WithKeep(), Monthly).Read());
        var byDays = new Retention(null, 365, null);

        Assert.Empty(cover.Losses(1, byDays, sets));
        Assert.Empty(cover.Losses(1, Retention.Guard, sets));
        Assert.Matches("the WAL of 3 full", Assert.Single(cover.Losses(1, byDays with { Archive = 3 }, sets)));
    }

    [Fact]
    public void A_repository_that_only_the_installed_jobs_back_up_is_named() =>
        Assert.Equal(["12"], ScheduleLosses.Dropped("--repo=1 backup; --repo=12 backup", "--repo=1 backup"));

    private static BackupCover Cover(string? old, string @new, string? cron, bool retires = false) => new(
        [new(DrScheduledJob.FullBackup, old, @new), new(DrScheduledJob.DiffBackup, null, "Mon..Sat 01:00")],
        cron is null ? [] : [new("pg", "/etc/cron.d/backup", 1, [DrScheduledJob.FullBackup]) { Time = cron }],
        retires);
}
