using ZabbixDR.Engine.Checks.Readiness.Backups;
using ZabbixDR.Engine.Checks.Readiness.Cluster;
using ZabbixDR.Engine.Checks.Readiness.Etcd;
using ZabbixDR.Engine.Postgres;
using ZabbixDR.Engine.Tests.Observation;
using static ZabbixDR.Engine.Tests.Observation.SampleDeployment;

namespace ZabbixDR.Engine.Tests.Checks.Readiness;

public sealed class ClusterChecksTests
{
    private static readonly SampleDeployment s_healthy = new();

    [Fact]
    public void Etcd_must_survive_the_loss_of_one_more_member()
    {
        SampleDeployment[] weak =
        [
            s_healthy.Without("etcd-1"),
            s_healthy.Without("etcd-1", "etcd-2"),
            s_healthy with { HasUnstartedVoter = true },
            s_healthy with { RepairedOn = "etcd-1" },
            s_healthy with { RepairedOn = "etcd-1", Off = ["etcd-2", "etcd-3"] },
        ];

        Assert.Equal(CheckStatus.Pass, new EtcdMajority().First(s_healthy).Status);
        Assert.All(weak, sample => Assert.Equal(CheckStatus.Fail, new EtcdMajority().First(sample).Status));
    }

    [Fact]
    public void A_member_of_etcd_that_runs_and_answers_late_is_not_called_lost()
    {
        var silent = s_healthy.Without("etcd-1").Readings.Etcd;

        var check = new EtcdMajority().First(s_healthy.Where(readings => readings with { Etcd = silent }));

        Assert.Equal(CheckStatus.Error, check.Status);
        Assert.StartsWith("etcd-1", check.Finding, StringComparison.Ordinal);
    }

    [Fact]
    public void A_standby_that_may_not_lead_is_none()
    {
        Assert.Equal(CheckStatus.Pass, new ClusterCandidate().First(s_healthy).Status);
        Fails(s_healthy with { StandbyStatus = """ "tags": { "nofailover": true } """ }, "nofailover");
        Fails(s_healthy with { StandbyState = "running" }, "is not streaming");
        Fails(s_healthy with { Lag = 2 << 20 }, "behind");
        Fails(s_healthy.Without(B), "no standby");

        static void Fails(SampleDeployment sample, string finding)
        {
            var check = new ClusterCandidate().First(sample);
            Assert.Equal(CheckStatus.Fail, check.Status);
            Assert.Contains(finding, check.Finding, StringComparison.Ordinal);
        }
    }

    [Theory]
    [InlineData("on", CheckStatus.Pass)]
    [InlineData("remote_write", CheckStatus.Pass)]
    [InlineData("local", CheckStatus.Fail)]
    [InlineData(null, CheckStatus.Error)]
    public void A_standby_is_synchronous_only_if_commits_wait_for_it(string? setting, CheckStatus expected)
    {
        var commits = setting is null ? null : new CommitSettings(setting, [], []);
        var state = s_healthy.Where(
            A, one => one with { Facts = new(one.Facts.Value! with { Commits = new(commits) }) });

        Assert.Equal(expected, new ClusterSyncStandby().First(state).Status);
    }

    [Theory]
    [InlineData(true, CheckStatus.Pass)]
    [InlineData(false, CheckStatus.Warn)]
    public void A_database_without_checksums_is_reported(bool has, CheckStatus expected)
    {
        var state = s_healthy.Where(A, one => one with { Facts = new(one.Facts.Value! with { HasChecksums = has }) });

        Assert.Equal(expected, new PageChecksums().First(state).Status);
    }

    [Theory]
    [InlineData(10, CheckStatus.Pass)]
    [InlineData(60, CheckStatus.Warn)]
    [InlineData(0, CheckStatus.Warn)]
    public void A_dead_standby_must_not_hold_up_the_primary(int seconds, CheckStatus expected) =>
        Assert.Equal(expected, WalSenderTimeout.Evaluate("a", TimeSpan.FromSeconds(seconds)).Status);

    [Fact]
    public void Where_Patroni_reports_no_streaming_PostgreSQL_decides()
    {
        var old = s_healthy with { PatroniVersion = "3.0.2", StandbyStatus = """ "replication_state": null """ };

        Assert.Equal(CheckStatus.Pass, new ClusterCandidate().First(old).Status);
        Assert.Equal(CheckStatus.Fail, new ClusterCandidate().First(old with { StandbyState = "running" }).Status);
    }
}
