using System.IO.Compression;
using ZabbixDR.Engine.Backups.Keeping;
using ZabbixDR.Engine.Checks.Readiness.Backups;
using ZabbixDR.Engine.Configuration.Archive;
using ZabbixDR.Engine.Nodes.Secrets;
using ZabbixDR.Engine.PgBackRest;
using ZabbixDR.Engine.PgBackRest.Repository;
using ZabbixDR.Engine.Tests.Recovery.Targets;
using static ZabbixDR.Engine.Tests.Backups.Keeping.ModelRepository;

namespace ZabbixDR.Engine.Tests.Backups.Keeping;

/// <summary>The sets are written as in <see cref="ExpiryCaseTests"/>, and numbered from 0.</summary>
public sealed class KeptLossTests
{
    private const string Months = "F2026-11-01 F2026-12-01 F2026-12-08 F2027-01-15";
    private static readonly RepositorySettings s_monthly = WithKeep() with { RetentionMonthly = 3 };

    [Theory]
    [InlineData(Months, new[] { 0 }, new[] { 0 })]
    [InlineData(Months, new[] { 2 }, new int[0])]
    [InlineData(Months, new[] { 0, 1, 2, 3 }, new[] { 0, 1, 3 })]
    [InlineData("F2027-01-01 F2027-01-02 I2027-01-03=forever F2027-01-15", new[] { 1, 2 }, new[] { 1, 2 })]
    [InlineData("F2027-01-01 F2027-01-02=2027-02-01 F2027-01-15", new[] { 1 }, new[] { 1 })]
    public void A_kept_set_is_reported_after_backup_info_has_dropped_it(string sets, int[] gone, int[] reported)
    {
        var repository = ExpiryCaseTests.Make(s_monthly, sets);
        var (record, all) = (new KeptRecord(TextOf(repository)), repository.Sets.ToList());
        repository.Sets.RemoveAll(set => gone.Contains(all.IndexOf(set)));

        Assert.Equal(reported.Select(index => all[index].Label), Lost(record, repository));
    }

    [Fact]
    public void An_ordinary_expiry_is_no_loss_although_no_node_has_noted_it()
    {
        var repository = ExpiryCaseTests.Make(s_monthly, $"F2026-10-01=2027-01-31 {Months}");
        var record = new KeptRecord(TextOf(repository));
        repository.Now = TimeOf("2027-02-01");
        repository.Take('F');
        repository.Sets.RemoveRange(0, 2);

        Assert.Empty(Lost(record, repository));
    }

    [Fact]
    public void A_shorter_retention_counts_once_it_is_installed_and_a_longer_one_misses_nothing_that_expired()
    {
        var repository = ExpiryCaseTests.Make(s_monthly, Months);
        var (text, label) = (TextOf(repository), repository.Sets[0].Label);
        repository.Sets.RemoveAt(0);
        var shortened = ExpiryCaseTests.Make(s_monthly with { RetentionMonthly = 2 }, Months);
        shortened.Sets.RemoveAt(0);

        Assert.Empty(Lost(new KeptRecord(text), shortened));
        Assert.Single(Lost(new KeptRecord(text), repository, shortened.Settings));
        Assert.Empty(Lost(new KeptRecord($"1 9999999999 1 {label} set expired\n", text), repository));
    }

    [Fact]
    public void What_expired_while_keeping_was_off_is_no_loss_once_it_is_on_again()
    {
        var repository = ExpiryCaseTests.Make(s_monthly, $"F2026-10-01=forever {Months}");
        var record = new KeptRecord(TextOf(repository));
        repository.Sets.RemoveRange(0, 2);
        record.Forget(2);
        Assert.Equal(2, Lost(record, repository).Count());

        record.Forget(1);

        record = new KeptRecord(TextOf(repository, TextOf(record)));
        Assert.Empty(Lost(record, repository));
        repository.Sets.RemoveAt(0);
        Assert.Single(Lost(record, repository));
    }

    [Fact]
    public void A_node_that_was_down_when_a_mark_was_removed_does_not_bring_it_back()
    {
        var repository = ExpiryCaseTests.Make(WithKeep(), "F2027-01-01=forever F2027-01-15");
        var outdated = TextOf(repository);
        repository.Sets[0].Annotations.Clear();
        var record = new KeptRecord(outdated);
        record.Note(repository.Read()[0], [], isMarkIntended: true);
        var current = TextOf(record);
        repository.Sets.RemoveAt(0);

        Assert.Single(Lost(new KeptRecord(outdated), repository));
        Assert.Empty(Lost(new KeptRecord(current, outdated), repository));
        Assert.Empty(Lost(new KeptRecord(outdated, current), repository));
    }

