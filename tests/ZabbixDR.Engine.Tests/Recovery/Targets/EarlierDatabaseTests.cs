using ZabbixDR.Engine.Backups;
using ZabbixDR.Engine.Recovery.Targets;

namespace ZabbixDR.Engine.Tests.Recovery.Targets;

public sealed class EarlierDatabaseTests
{
    private static readonly RecoveryTarget s_immediate = new(RecoveryTargetKind.Immediate, null, IsExclusive: false);

    // As after a second attempt, the earlier database has the same timeline, and reaches further on it.
    private readonly ArchivedCluster _cluster = new ArchivedCluster
    {
        Earlier = new ArchivedCluster().Write(1, 1, 1, 20).Set("old", 1, 1, 0),
    }.Write(1, 10, 31, 5).Set("new", 1, 10, 30).Leads(1, 15);

    [Fact]
    public async Task Its_windows_are_not_timelines_that_the_cluster_has_left() => Assert.Equal(
        [PgTimelineBranch.EarlierDatabase, PgTimelineBranch.Current],
        (await _cluster.ReadAsync()).Windows.Select(window => window.Branch));

    [Fact]
    public async Task The_number_of_a_timeline_means_that_of_the_running_database()
    {
        var path = (await _cluster.JudgeAsync(RecoveryTarget.Latest, timeline: 1)).Path!;

        Assert.Equal("new", path.Set.Label);
        Assert.Equal(PgTimelineBranch.Current, (await _cluster.ReadAsync()).LastSpanOf(path)!.Window.Branch);
    }

    [Fact]
    public async Task The_refusal_of_an_earlier_time_or_set_names_the_upgrade()
    {
        var time = await _cluster.JudgeAsync(RecoveryTarget.To(ArchivedCluster.At(5), exclusive: false));
        var set = await _cluster.JudgeAsync(s_immediate, set: "old");

        Assert.All([time, set], one => Assert.Contains("before a major upgrade", one.Reason, StringComparison.Ordinal));
        Assert.All([time, set], one => Assert.Matches("Restore-DrCluster -Immediate -BackupSet '?old", one.Remedy));
    }

    [Theory]
    [InlineData("old", "new")]
    [InlineData("new", null)]
    public async Task The_stanza_must_return_only_for_a_set_of_a_database_that_it_has_left(
        string label, string? superseded)
    {
        var read = (await _cluster.ReadAsync()).Read;
        var content = read.Repositories[0] with { Databases = [new(1, 0, "6", null), new(1, 1, "7", null)] };
        var path = new RecoveryPath(content.Backups.Single(set => set.Label == label), 1, "", NeedsMoreWal: false);

        var use = StanzaUse.Of(read with { Repositories = [content] }, new([], []), path);

        Assert.Equal(superseded, use.NeedsUpgrade ? use.Superseded!.Label : null);
    }

    [Theory]
    [InlineData(16, "old")]
    [InlineData(17, null)]
    public async Task A_named_set_is_restored_only_with_its_own_version(int version, string? restored)
    {
        var windows = await _cluster.ReadAsync() with { PostgresVersion = version };

        var verdict = new ChooseRecoveryPath(windows, new(s_immediate, "old", null, null), null).Choose();

        Assert.Equal(restored, verdict.Path?.Set.Label);
    }

    [Theory]
    [InlineData("old")]
    [InlineData(null)]
    public async Task A_copy_takes_a_set_of_another_version_only_by_its_name(string? set)
    {
        var windows = await _cluster.ReadAsync() with { PostgresVersion = 17 };

        var path = new ChooseRecoveryPath(windows, new(s_immediate, set, null, null) { IsForCopy = true }, null);

        Assert.Equal(set ?? "new", path.Choose().Path?.Set.Label);
    }

    [Theory]
    [InlineData("17", 0, false)]
    [InlineData("18", 2, false)]
    [InlineData("18", 1, true)]
    public void A_stanza_upgrade_needs_force_only_to_leave_backups_of_the_same_version(
        string version, int earlier, bool needsForce)
    {
        var stanza = new PgBackRestStanza
        {
            Name = "zabbix",
            Repository = 1,
            SystemIdentifier = "6",
            PostgresVersion = version,
            Backups = 2,
            EarlierBackups = earlier,
            Source = "pg-a",
        };

        Assert.Equal(needsForce, InitializeStanza.NeedsForce(stanza, 18));
    }
}
