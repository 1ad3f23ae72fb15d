namespace ZabbixDR.Lab.Tests;

[Collection(LabTestGroup.Name)]
public sealed class StatusTests(LabFixture fixture)
{
    [Fact]
    [Trait("Category", "Extended")]
    public async Task First_calls_over_a_slow_link_with_packet_loss_name_no_fault()
    {
        var lab = fixture.Lab;
        await lab.WaitHealthyAsync();
        await lab.DelayAsync(new LinkDelay(TimeSpan.FromMilliseconds(150), LossPercent: 1, IsOfManagementHost: true));
        try
        {
            // With -Topology, each call makes its own connections.
            var run = Enumerable.Range(0, 30)
                .Select(_ => fixture.Session.Run("param($t) Get-DrScenario -Topology $t", lab.TopologyFile));

            Assert.All(
                run.Select(call => call.Require().As<DrScenario>().Single()).ToList(),
                scenario => Assert.True(scenario.IsHealthy, $"{scenario.Title}: {scenario.Cause}"));
        }
        finally
        {
            await lab.DelayAsync(TimeSpan.Zero);
        }
    }

    [Fact]
    [Trait("Category", "Extended")]
    public async Task The_last_drill_is_not_known_while_its_node_is_lost()
    {
        await fixture.Lab.WaitHealthyAsync();
        Assert.False(Status().IsRestoreUnknown);
        var drill = fixture.Session.Run("(Invoke-PgRestoreDrill -Immediate -Confirm:$false).Node").Require();
        Assert.NotNull(Status().RestoreProvenAt);
        try
        {
            await fixture.Lab.KillAsync(Assert.Single(drill.As<string>()));

            Assert.True(Status().IsRestoreUnknown);
        }
        finally
        {
            await fixture.Lab.ResetAsync();
        }

        DrStatus Status() => Assert.Single(fixture.Session.Run("Get-DrStatus").Require().As<DrStatus>());
    }

    [Fact]
    public async Task A_host_that_answers_late_is_not_a_lost_one()
    {
        await fixture.Lab.WaitHealthyAsync();
        await fixture.Lab.HangAsync("zbx-siteB");
        var resumed = Task.Delay(TimeSpan.FromSeconds(6)).ContinueWith(
            _ => fixture.Lab.ResumeAsync("zbx-siteB"), TaskScheduler.Default).Unwrap();

        var status = Assert.Single(fixture.Session.Run("Get-DrStatus").Require().As<DrStatus>());

        await resumed;
        Assert.All(status.Nodes, node => Assert.Equal(NodeState.Reachable, node.State));
    }

    // Patroni keeps its connection, and so still reports a primary.
    [Fact]
    public async Task A_primary_that_answers_only_its_Patroni_gets_a_scenario_instead_of_an_error()
    {
        var lab = fixture.Lab;
        await lab.WaitHealthyAsync();
        var primary = await lab.LeaderAsync();
        var pid = await lab.ExecCheckedAsync(primary, "head", "-n1", $"{lab.HostPaths.PostgresData}/postmaster.pid");
        await SignalAsync("STOP");
        try
        {
            var scenario = Assert.Single(fixture.Session.Run("Get-DrScenario").Require().As<DrScenario>());

            Assert.False(scenario.IsHealthy);
            Assert.Contains(primary, scenario.Title, StringComparison.Ordinal);
        }
        finally
        {
            await SignalAsync("CONT");
        }

        Task SignalAsync(string signal) => lab.ExecCheckedAsync(primary, "sh", "-c", $"kill -{signal} {pid.Output}");
    }
}
