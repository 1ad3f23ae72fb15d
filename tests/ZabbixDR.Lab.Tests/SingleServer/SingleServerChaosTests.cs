namespace ZabbixDR.Lab.Tests;

/// <summary>Seeds and cells on a single server, after which only the module's advice is typed.</summary>
[Collection(LabTestGroup.Name)]
[Trait(TestRun.GenerationTrait, "single")]
public sealed class SingleServerChaosTests(LabFixture fixture, ITestOutputHelper output) : IAsyncLifetime
{
    public ValueTask InitializeAsync() => ValueTask.CompletedTask;

    public async ValueTask DisposeAsync() => await fixture.Lab.ResetAsync();

    [PowerShellFact]
    public Task The_advice_of_a_seed_leads_to_service() => RunAsync(63, "Restore-PgPointInTime");

    [PowerShellFact]
    [Trait("Category", "Extended")]
    [Trait(TestMethod.MinutesTrait, "5")]
    public async Task The_advice_leads_to_service_after_faults_by_hand_and_second_faults()
    {
        await RunAsync(73, "Resume-DrRun");
        await RunAsync(59, "Restore-PgPointInTime -Latest -TargetTimeline 1");
        await RunAsync(23, "Restore-PgPointInTime");
        await RunAsync(39, "Stop-DrRun");
    }

    [PowerShellFact]
    [Trait("Category", "Extended")]
    [Trait(TestMethod.MinutesTrait, "15")]
    public async Task The_module_is_right_about_each_cell_of_a_single_server()
    {
        await fixture.Lab.EnsureResetAsync();

        await MatrixTests.RunAsync(fixture.Lab, FaultTable.Cells, output);
    }

    private async Task RunAsync(int seed, string typed)
    {
        var (plan, said) = (ServerPlan.Draw(seed, fixture.Lab.Plan.Generation), new List<string>());
        output.WriteLine($"seed {seed}: {plan}");

        Assert.Empty(await ChaosRun.RunAsync(fixture.Lab, plan, ModuleSession.Manifest, Say, CancellationToken.None));

        Assert.Contains(said, line => line.StartsWith($"PS> {typed}", StringComparison.Ordinal));

        void Say(string line)
        {
            said.Add(line);
            output.WriteLine(line);
        }
    }
}
