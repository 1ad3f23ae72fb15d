namespace ZabbixDR.Lab.Tests;

/// <summary>The service moves to the other site and home again, while a client writes.</summary>
[Collection(LabTestGroup.Name)]
public sealed class SwitchbackTests(LabFixture fixture)
{
    // A switchover must not wait for the leader key to expire. This is the shortest ttl that Patroni accepts.
    private static readonly TimeSpan s_mostGap = TimeSpan.FromSeconds(20);

    [Fact]
    [Trait("Category", "Extended")]
    public async Task The_service_moves_to_the_other_site_and_home_without_a_lost_row()
    {
        var home = SiteOf(await fixture.Lab.LeaderAsync());
        foreach (var site in new[] { home == "A" ? "B" : "A", home })
        {
            await using var writer = await RowWriter.StartAsync(fixture.Lab, "zbx-siteA");

            var planned = Assert.Single(Run($"$plan = New-DrPlan {{ Invoke-DrSwitchback {site} }}; $plan")
                .Require().As<DrPlan>());
            var run = Assert.Single(Run("$plan | Invoke-DrPlan -Confirm:$false").Require().As<DrRun>());

            var (gap, lost) = await writer.EndAsync();
            Assert.Equal(0, lost);
            Assert.True(gap <= s_mostGap, $"no row was written for {gap.TotalSeconds:0.0} s");
            Assert.Equal((planned.Id, DrRunStatus.Succeeded), (run.Id, run.Status));
            var primary = await fixture.Lab.LeaderAsync();
            Assert.Equal(site, SiteOf(primary));
            Assert.Equal($"{fixture.Lab.Plan.HaNodeName($"zbx-site{site}")} is active", run.Steps[^1].Detail);
            Assert.Equal(
                "sync", await fixture.Lab.QueryAsync(
                    primary, "postgres", "SELECT sync_state FROM pg_stat_replication"));

            // What it measured counts for the next loss of the primary.
            var objective = Run("Get-DrRecoveryObjective | Where-Object Scenario -eq DatabaseFailoverSync")
                .Require().As<DrRecoveryObjective>().Single();
            Assert.Contains(objective.Evidence, text => text.Contains(run.Id, StringComparison.Ordinal));
            await fixture.Lab.WaitHealthyAsync();
        }
    }

    [Fact]
    [Trait("Category", "Extended")]
    public async Task An_asynchronous_cluster_moves_without_a_lost_row_and_keeps_its_settings()
    {
        var leader = await fixture.Lab.LeaderAsync();
        var site = SiteOf(leader) == "A" ? "B" : "A";
        await PatronictlAsync("edit-config --force -s synchronous_mode=false");
        try
        {
            var settings = await PatronictlAsync("show-config");
            await using var writer = await RowWriter.StartAsync(fixture.Lab, "zbx-siteA");

            var run = Assert.Single(Run($"Invoke-DrSwitchback {site} -Confirm:$false").Require().As<DrRun>());

            Assert.Equal(0, (await writer.EndAsync()).Lost);
            Assert.Equal(site, SiteOf(await fixture.Lab.LeaderAsync()));
            Assert.Equal($"{fixture.Lab.Plan.HaNodeName($"zbx-site{site}")} is active", run.Steps[^1].Detail);
            Assert.Equal(settings, await PatronictlAsync("show-config"));
        }
        finally
        {
            await PatronictlAsync("edit-config --force -s synchronous_mode=true");
            await fixture.Lab.WaitHealthyAsync();
        }

        async Task<string> PatronictlAsync(string arguments) =>
            (await fixture.Lab.ExecCheckedAsync(leader, "sh", "-c", $"patronictl {arguments}")).Output;
    }

    [Fact]
    [Trait("Category", "Extended")]
    public async Task A_site_without_a_streaming_standby_is_refused_and_nothing_changes()
    {
        var leader = await fixture.Lab.LeaderAsync();
        var other = leader == "pg-siteA" ? "pg-siteB" : "pg-siteA";
        await fixture.Lab.ExecCheckedAsync(other, "systemctl", "stop", "patroni");
        try
        {
            var error = Run($"Invoke-DrSwitchback {SiteOf(other)} -Confirm:$false").SingleError;

            Assert.StartsWith("SiteNotSynchronous,", error.FullyQualifiedErrorId, StringComparison.Ordinal);
            Assert.Equal(leader, await fixture.Lab.LeaderAsync());
        }
        finally
        {
            await fixture.Lab.ExecCheckedAsync(other, "systemctl", "start", "patroni");
            await fixture.Lab.WaitHealthyAsync();
        }
    }

    private static string SiteOf(string host) => host[^1..];

    private ScriptRun Run(string script) => fixture.Session.Run(script);
}
