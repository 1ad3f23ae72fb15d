namespace ZabbixDR.Lab.Tests;

/// <summary>Failures after which only the module's advice is typed. An outside writer decides what is true.</summary>
[Collection(LabTestGroup.Name)]
[Trait(TestRun.GenerationTrait, "plain")]
public sealed class ChaosTests(LabFixture fixture, ITestOutputHelper output) : IAsyncLifetime
{
    private const int Seed = 118;
    private readonly List<string> _said = [];

    // A plan expects the primary at site A, and no setting of another test.
    public async ValueTask InitializeAsync() => await fixture.Lab.EnsureResetAsync();

    public async ValueTask DisposeAsync() => await fixture.Lab.ResetAsync();

    [PowerShellFact]
    public async Task The_predictions_of_a_seed_come_true_and_its_advice_leads_home()
    {
        var plan = ChaosPlan.Draw(Seed, failures: 1) with { IsArchivingEnabled = false };
        Assert.Equal(fixture.Lab.Plan.Etcd3Site, plan.Etcd3Site);

        await RunAsync(plan, "Restore-DrSite");
    }

    [PowerShellFact]
    public async Task A_server_that_returns_after_a_second_recovery_does_not_revive_the_first()
    {
        var fault = SecondFault.Parse("stop-first/RestoreBackupSet/LostAndBack/pg-siteA") with
        {
            Typed =
            [
                "Get-DrLock -ErrorAction Ignore | Where-Object Run | Remove-DrLock -Reason 'pg-siteA is lost'",
                $"{ChaosRecovery.PointInTime} -Fenced pg-siteA",
            ],
        };

        await RunAsync(ChaosPlan.Of(fault), "Unblock-DrService");

        Assert.DoesNotContain(_said, line => line.Contains("Resume-DrRun", StringComparison.Ordinal));
    }

    [PowerShellFact]
    [Trait("Category", "Extended")]
    public Task A_paused_strict_cluster_fails_over_to_a_standby_that_its_tag_bars()
    {
        string[] names = ["synchronous_mode_strict=true", "nofailover: true at the other site", "paused"];
        var plan = ChaosPlan.Draw(Seed, failures: 0) with
        {
            Settings = [.. names.Select(name => ChaosSetting.All.Single(setting => setting.Name == name))],
            Failures = [new ChaosFailure("site A", IsForGood: true)],
        };
        return RunAsync(plan, "Invoke-DrFailover -To B -Fenced A -Force");
    }

    [PowerShellFact]
    [Trait("Category", "Extended")]
    public Task A_failover_does_not_wait_for_a_lost_standby_that_was_named_by_hand()
    {
        var plan = ChaosPlan.Draw(Seed, failures: 0) with
        {
            Settings = ChaosSetting.ByHand,
            Failures = [new ChaosFailure("site B", IsForGood: true)],
        };
        return RunAsync(plan, "Invoke-DrFailover -To A -Fenced B");
    }

    private async Task RunAsync(ChaosPlan plan, string typed)
    {
        Assert.Empty(await ChaosRun.RunAsync(fixture.Lab, plan, ModuleSession.Manifest, Say, CancellationToken.None));
        Assert.Contains(_said, line => line.Contains($"PS> {typed}", StringComparison.Ordinal));
        Assert.Contains(_said, line => line.Contains("Everything runs", StringComparison.Ordinal));
    }

    private void Say(string line)
    {
        _said.Add(line);
        output.WriteLine(line);
    }
}
