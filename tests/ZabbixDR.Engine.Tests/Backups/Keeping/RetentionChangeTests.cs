using ZabbixDR.Engine.Backups.Keeping;
using ZabbixDR.Engine.PgBackRest.Config;
using static ZabbixDR.Engine.Tests.Backups.Keeping.ExpiryCaseTests;
using static ZabbixDR.Engine.Tests.Backups.Keeping.ModelRepository;

namespace ZabbixDR.Engine.Tests.Backups.Keeping;

public sealed class RetentionChangeTests
{
    private const string Guard = "full=9999999 diff=9999999";
    private const string Seven =
        "F2026-12-06 F2026-12-13 F2026-12-20 F2026-12-27 F2027-01-03 F2027-01-10 F2027-01-17 D2027-01-18 D2027-01-19";

    private static readonly RepositorySettings s_plain = WithKeep(4) with { RetentionKeep = null };

    [Theory]
    [InlineData("full=12", "full=4", "20261206-000000F 20261213-000000F 20261220-000000F")]
    [InlineData("", "full=6", "20261206-000000F")]
    [InlineData(Guard, "full=6", "20261206-000000F")]
    [InlineData("full=90 full-type=time", "full=35 full-type=time", "20261206-000000F")]
    [InlineData("full=90 full-type=time", "full=6", "20261206-000000F")]
    [InlineData("full=12", "full=35 full-type=time", "20261206-000000F")]
    [InlineData("full=12", "full=12 diff=1", "20270117-000000F_20270118-000000D")]
    [InlineData("full=12 diff=14", "full=24 diff=1", "20270117-000000F_20270118-000000D")]
    [InlineData("full=12", "full=8", "sooner")]
    [InlineData("full=12", "full=12 archive=2", "sooner")]
    [InlineData("full=12 archive=4", "full=12 archive=4 archive-type=diff", "sooner")]
    [InlineData(null, "full=6", "20261206-000000F")]
    public void A_shorter_retention_lists_the_sets_that_go(string? before, string after, string lost)
    {
        var change = Change(s_plain, File(before), File(after), Make(s_plain, Seven).Read());

        Assert.True(change.Shortens);
        Assert.Equal(lost.Split(' '), change.Text.Split('\n').Skip(1).Select(line => line.Split(' ')[^1]));
    }

    [Theory]
    [InlineData("full=4", "full=4")]
    [InlineData("full=4 diff=3", "full=12")]
    [InlineData("full=4 archive=2", "full=8 archive=2")]
    [InlineData("full=2", "full=4 archive=3")]
    [InlineData("full=30 full-type=time", "")]
    [InlineData("", Guard)]
    [InlineData(null, "full=7")]
    [InlineData(null, "full=38 full-type=time")]
    public void A_retention_that_keeps_as_much_is_not_shorter(string? before, string after) =>
        Assert.False(Change(s_plain, File(before), File(after), Make(s_plain, Seven).Read()).Shortens);

    [Fact]
    public void A_retention_that_only_the_backup_command_has_is_the_one_in_force()
    {
        var before = ConfigurationText.Parse("[s]\npg1-path=/data\n[global:backup]\nrepo1-retention-full=7\n");
        var sets = Make(s_plain, Seven).Read();

        Assert.False(Change(s_plain, before, File("full=7"), sets).Shortens);
        Assert.True(Change(s_plain, before, File("full=6"), sets).Shortens);
    }

    [Fact]
    public void To_drop_expire_auto_off_shortens_the_same_retention()
    {
        var before = ConfigurationText.Parse($"{File("full=4")}\n[global:backup]\nexpire-auto=n\n");
        var sets = Make(s_plain, Seven).Read();

        Assert.False(Change(s_plain, before, before, sets).Shortens);
        Assert.Contains("20261220-000000F", Change(s_plain, before, File("full=4"), sets).Text);
    }

    [Fact]
    public void The_retention_of_another_place_says_nothing_about_the_sets()
    {
        var (before, after) = (File("full=4"), File("full=4"));
        before.Set("global", "repo1-path", "/old");
        after.Set("global", "repo1-path", "/new");

        Assert.True(Change(s_plain, before, after, Make(s_plain, Seven).Read()).Shortens);
    }

    [Fact]
    public void An_empty_repository_has_nothing_to_lose() =>
        Assert.False(Change(s_plain, File("full=12"), File("full=4"), []).Shortens);

    [Theory]
    [InlineData("full=12", true)]
    [InlineData("", false)]
    [InlineData(null, false)]
    public void An_unreadable_repository_is_not_taken_for_an_empty_one(string? before, bool isKnown)
    {
        var change = Change(s_plain, File(before), File("full=4"), null);

        Assert.Equal((true, isKnown), (change.Shortens, change.IsKnown));
        Assert.Contains("it is unknown which backups are removed", change.Text, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("full=12", 4, true)]
    [InlineData("full=12", 12, false)]
    [InlineData(Guard, 4, true)]
    [InlineData(Guard, 7, false)]
    public void Turning_keeping_on_can_shorten_the_retention_too(string before, int full, bool shortens)
    {
        var change = Change(WithKeep(full), File(before), File(Guard), Make(s_plain, Seven).Read());

        Assert.Equal((shortens, false), (change.Shortens, change.IsHeldByRecord));
    }

    [Fact]
    public void Giving_the_retention_back_names_the_kept_sets_that_go_now_and_later()
    {
        var sets = Make(WithKeep(), "F2026-12-01=forever F2027-01-01 F2027-01-08=forever F2027-01-15").Read();
        var plain = WithKeep() with { RetentionKeep = null };

        var change = Change(plain, File(Guard), File("full=2"), sets);

        Assert.EndsWith("the kept backups 20261201-000000F, 20270108-000000F", change.KeptLoss);
        Assert.Matches("(?s)with the next backup: 20261201-000000F.*removes later: 20270108-000000F", change.Text);
        var unkept = Change(plain, File(Guard), File("full=2"), Make(WithKeep(), "F2027-01-01").Read());
        Assert.Equal((null, false, true), (unkept.KeptLoss, unkept.Shortens, unkept.ChangesRecord));
    }

    [Theory]
    [InlineData("full=30 full-type=time", "full=4 diff=3", "full=30 full-type=time")]
    [InlineData("full=12", "full=7 full-type=time", "full=12")]
    [InlineData("", "full=4", "")]
    [InlineData(null, "full=4", Guard)]
    public void Without_consent_the_new_file_gets_the_longer_retention(string? before, string after, string kept)
    {
        var (old, @new) = (File(before), File(after));
        @new.Set("s", "repo2-retention-full", "1");

        var text = new GuardChange([s_plain], "s", old, @new).WithoutRetentionOf(s_plain, new("", $"{old}", []), @new);

        Assert.Equal(Retention.In(File(kept), "s", 1), Retention.In(text, "s", 1));
        Assert.Equal(1, Retention.In(text, "s", 2).Full);
    }

    // Null is a host without the stanza.
    private static ConfigurationText File(string? limits) => ConfigurationText.Parse(limits is null
        ? ""
        : "[s]\npg1-path=/data\n[global]\n" + string.Concat(
            limits.Split(' ', StringSplitOptions.RemoveEmptyEntries).Select(limit => $"repo1-retention-{limit}\n")));

    private static RetentionChange Change(
        RepositorySettings repository, ConfigurationText before, ConfigurationText after,
        IReadOnlyList<PgBackRestBackup>? sets) => new(
        repository,
        new GuardChange([repository], "s", before, after).Of(repository),
        (sets, null),
        TimeOf("2027-01-20 12:00"));
}
