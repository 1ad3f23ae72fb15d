using ZabbixDR.Engine.Configuration.Store;
using ZabbixDR.Engine.Nodes;
using ZabbixDR.Engine.Store;

namespace ZabbixDR.Engine.Tests.Configuration.Store;

public sealed class ConfigurationRetentionTests
{
    private static readonly DateTimeOffset s_now = new(2026, 3, 14, 3, 0, 0, TimeSpan.Zero);
    private readonly List<string> _tested = [];

    [Fact]
    public async Task The_newest_complete_archive_stays_whatever_its_age_and_so_does_the_newest_usable_one()
    {
        var result = await ChooseAsync(
            30, null, "40 Damaged", "41 Partial", "50 Partial", "60 Complete", "70 Complete");

        Assert.Equal(["70", "50", "40"], Names(result.Removable));
        Assert.Equal(["60", "41"], Names(result.Spared));
        Assert.Empty(result.Failures);
    }

    [Fact]
    public async Task Only_as_many_are_read_as_are_needed()
    {
        await ChooseAsync(30, null, "0 Complete", "40 Complete", "41 Complete");

        Assert.Equal(["0"], _tested);
    }

    [Fact]
    public async Task Where_none_can_be_used_all_stay()
    {
        var result = await ChooseAsync(30, null, "1 Damaged", "40 Damaged");

        Assert.Empty(result.Removable);
        Assert.Equal("ConfigurationBackupNoneUsable", Assert.Single(result.Failures).Id);
    }

    [Fact]
    public async Task Damaged_ones_do_not_count_among_those_to_keep()
    {
        var result = await ChooseAsync(0, 2, "1 Complete", "2 Damaged", "3 Complete", "4 Complete", "5 Damaged");

        Assert.Equal(["5", "4"], Names(result.Removable));
    }

    [Fact]
    public async Task One_from_the_future_is_the_last_one_and_makes_no_newer_one_removable()
    {
        var result = await ChooseAsync(0, 3, "1 Complete", "2 Complete", "-3000 Complete");

        Assert.Empty(result.Removable);
    }

    [Fact]
    public async Task KeepLast_removes_no_archive_from_the_future_and_none_of_the_same_second()
    {
        DrConfigurationBackup[] kept =
            [Backup("01 Complete"), Backup("1 Complete"), Backup("2 Complete"), Backup("-30000 Complete")];

        var result = await Rules().ChooseAsync(kept, null, null, keepLast: 1, CancellationToken.None);

        Assert.Equal(["2"], Names(result.Removable));
    }

    [Fact]
    public async Task Each_place_keeps_its_own()
    {
        var kept = new[] { Backup("1 Complete"), Backup("40 Complete") with { Node = "etcd-1" } };

        var result = await Rules().ChooseAsync(kept, null, s_now.AddDays(-30), null, CancellationToken.None);

        Assert.Empty(result.Removable);
        Assert.Equal("etcd-1", Assert.Single(result.Spared).Node);
    }

    [Fact]
    public async Task A_needed_archive_stays_in_every_place()
    {
        var kept = new[] { Backup("1 Complete"), Backup("40 Complete"), Backup("41 Complete") };
        kept = [.. kept, .. kept.Select(backup => backup with { Node = "etcd-1" })];

        var result = await Rules("40").ChooseAsync(kept, null, s_now.AddDays(-30), null, CancellationToken.None);

        Assert.Equal(["40", "40"], Names(result.Spared));
        Assert.Equal(["41", "41"], Names(result.Removable));
    }

    [Fact]
    public async Task A_repository_keeps_the_last_archive_before_each_backup_and_a_complete_one_before_the_oldest()
    {
        string[] kept = ["1 Complete", "35 Complete", "41 Complete", "51 Partial", "52 Complete", "53 Complete"];
        var rules = new ConfigurationRetention([], (backup, _) => Task.FromResult(backup))
        {
            Repository = _ => new BackupTimes(s_now.AddDays(-50), s_now.AddDays(-40)),
        };

        var result = await rules.ChooseAsync([.. kept.Select(Backup)], null, s_now.AddDays(-30), null, default);

        Assert.Equal(["53", "35"], Names(result.Removable));
    }

