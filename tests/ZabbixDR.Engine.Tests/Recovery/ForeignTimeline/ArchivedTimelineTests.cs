using ZabbixDR.Engine.Cluster;
using ZabbixDR.Engine.PgBackRest.Repository;
using ZabbixDR.Engine.PgBackRest.Wal;
using ZabbixDR.Engine.Postgres;
using ZabbixDR.Engine.Recovery.ForeignTimeline;

namespace ZabbixDR.Engine.Tests.Recovery.ForeignTimeline;

public sealed class ArchivedTimelineTests
{
    private static readonly WalArchive s_archive = new()
    {
        Id = "17-1",
        DatabaseId = 1,
        SegmentSize = WalSegment.DefaultSize,
        Segments = new Dictionary<WalSegment, RepositoryFile>(),
        Uploading = new HashSet<WalSegment>(),
        Histories = new HashSet<int> { 2 },
        Ways = new Dictionary<int, TimelinePath> { [2] = TimelinePath.Parse("1\t0/3000000\tno target\n", 2)! },
    };

    [Theory]
    [InlineData(1, "0/2000000", "TimelineNotProvenForeign")]
    [InlineData(2, "0/4000000", "TimelineInUse")]
    [InlineData(1, "0/4000000", null)]
    public void Without_a_primary_only_a_server_that_has_left_its_history_proves_a_timeline_foreign(
        int timeline, string checkpoint, string? refusal)
    {
        var control = new ControlFile("shut down", timeline, PgLsn.Parse(checkpoint), 0, default, 16 << 20);
        var cluster = new ClusterTimeline { Servers = [new("pg-1", timeline, control.End.Lsn) { Control = control }] };

        var error = Record.Exception(() => ArchivedTimeline.RequireForeign(cluster, s_archive, 2));

        Assert.Equal(refusal, (error as DrException)?.Id ?? error?.Message);
    }

    [Fact]
    public void Where_no_server_answers_nothing_is_verified() => Assert.Equal(
        "TimelineNotProvenForeign",
        Assert.Throws<DrException>(() => ArchivedTimeline.RequireForeign(new ClusterTimeline(), s_archive, 2)).Id);
}
