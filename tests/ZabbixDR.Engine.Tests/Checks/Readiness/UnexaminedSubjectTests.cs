using ZabbixDR.Engine.Checks;
using ZabbixDR.Engine.Checks.Readiness;
using ZabbixDR.Engine.Checks.Readiness.Archiver;
using ZabbixDR.Engine.Checks.Readiness.Recovery;
using ZabbixDR.Engine.Observation;
using ZabbixDR.Engine.Recovery.Copy.Drill;
using ZabbixDR.Engine.Tests.Observation;
using static ZabbixDR.Engine.Tests.Observation.SampleDeployment;

namespace ZabbixDR.Engine.Tests.Checks.Readiness;

public sealed class UnexaminedSubjectTests
{
    private static readonly SampleDeployment s_healthy = new();

    [Theory]
    [InlineData("cluster.primary", B)]
    [InlineData("cluster.standby", B)]
    [InlineData("cluster.sync-standby", B)]
    [InlineData("cluster.restore-command", B)]
    [InlineData("cluster.wal-sender-timeout", B)]
    [InlineData("archiver.status", B)]
    [InlineData("etcd.versions", B)]
    [InlineData("etcd.versions", "etcd-2")]
    [InlineData("etcd.upgrade", "etcd-2")]
    [InlineData("etcd.quota", "etcd-2")]
    [InlineData("etcd.endpoints", "etcd-2")]
    public void A_host_that_does_not_answer_gets_an_error_row(string id, string host)
    {
        var check = (StateCheck)ReadinessChecks.With(s_healthy.Topology, [id]).Single();

        Assert.Contains(check.Rows(s_healthy.Without(host)), IsErrorOfHost);
        Assert.DoesNotContain(check.Rows(s_healthy), IsErrorOfHost);

        bool IsErrorOfHost(DrCheck row) => row.Status == CheckStatus.Error && row.Node == host;
    }

    [Fact]
    public void No_state_check_passes_or_is_skipped_when_nothing_answers()
    {
        var state = s_healthy.Without([.. s_healthy.Nodes.Select(node => node.Name)])
            .Where(all => all with { Backups = new(null, SampleAnswers.Silence) });
        var checks = ReadinessChecks.Of(s_healthy.Topology).OfType<StateCheck>()
            .Where(check => check.Parts != StateParts.None);

        Assert.All(checks, check =>
        {
            Assert.NotEmpty(check.Rows(state));
            Assert.DoesNotContain(check.Rows(state), row => row.Status is CheckStatus.Pass or CheckStatus.Skipped);
        });
    }

    [Fact]
    public void Each_state_check_names_the_parts_that_it_uses()
    {
        SampleDeployment[] samples =
        [
            s_healthy, s_healthy.Without(A), s_healthy.WithoutSite("B"), s_healthy with { IsSplit = true },
            s_healthy with { Stopped = [B] }, s_healthy with { RepairedOn = "etcd-1" },
        ];

        Assert.All(
            ReadinessChecks.Of(s_healthy.Topology).OfType<StateCheck>(),
            check => Assert.All(samples, sample => Assert.NotEmpty(check.Rows(sample))));
    }

    [Fact]
    public void A_passed_drill_does_not_hide_a_node_that_could_not_be_read()
    {
        var records = new DrillRecords([(A, new("set", "latest", Now, TimeSpan.Zero))], [SampleAnswers.Silence]);

        var rows = new RestoreProven().Rows(s_healthy, records);

        Assert.Equal([CheckStatus.Pass, CheckStatus.Error], rows.Select(row => row.Status));
    }

    [Fact]
    public void A_plan_that_the_login_may_not_make_is_an_error()
    {
        var refused = DrException.Of(DrErrorKind.Permission, A, "Reading", "permission denied", "Use another login.");

        Assert.Equal(CheckStatus.Error, PlanRefusals.Evaluate(A, "a plan", new(null, refused)).Status);
    }

    [Theory]
    [InlineData(null, CheckStatus.Error)]
    [InlineData(1L << 30, CheckStatus.Warn)]
    public void The_disk_of_a_standby_must_hold_the_WAL_of_a_primary(long? free, CheckStatus status)
    {
        var state = s_healthy.WhereFacts(A, facts => facts with { SegmentSize = 16 << 20 });
        var start = Now.AddHours(-2);
        var space = new WalSpace([new(A, new(64L << 30, null)), new(B, new(free, null))], new(start, start, 128));

        var rows = new WalFreeSpace().Rows(state, space);

        Assert.Equal([(A, CheckStatus.Pass), (B, status)], rows.Select(row => (row.Node!, row.Status)));
    }
}
