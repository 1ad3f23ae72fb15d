namespace ZabbixDR.Lab.Tests;

[Collection(LabTestGroup.Name)]
public sealed class StatusTests(LabFixture fixture)
{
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
        Assert.InRange(status.Elapsed, TimeSpan.FromSeconds(3.5), TimeSpan.FromSeconds(19));
    }
}