    [Theory]
    [InlineData(null)]
    [InlineData("etcd-1")]
    public async Task Every_place_keeps_a_complete_archive_from_before_each_kept_set(string? node)
    {
        string[] kept =
        [
            "1 Complete", "35 Complete", "41 Partial", "42 Damaged", "43 Complete", "44 Complete", "91 Complete",
            "92 Complete",
        ];

        var result = await ChooseForKeptSetsAsync(kept.Select(text => Backup(text) with { Node = node }), 40, 90);

        Assert.Equal(["92", "44", "42", "35"], Names(result.Removable));
    }

    [Fact]
    public async Task A_kept_set_from_before_all_complete_archives_keeps_the_first_complete_one()
    {
        string[] kept = ["1 Complete", "35 Complete", "41 Complete", "42 Partial"];

        var result = await ChooseForKeptSetsAsync(kept.Select(Backup), 90, 91);

        Assert.Equal(["35"], Names(result.Removable));
        Assert.Equal(_tested.Distinct(), _tested);
    }

    [Fact]
    public async Task No_archive_is_removed_if_the_kept_sets_cannot_be_read()
    {
        var rules = new ConfigurationRetention([], TestAsync)
        {
            KeptSetTimes = () => throw Observation.SampleAnswers.Silence,
        };

        var result = await rules.ChooseAsync(
            [Backup("1 Complete"), Backup("40 Complete")], null, s_now.AddDays(-30), null, default);

        Assert.Empty(result.Removable);
        Assert.Equal("ConfigurationKeptSetsUnknown", Assert.Single(result.Failures).Id);
    }

    private static IEnumerable<string> Names(IEnumerable<DrConfigurationBackup> backups) =>
        backups.Select(backup => backup.Path);

    private static DrConfigurationBackup Backup(string text) => new()
    {
        Path = text.Split(' ')[0],
        CreatedAt = s_now.AddDays(-int.Parse(text.Split(' ')[0], System.Globalization.CultureInfo.InvariantCulture)),
        Size = 1,
        Status = Enum.Parse<DrConfigurationBackupStatus>(text.Split(' ')[1]),
    };

    private ConfigurationRetention Rules(params string[] needed) => new(needed, TestAsync);

    private Task<DrConfigurationBackup> TestAsync(DrConfigurationBackup backup, CancellationToken cancellation)
    {
        _tested.Add(backup.Path);
        return Task.FromResult(backup);
    }

    private Task<RetentionResult<DrConfigurationBackup>> ChooseForKeptSetsAsync(
        IEnumerable<DrConfigurationBackup> archives, params int[] ages)
    {
        IReadOnlyList<DateTimeOffset> times = [.. ages.Select(days => s_now.AddDays(-days))];
        return new ConfigurationRetention([], TestAsync) { KeptSetTimes = () => Task.FromResult(times) }
            .ChooseAsync([.. archives], null, s_now.AddDays(-30), null, CancellationToken.None);
    }

    private Task<RetentionResult<DrConfigurationBackup>> ChooseAsync(
        int days, int? keepLast, params string[] backups) =>
        Rules().ChooseAsync(
            [.. backups.Select(Backup)], null, s_now.AddDays(-days), keepLast, CancellationToken.None);

    private sealed class BackupTimes(params DateTimeOffset[] times) : IRepositoryPlace
    {
        public string Name => "repository#1";

        public Task<IReadOnlyList<DateTimeOffset>> ListBackupTimesAsync(CancellationToken cancellation) =>
            Task.FromResult<IReadOnlyList<DateTimeOffset>>(times);

        public Task<IReadOnlyList<PlacedFile>> ListAsync(CancellationToken cancellation) =>
            throw new NotSupportedException();

        public Task<FileStream> OpenAsync(string path, CancellationToken cancellation) =>
            throw new NotSupportedException();

        public Task<string> PutAsync(
            string name, Stream content, ChangePermit permit, CancellationToken cancellation) =>
            throw new NotSupportedException();

        public Task RemoveAsync(string path, ChangePermit permit, CancellationToken cancellation) =>
            throw new NotSupportedException();
    }
}