    // pgBackRest has the marks only in backup.info. A set that it adds to that file again has lost its mark.
    [Theory]
    [InlineData("forever", null, true)]
    [InlineData("2999-01-01", "2001-01-01", true)]
    [InlineData("2001-01-01", null, false)]
    public void A_set_that_expires_because_it_has_lost_its_mark_is_reported(string mark, string? left, bool isReported)
    {
        var repository = ExpiryCaseTests.Make(WithKeep(), $"F2027-01-01={mark} F2027-01-15");
        var (text, set) = (TextOf(repository), repository.Sets[0]);
        set.Annotations.Clear();
        if (left is not null)
        {
            set.Annotations["zabbixdr-keep"] = left;
        }

        text = $"{TextOf(repository, text)}1 9999999999 1 {set.Label} set expired\n";
        repository.Sets.Remove(set);

        Assert.Equal(isReported ? [set.Label] : [], Lost(new KeptRecord(text), repository));
    }

    [Fact]
    public void A_lost_mark_is_reported_while_the_set_exists_until_that_is_accepted()
    {
        var repository = ExpiryCaseTests.Make(WithKeep(), "F2027-01-01=forever F2027-01-15");
        var text = TextOf(repository);
        repository.Sets[0].Annotations.Clear();
        var record = new KeptRecord(TextOf(repository, text));
        var content = new ArchivedCluster().Write(1, 1, 0, 1).Content() with { Backups = repository.Read() };

        AcceptKeptLoss.Accept(record, [Assert.Single(Losses())], content.Backups, [WithKeep()], repository.Now);

        Assert.Empty(Losses());

        IEnumerable<KeptLoss> Losses() => KeptLoss.InRepositories(record, [content], [WithKeep()], repository.Now);
    }

    [Fact]
    public void A_loss_outlasts_later_updates_until_it_is_accepted()
    {
        var repository = ExpiryCaseTests.Make(s_monthly, Months);
        var (text, set) = (TextOf(repository), repository.Read()[0]);
        repository.Sets.RemoveAt(0);
        var record = new KeptRecord(TextOf(repository, text));
        Assert.Equal([set.Label], Lost(record, repository));

        record.Accept(set, KeptPart.Set);

        Assert.Empty(Lost(new KeptRecord(TextOf(record)), repository));
    }

    [Fact]
    public void Accepting_one_loss_neither_hides_another_nor_brings_up_a_set_that_was_never_kept()
    {
        var repository = ExpiryCaseTests.Make(s_monthly, Months);
        var sets = repository.Read();
        var record = new KeptRecord(
            TextOf(repository), $"1 1 1 {sets[2].Label} set {sets[2].StoppedAt.ToUnixTimeSeconds()} - -\n");
        repository.Sets.RemoveRange(0, 3);

        AcceptKeptLoss.Accept(
            record, [new(sets[1], KeptPart.Set, "", "")], repository.Read(), [s_monthly], repository.Now);

        Assert.Equal([sets[0].Label], Lost(record, repository));
    }

    [Fact]
    public void The_sets_of_a_repository_that_has_left_the_topology_are_named()
    {
        var repository = ExpiryCaseTests.Make(s_monthly, Months);
        var record = new KeptRecord(TextOf(repository));

        Assert.Equal(3, KeptLoss.InRepositories(record, [], [s_monthly with { Number = 2 }], repository.Now).Count());
        Assert.Empty(KeptLoss.InRepositories(record, [], [s_monthly], repository.Now));
    }

    [Theory]
    [InlineData("backup.manifest", 9, null)]
    [InlineData("backup.manifest.copy", 9, "has lost backup.manifest, so the next backup deletes it")]
    [InlineData("pg_data", 9, "has lost its folder or its manifest")]
    [InlineData("backup.manifest", 2, "cannot be restored: its WAL segment 000000010000000000000002 is gone")]
    public async Task A_listed_set_needs_its_manifest_and_its_own_WAL(string file, int lost, string? what)
    {
        var cluster = new ArchivedCluster().Write(1, 1, 0, 12).Set("kept", 1, 2, 1).Set("new", 1, 8, 7);
        var content = (await cluster.ExpireBefore("new").Lose(1, lost).ReadAsync()).Read.Repositories[0];
        var path = $"kept/{file}";
        var files = new Dictionary<string, RepositoryFile> { [path] = new(path, 1, default) };
        content = content with { Manifests = files };

        Assert.Equal(what, KeptLoss.InRepositories(new(), [content], [WithKeep()], default).SingleOrDefault()?.What);
    }

