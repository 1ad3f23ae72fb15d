namespace ZabbixDR.Lab.Tests;

/// <summary>Readiness names a latent fault. The scenario names an active one, and leads back to health.</summary>
[Collection(LabTestGroup.Name)]
public sealed class MatrixTests(LabFixture fixture, ITestOutputHelper output) : IAsyncLifetime
{
    private const int SampleSize = 3;

    public ValueTask InitializeAsync() => ValueTask.CompletedTask;

    // A cell may move the primary and the active Zabbix server.
    public async ValueTask DisposeAsync() => await fixture.Lab.ResetAsync();

    // The same cells on whichever lab takes the test.
    [PowerShellFact]
    public Task The_module_is_right_about_a_sample_of_the_cells() =>
        RunAsync(FaultTable.Sample(FaultTable.Cells, Generation.Default, SampleSize, MatrixCommand.DefaultSeed));

    [PowerShellFact]
    [Trait("Category", "Extended")]
    [Trait(TestRun.GenerationTrait, "reference")]
    [Trait(TestMethod.MinutesTrait, "60")]
    public Task The_module_is_right_about_each_cell() => RunAsync(FaultTable.Cells);

    internal static async Task RunAsync(TwoSiteLab lab, IEnumerable<FaultCell> cells, ITestOutputHelper output)
    {
        var results = await MatrixRun.RunAsync([lab], cells, ModuleSession.Manifest, Print, CancellationToken.None);

        var failures = results.Where(result => result.IsFailure).ToList();
        Assert.True(failures.Count == 0, string.Join('\n', failures));
        Assert.Contains(results, result => result.Verdict == Verdict.Right);

        void Print(HalfResult result) => output.WriteLine($"{result}\n{result.Details}".TrimEnd());
    }

    private Task RunAsync(IEnumerable<FaultCell> cells) => RunAsync(fixture.Lab, cells, output);
}
