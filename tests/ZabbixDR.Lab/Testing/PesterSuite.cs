using System.Diagnostics;
using System.Text.Json;
using System.Text.Json.Serialization;

namespace ZabbixDR.Lab;

/// <summary>The tests in tests/Pester, in a real PowerShell.</summary>
internal sealed class PesterSuite(SuiteProcess process)
{
    public const string Name = "Pester";

    private static readonly JsonSerializerOptions s_json = new() { Converters = { new JsonStringEnumConverter() } };

    /// <summary>Runs them all. Without a lab, those that need one are skipped.</summary>
    public async Task<SuiteResult> RunAsync(TwoSiteLab? lab)
    {
        if (Prerequisites.FindOnPath("pwsh") is null)
            return SuiteResult.SkippedWhole(Name, "There is no pwsh on PATH.");
        var clock = Stopwatch.StartNew();
        var file = Path.Combine(SuiteProcess.ResultsFolder, Name + ".json");
        File.Delete(file);
        string[] run =
        [
            "pwsh", "-NoProfile", "-NonInteractive", "-File", Repository.In("tests/Pester/Run.ps1"),
            "-Pester", Path.Combine(AppContext.BaseDirectory, "Pester", "Pester.psd1"), "-OutFile", file,
        ];
        try
        {
            var outcome = await process.RunAsync(Name, lab, run, isShared: false);
            return File.Exists(file)
                && JsonSerializer.Deserialize<TestResult[]>(await File.ReadAllTextAsync(file), s_json) is [_, ..] tests
                ? new SuiteResult(Name, tests, clock.Elapsed)
                : SuiteResult.Broken(Name, clock.Elapsed, $"ran no test and {SuiteProcess.Ended(Name, outcome)}");
        }
        catch (LabException e)
        {
            return SuiteResult.Broken(Name, clock.Elapsed, e.Message);
        }
    }
}