    [Theory]
    [InlineData("", null)]
    [InlineData("2026-10-01 2026-10-30 2026-11-02", "2026-10-30")]
    [InlineData("2026-11-09 2026-11-03", "2026-11-03")]
    public void The_record_has_the_archive_that_the_retention_keeps_for_a_set(string archives, string? expected)
    {
        var (record, set) = (new KeptRecord(), ExpiryCaseTests.Make(s_monthly, Months).Read()[0]);

        record.Note(set, [.. archives.Split(' ', StringSplitOptions.RemoveEmptyEntries).Select(TimeOf)]);
        record.Note(set, []);

        Assert.Equal(expected is null ? null : TimeOf(expected), new KeptRecord(TextOf(record)).ArchiveOf(set));
    }

    [Theory]
    [InlineData("CryptoError: cipher header invalid", CheckStatus.Fail)]
    [InlineData("Permission denied", CheckStatus.Error)]
    public void Only_a_wrong_passphrase_makes_an_unreadable_repository_a_loss(string message, CheckStatus status)
    {
        var sets = ExpiryCaseTests.Make(s_monthly, "F2027-01-15").Read();
        var failure = PgBackRestErrors.RepositoryUnreadable("a", "zabbix", 1, message);

        var row = Assert.Single(KeptBackupsPresent.OfUnread(new(null, [], [failure], null), sets));

        Assert.Equal(status, row.Status);
        Assert.Contains(sets[0].Label, row.Finding, StringComparison.Ordinal);
    }

    [Fact]
    public void Format_1_is_read_and_other_lines_are_ignored()
    {
        var record = new KeptRecord(
            """
            1 1799149000 1 20270105-113000F set 1799148610 - forever
            1 1799149000 1 20270105-113000F archive 1799148700
            1 1799149100 1 20270105-113000F accepted-wal yes
            1 1799149200 1 20270105-113000F archive expired
            2 1799149300 1 20270105-113000F set expired
            1 1799149400 1 20270105-113000F set 1799148610 - for
            """);

        var set = Assert.Single(KeptLoss.Unlisted(record, [], [WithKeep()], default));
        Assert.Equal((PgBackRestKeep.Protected, 1799148700), (set.KeptAs, record.ArchiveOf(set)?.ToUnixTimeSeconds()));
        Assert.True(record.IsAccepted(set, KeptPart.Wal));
    }

    [Fact]
    public async Task The_first_block_of_an_archive_tells_whether_the_key_fits()
    {
        using var folder = new StandInPrograms();
        var (path, key) = (Path.Combine(folder.Folder, "a.tar.gz.enc"), new Secret(new string('a', 32)));
        await using (var file = File.Create(path))
        {
            await ArchiveSeal.WriteAsync(file, key, WriteAsync, default);
        }

        Assert.True(await ConfigurationArchiveFile.KeyFitsAsync(path, key, default));
        Assert.False(await ConfigurationArchiveFile.KeyFitsAsync(path, new Secret(new string('b', 32)), default));
        Assert.False(await ConfigurationArchiveFile.KeyFitsAsync(path, null, default));

        static async Task WriteAsync(Stream stream)
        {
            await using var gzip = new GZipStream(stream, CompressionLevel.Fastest, leaveOpen: true);
            await gzip.WriteAsync(new byte[100]);
        }
    }

    private static string TextOf(KeptRecord record) => string.Concat(record.Lines.Select(line => $"{line}\n"));

    private static string TextOf(ModelRepository repository, string before = "")
    {
        var record = new KeptRecord(before);
        repository.Read().ToList().ForEach(set => record.Note(set, []));
        return TextOf(record);
    }

    private static IEnumerable<string> Lost(
        KeptRecord record, ModelRepository repository, RepositorySettings? own = null) =>
        KeptLoss.Unlisted(record, repository.Read(), [own ?? repository.Settings], repository.Now)
            .Select(set => set.Label);
}
