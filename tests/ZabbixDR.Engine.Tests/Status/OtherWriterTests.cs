using ZabbixDR.Engine.Checks.Readiness;
using ZabbixDR.Engine.Observation;
using ZabbixDR.Engine.Observation.History;
using ZabbixDR.Engine.PgBackRest.Info;
using ZabbixDR.Engine.PgBackRest.Repository;
using ZabbixDR.Engine.PgBackRest.Wal;
using ZabbixDR.Engine.Status;
using ZabbixDR.Engine.Tests.Observation;
using ZabbixDR.Engine.Tests.Recovery.Targets;
using static ZabbixDR.Engine.Tests.Recovery.Targets.ArchivedCluster;

namespace ZabbixDR.Engine.Tests.Status;

public sealed class OtherWriterTests
{
    private static readonly TimelinePath s_second = TimelinePath.Parse($"1 {Lsn(4, 0x8000)}", 2)!;

    public static TheoryData<bool> Layouts => [false, true];

    [Theory]
    [MemberData(nameof(Layouts))]
    public void A_backup_outside_the_primarys_history_is_not_usable(bool isCluster)
    {
        var state = With(isCluster, s_second, set => set with { Timeline = 1, LsnStop = $"{Lsn(9)}" });

        Assert.Empty(Repositories.UsableSets(state));
        Assert.Equal("There is no backup of the database", ScenarioRules.Of(state).Title);
    }

    [Theory]
    [MemberData(nameof(Layouts))]
    public void A_replaced_server_is_told_so_and_gets_no_command_that_changes_anything(bool isCluster)
    {
        var record = HistoryRecord.Of(s_second).Annotations.ToDictionary();

        var state = With(isCluster, TimelinePath.Alone(1), set => set with { Annotations = record });

        var scenario = ScenarioRules.Of(state);
        Assert.StartsWith("Another server has replaced", scenario.Title);
        Assert.Contains("Invoke-PgBackRestBackup Full -Repository 1 -TakeOver", scenario.Decision);
        Assert.Null(scenario.Next);
    }

    [Theory]
    [MemberData(nameof(Layouts))]
    public void The_scenario_names_a_second_writer(bool isCluster)
    {
        SecondWriter[] writers = [new(1, 1, "the backup STALE", At(30))];

        var scenario = ScenarioRules.Of(new(Healthy(isCluster).Readings with { SecondWriters = new(writers) }));

        Assert.Equal("Another server writes into the stanza", scenario.Title);
        Assert.Equal("Invoke-PgBackRestBackup Full -Repository 1", scenario.Next);
    }

    // Timeline 2 begins in minute 10.
    [Theory]
    [InlineData(8, 9, null, "")]
    [InlineData(11, 9, null, "the backup OLD")]
    [InlineData(8, 11, null, "the WAL segment 000000010000000000000007")]
    [InlineData(11, 11, 12, "")]
    [InlineData(11, 13, 12, "the WAL segment 000000010000000000000007")]
    public void What_the_old_timeline_got_counts_after_the_fork_and_the_newest_own_backup(
        int backup, int wal, int? own, string found)
    {
        var archive = new ArchivedCluster().Set("FIRST", 1, 2, 1).Set("OLD", 1, 6, backup);
        var sets = (own is { } minute ? archive.Set("OWN", 2, 5, minute) : archive).Content().Backups;
        RepositoryFile[] files =
        [
            new("17-1/00000002.history", 1, At(10)),
            new($"17-1/0000000100000000/000000010000000000000007-{new string('a', 40)}.zst", 1, At(wal)),
            new($"17-1/0000000200000000/000000020000000000000005-{new string('a', 40)}.zst", 1, At(20)),
        ];

        var writers = SecondWriter.Candidates(HistoryRecord.Mark(sets, s_second), s_second, new ArchiveEnds(files));

        Assert.Equal(found, string.Concat(writers.Select(one => one.Writer.What)));
    }

    [Theory]
    [InlineData(null, "", 1, "version=1,timeline=1")]
    [InlineData("version=1,timeline=2,1=0/50", "", 1, null)]
    [InlineData("version=1,timeline=2,1=0/50", "1 0/70", 2, null)]
    [InlineData("version=1,timeline=2,1=0/50", "1 0/70", 3, null)]
    [InlineData("version=1,timeline=2,1=0/50", "", 2, "version=1,timeline=2,1=0/50")]
    [InlineData("version=1,timeline=2,1=0/50", "1 0/50\n2 1/A0", 10, "version=1,timeline=10,1=0/50,2=1/A0")]
    [InlineData("version=2,timeline=2", "", 2, null)]
    public void Only_a_server_that_continues_the_recorded_history_is_in_service(
        string? recorded, string history, int timeline, string? next) => Assert.Equal(
        next,
        HistoryRecord.For(TimelinePath.Parse(history, timeline)!, recorded is null ? null : new(recorded))?.Text);

    private static DeploymentState Healthy(bool isCluster) => isCluster ? new SampleDeployment() : SampleServer.Running;

    private static DeploymentState With(
        bool isCluster, TimelinePath path, Func<PgBackRestBackup, PgBackRestBackup> change)
    {
        var state = Healthy(isCluster);
        var content = state.Backups.Value! with
        {
            Backups = [.. state.Backups.Value.Backups.Select(change)],
            Repositories = [1],
        };
        return new(state.Readings with { Backups = new(HistoryInService.With(content, path, state.Topology)) });
    }
}
