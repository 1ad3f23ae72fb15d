using ZabbixDR.Engine.Patroni;
using ZabbixDR.Engine.Patroni.Promotion;

namespace ZabbixDR.Engine.Tests.Patroni.Promotion;

public sealed class PromotionRulesTests
{
    private static readonly DcsKeys s_keys = new() { Timeline = 5, LeaderPosition = 900, SystemIdentifier = "7" };

    private static readonly PatroniMember s_primary = new()
    {
        Name = "pg-a",
        Role = PatroniRole.Leader,
        State = PatroniState.Running,
        IsAnswering = true,
        IsPrimary = true,
        Timeline = 5,
        Lsn = new PgLsn(800),
        SystemIdentifier = "7",
    };

    [Fact]
    public void A_primary_on_the_newest_timeline_takes_the_lock_again_despite_its_tags() =>
        Assert.Empty(Against(s_primary with { NoFailover = true }));

    [Fact]
    public void A_primary_on_an_older_timeline_is_refused()
    {
        var obstacle = Assert.Single(Against(s_primary with { Timeline = 4 }));

        Assert.Equal("it is a primary on timeline 4, and the cluster has reached timeline 5", obstacle.Reason);
    }

    [Fact]
    public void A_paused_cluster_does_not_compare_timelines() =>
        Assert.Empty(Against(s_primary with { Timeline = 4 }, isPaused: true));

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_primary_of_another_database_is_refused(bool isPaused) => Assert.Equal(
        ObstacleKind.Faulty, Assert.Single(Against(s_primary with { SystemIdentifier = "8" }, isPaused)).Kind);

    [Theory]
    [InlineData(4, false)]
    [InlineData(5, true)]
    public void Only_a_primary_on_the_newest_timeline_is_preferred_to_a_standby(int timeline, bool isPreferred)
    {
        var standby = s_primary with
        {
            Name = "pg-b",
            Role = PatroniRole.Replica,
            IsPrimary = false,
            Lsn = new PgLsn(900),
        };

        var obstacles = Against(standby, other: s_primary with { Timeline = timeline });

        Assert.Equal(isPreferred, obstacles.Any(obstacle => obstacle.Kind == ObstacleKind.Rival));
    }

    private static IReadOnlyList<PromotionObstacle> Against(
        PatroniMember member, bool isPaused = false, PatroniMember? other = null)
    {
        PatroniMember[] members = other is null ? [member] : [member, other];
        var cluster = new PatroniCluster
        {
            Scope = "zabbix",
            Members = members,
            Paused = isPaused,
            SynchronousMode = PatroniSynchronousMode.Off,
            ObservedAt = DateTimeOffset.UnixEpoch,
        };
        return new PromotionRules(cluster, s_keys, members).Against(member);
    }
}
