namespace ZabbixDR.Lab.Tests;

/// <summary>The loss of a site is rehearsed while a client writes.</summary>
[Collection(LabTestGroup.Name)]
public sealed class DrillTests(LabFixture fixture)
{
    [Fact]
    [Trait("Category", "Extended")]
    public async Task The_loss_of_either_site_is_rehearsed_and_production_does_not_notice()
    {
        await fixture.Lab.WaitHealthyAsync();
        fixture.Session.Run("Invoke-PgBackRestBackup Incr -Confirm:$false").Require();
        var leader = await fixture.Lab.LeaderAsync();
        await using var writer = await RowWriter.StartAsync(fixture.Lab, "zbx-siteA");

        var drills = fixture.Session.Run("'A', 'B' | ForEach-Object { Invoke-DrDrill $_ -Confirm:$false }")
            .Require().As<DrDrill>();

        var (_, lost) = await writer.EndAsync();
        Assert.Equal(0, lost);
        Assert.Equal(leader, await fixture.Lab.LeaderAsync());
        Assert.All(drills, drill => Assert.True(drill.Passed));
        Assert.All(drills, drill => Assert.NotEqual(drill.Site, drill.Restore.Node[^1..]));

        // One site has two of etcd's three members. After its loss, an operator must act.
        var planned = Assert.Single(drills, drill => drill.Plan is not null);
        Assert.Contains(planned.Plan!.Steps, step => step.PointOfNoReturn);
        var refused = fixture.Session.Run("param($plan) $plan | Invoke-DrPlan -Confirm:$false", planned.Plan);
        Assert.StartsWith("FencedNodeAnswers,", refused.SingleError.FullyQualifiedErrorId, StringComparison.Ordinal);
        Assert.Equal(
            CheckStatus.Pass,
            fixture.Session.Run("Test-DrReadiness -Id recovery.drill").Require().As<DrCheck>().Single().Status);
    }
}
