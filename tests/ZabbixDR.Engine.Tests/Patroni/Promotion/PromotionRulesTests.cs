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

    [Theory]
    [InlineData("north", 900, 9, false)]
    [InlineData("south", 900, 1, true)]
    [InlineData("south", 901, 1, true)]
    [InlineData("south", 899, 9, false)]
    [InlineData("east", 900, 9, true)]
    [InlineData("east", 900, 1, false)]
    public void At_the_same_position_the_site_of_the_leader_counts_before_the_priority(
        string site, long position, int priority, bool isPreferred)
    {
        var keys = DcsKeys.Parse(new Dictionary<string, string>
        {
            ["status"] = $$"""{"optime":900,"current_site":"{{site}}"}""",
            ["members/pg-n"] = """{"site":"north"}""",
            ["members/pg-s"] = """{"site":"south"}""",
        });
        var north = s_primary with { Name = "pg-n", IsPrimary = false, Lsn = new PgLsn(900), FailoverPriority = 5 };
        var south = north with { Name = "pg-s", Lsn = new PgLsn(position), FailoverPriority = priority };

        Assert.Equal(isPreferred, Against(north, false, south, keys).Any(one => one.Kind == ObstacleKind.Rival));
        Assert.Equal(!isPreferred, Against(south, false, north, keys).Any(one => one.Kind == ObstacleKind.Rival));
    }

    [Theory]
    [InlineData("{}", 40)]
    [InlineData("""{"primary_race_backoff":0}""", 40)]
    [InlineData("""{"primary_race_backoff":300}""", 50)]
    public void A_backoff_delays_the_race_by_one_loop_if_the_primary_is_gone(string configuration, int seconds) =>
        Assert.Equal(
            TimeSpan.FromSeconds(seconds),
            PromotionRules.TimeToRace(
                TimeSpan.FromSeconds(30), TimeSpan.FromSeconds(10), new() { Configuration = configuration }));

    private static IReadOnlyList<PromotionObstacle> Against(
        PatroniMember member, bool isPaused = false, PatroniMember? other = null, DcsKeys? keys = null)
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
        return new PromotionRules(cluster, keys ?? s_keys, members).Against(member);
    }
}
