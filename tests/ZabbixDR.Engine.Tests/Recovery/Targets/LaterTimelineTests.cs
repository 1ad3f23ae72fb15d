using ZabbixDR.Engine.Backups;
using ZabbixDR.Engine.Recovery.Targets;

namespace ZabbixDR.Engine.Tests.Recovery.Targets;

/// <summary>A rebuild has begun timeline 2, and the old host has come back and gone on with timeline 1.</summary>
public sealed class LaterTimelineTests
{
    [Fact]
    public async Task A_rebuild_stops_if_no_backup_leads_to_a_later_timeline()
    {
        var archive = Rebuilt(new ArchivedCluster()).Set("STALE", 1, 7, 21);

        var verdict = await archive.JudgeAsync(RecoveryTarget.Latest, newHost: "db");

        Assert.True(verdict.IsAmbiguous);
        Assert.StartsWith("the archive has the later timeline 2, and no backup set leads to it", verdict.Reason);
        Assert.EndsWith("add -TargetTimeline 1.", verdict.Remedy);
        Assert.Equal("STALE", (await archive.JudgeAsync(RecoveryTarget.Latest, 1, newHost: "db")).Path?.Set.Label);
    }

    [Fact]
    public async Task A_rebuild_follows_the_timeline_in_service_although_the_old_host_has_the_newest_backup()
    {
        var archive = Rebuilt(WithSet()).InService(2).Set("STALE", 1, 7, 21);

        var path = (await archive.JudgeAsync(RecoveryTarget.Latest, newHost: "db")).Path;

        Assert.Equal(("FIRST", 2), (path?.Set.Label, path?.Timeline));
    }

    [Fact]
    public async Task Without_a_record_a_newer_backup_of_a_lower_timeline_decides_nothing()
    {
        var verdict = await Rebuilt(WithSet()).Set("STALE", 1, 7, 21).JudgeAsync(RecoveryTarget.Latest, newHost: "db");

        Assert.True(verdict.IsAmbiguous);
    }

    [Fact]
    public async Task The_backup_of_a_test_restore_does_not_outweigh_the_record()
    {
        var archive = WithSet().InService(1).Write(1, 2, 1, 5).Fork(1, 4, 2).Write(2, 4, 10, 3).Set("TEST", 2, 5, 11);

        Assert.True((await archive.JudgeAsync(RecoveryTarget.Latest, newHost: "db")).IsAmbiguous);
    }

    [Fact]
    public async Task A_recovery_of_the_replaced_server_asks_for_the_timeline()
    {
        var verdict = await Rebuilt(WithSet()).InService(2).Leads(1, 9).JudgeAsync(RecoveryTarget.Latest);

        Assert.StartsWith("the repository has timeline 2 in service", verdict.Reason);
        Assert.Equal(2, Assert.IsType<OtherPath.Timeline>(verdict.Instead).Number);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_timeline_that_only_pg_wal_has_is_reached_through_its_ancestor(bool hasControlFile)
    {
        var archive = Rebuilt(WithSet()).Set("SECOND", 2, 5, 11);
        var history = archive.Unarchived(2, 6, 3);
        archive.Cluster = new() { Servers = hasControlFile ? [new("db", 3, ArchivedCluster.Lsn(8))] : [] };
        var read = new RepositoriesRead(null, [archive.Content()], [], null) { Cluster = archive.Cluster };
        Assert.True((await archive.JudgeAsync(RecoveryTarget.Latest)).IsAmbiguous);
        Assert.Equal(3, UnarchivedTimeline.Find(read));

        archive.Cluster = UnarchivedTimeline.AtAncestor(read, "db", history).Cluster;

        Assert.Equal(2, (await archive.JudgeAsync(RecoveryTarget.Latest)).Path?.Timeline);
        Assert.Null((await archive.ReadAsync()).Later);
    }

    private static ArchivedCluster WithSet() => new ArchivedCluster().Set("FIRST", 1, 2, 1);

    private static ArchivedCluster Rebuilt(ArchivedCluster archive) =>
        archive.Write(1, 2, 1, 3).Fork(1, 4, 2).Write(2, 4, 10, 3).Write(1, 5, 19, 4);
}
