using ZabbixDR.Engine.Checks.Readiness.Archiver;
using ZabbixDR.Engine.Checks.Readiness.Cluster;
using ZabbixDR.Engine.Checks.Readiness.Etcd;
using ZabbixDR.Engine.Observation;
using ZabbixDR.Engine.Tests.Observation;
using static ZabbixDR.Engine.Tests.Observation.SampleDeployment;

namespace ZabbixDR.Engine.Tests.Checks.Readiness;

public sealed class LimitChecksTests
{
    private static readonly SampleDeployment s_healthy = new();

    [Theory]
    [InlineData(79, 100L, CheckStatus.Pass)]
    [InlineData(80, 100L, CheckStatus.Warn)]
    [InlineData(95, 100L, CheckStatus.Fail)]
    [InlineData(95, -1L, CheckStatus.Pass)]
    [InlineData(95, null, CheckStatus.Error)]
    public void Each_etcd_member_is_compared_with_its_own_quota(long size, long? quota, CheckStatus status)
    {
        EtcdReading Filled(EtcdReading one) =>
            one.Name == "etcd-2" ? one with { Endpoint = one.Endpoint with { DbSize = size, Quota = quota } } : one;

        var rows = new EtcdQuota().Rows(s_healthy.Where(all => all with { Etcd = [.. all.Etcd.Select(Filled)] }));

        Assert.Equal([CheckStatus.Pass, status, CheckStatus.Pass], rows.Select(row => row.Status));
    }

    [Theory]
    [InlineData(200_000_000, 5, CheckStatus.Pass, "transaction id age 200000000 in database template0")]
    [InlineData(1_000_000_000, 5, CheckStatus.Warn, "refuses writes after 1144 million more")]
    [InlineData(2_144_483_646, 5, CheckStatus.Fail, "refuses writes after 1 more")]
    [InlineData(5, 1_600_000_000, CheckStatus.Fail, "multixact age 1600000000 in database template0")]
    public void The_oldest_database_decides_about_wraparound(long ids, long multixacts, CheckStatus status, string text)
    {
        var row = Assert.Single(
            new Wraparound().Rows(s_healthy, [new("zabbix", 9, 9), new("template0", ids, multixacts)]));

        Assert.Equal(status, row.Status);
        Assert.Contains(text, row.Finding, StringComparison.Ordinal);
    }

    [Fact]
    public void PostgreSQL_refuses_writes_three_million_ids_before_the_wraparound() => Assert.EndsWith(
        "PostgreSQL refuses writes",
        Assert.Single(new Wraparound().Rows(s_healthy, [new("zabbix", 2_145_385_765, 5)])).Finding,
        StringComparison.Ordinal);

    [Theory]
    [InlineData("", CheckStatus.Warn)]
    [InlineData(""" "tags": { "nofailover": true } """, CheckStatus.Pass)]
    public void The_replay_delay_of_a_standby_is_named(string tags, CheckStatus status)
    {
        var rows = new ApplyDelay().Rows(s_healthy with { StandbyStatus = tags }, [new(A, "0"), new(B, "3600000")]);

        Assert.Equal([CheckStatus.Pass, status], rows.Select(row => row.Status));
        Assert.Contains("recovery_min_apply_delay is 1 h", rows[1].Finding, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(1, CheckStatus.Pass)]
    [InlineData(30, CheckStatus.Warn)]
    public void The_loss_that_archive_timeout_allows_is_named(int minutes, CheckStatus status)
    {
        var timeout = TimeSpan.FromMinutes(minutes);

        var row = new ArchiverState().First(
            s_healthy.WhereFacts(A, one => one with { Archiver = one.Archiver with { ArchiveTimeout = timeout } }));

        Assert.Equal(status, row.Status);
        Assert.Contains($"can cost {Ages.Text(timeout)} of commits", row.Finding, StringComparison.Ordinal);
    }

    [Fact]
    public void A_standby_that_would_not_archive_fails()
    {
        var state = s_healthy.WhereFacts(
            B, facts => facts with { Archiver = facts.Archiver with { ArchiveMode = PgArchiveMode.Off } });

        Assert.Contains(new ArchiverState().Rows(state), row => row is { Node: B, Status: CheckStatus.Fail });
    }

    [Fact]
    public void Only_a_stopped_Patroni_is_to_be_started()
    {
        var stopped = new ClusterSyncStandby().First(s_healthy with { Stopped = [B] });
        var running = new ClusterSyncStandby().First(s_healthy with { StandbyState = "running" });

        Assert.StartsWith($"Start Patroni on {B}.", stopped.Remediation, StringComparison.Ordinal);
        Assert.StartsWith($"{B} is not streaming", running.Remediation, StringComparison.Ordinal);
    }
}
