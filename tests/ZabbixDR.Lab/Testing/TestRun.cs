using System.Collections.Concurrent;
using System.Diagnostics;
using System.Text.Json;

namespace ZabbixDR.Lab;

/// <summary>
/// All test suites, one summary. The tests on the lab wait more than they compute, so two labs take them from one pile.
/// Unless a generation is named, one lab is the default one and the other the reference deployment.
/// The labs are taken down when everything passed, and left for a look when something failed.
/// </summary>
internal sealed class TestRun(
    string labName,
    Generation? generation,
    bool byCertificate,
    bool campaign,
    string? filter,
    CancellationToken cancellation)
{
    /// <summary>The trait of tests for only the reference deployment (reference), or the others (plain).</summary>
    public const string GenerationTrait = "Generation";

    private const string CampaignTag = "Campaign";
    private const string LabSuite = "ZabbixDR.Lab.Tests";

    // Where more fail, the fault is not a test's.
    private const int MostRetried = 5;

    private readonly Phases _phases = Phases.OnConsole();
    private readonly ConcurrentQueue<SuiteResult> _results = [];

    // A campaign breaks the cluster in every way that there is, and waits for each to heal.
    private readonly TimeSpan _suiteLimit = campaign ? TimeSpan.FromHours(6) : TimeSpan.FromMinutes(65);

    private static string ResultsFolder => Repository.In("TestResults");

    /// <summary>Where the classes of lab tests are marked that one of the labs has taken.</summary>
    private static string TakenFolder => Path.Combine(ResultsFolder, "taken");

    // A few tests are not worth a second lab.
    private IEnumerable<(string Name, Generation Generation)> Labs => filter is null
        ? [(labName, generation ?? Generation.Default), (labName + "2", generation ?? Generation.Reference)]
        : [(labName, generation ?? Generation.Default)];

    public async Task<int> RunAsync()
    {
        ShortLivedRuntime.SetForChildren();
        if (Directory.Exists(ResultsFolder)) Directory.Delete(ResultsFolder, recursive: true);
        Directory.CreateDirectory(TakenFolder);
        // Before the first suite: some compare with ssh itself, and would be skipped without it.
        await Prerequisites.EnsureAsync(_phases, cancellation);
        // Here, since the lab's network has no way out.
        await Prerequisites.EnsureS3Async(_phases, cancellation);
        await Prerequisites.EnsureEdgeAsync(_phases, cancellation);
        if (campaign) await Prerequisites.EnsureNfsAsync(_phases, cancellation);
        if (campaign) await Prerequisites.EnsureXfsAsync(_phases, cancellation);
        await _phases.RunAsync("solution built", () => Repository.BuildSolutionAsync(cancellation));
        await _phases.RunAsync("module staged into out/ZabbixDR", () => Repository.StageModuleAsync(cancellation));

        // The first packages for the hosts are fetched meanwhile.
        var coming = Task.WhenAll(Labs.Select(lab => FreshLabAsync(lab.Name, lab.Generation)));
        await RunXunitAsync("ZabbixDR.Engine.Tests", lab: null);
        await RunXunitAsync("ZabbixDR.Tests", lab: null);

        var labs = await coming;
        var afterwards = new ConcurrentQueue<Func<TwoSiteLab, Task>>(
            [lab => RunXunitAsync("ZabbixDR.Engine.Lab.Tests", lab), RunPesterAsync]);
        await Task.WhenAll(labs.Select(async lab =>
        {
            await RunXunitAsync(LabSuite, lab);
            while (afterwards.TryDequeue(out var suite)) await suite(lab);
        }));
        return await SummariseAsync(labs);
    }

    // In a process of its own: who makes a root tree ends all that was started meanwhile.
    private Task<TwoSiteLab> FreshLabAsync(string name, Generation kind) =>
        _phases.RunAsync($"lab {name} up as {kind.Name}", async () =>
        {
            if (LabFolder.Read(name) is not null) await Lifecycle.DownAsync(name, cancellation);
            var up = new ExternalCommand([.. ThisProgram.Argv, "up", "--generation", kind.Name, "--name", name]);
            await (up with { Limit = _suiteLimit }).RunCheckedAsync(cancellation);
            return TwoSiteLab.Open(name);
        });

    private Task RunXunitAsync(string suite, TwoSiteLab? lab) => RunSuiteAsync(suite, lab, async clock =>
    {
        if (lab is null) return await XunitAsync(suite, lab, filter, suite, clock);
        var result = await XunitAsync(suite, lab, filter, $"{suite} on {lab.Plan.Name}", clock);
        return Environment.GetEnvironmentVariable("CI") == "true" ? await RetryAsync(result, lab) : result;
    });

    private async Task<SuiteResult> XunitAsync(
        string suite, TwoSiteLab? lab, string? chosen, string title, Stopwatch clock)
    {
        var folder = Path.Combine(ResultsFolder, title);
        string[] ofUser = chosen is null ? [] : [$"({chosen})"];
        string[] ofSample = campaign ? [] : [$"(Category!={CampaignTag})"];
        string[] ofLab = lab is null
            ? []
            : [$"({GenerationTrait}!={(lab.Plan.Generation.IsReference ? "plain" : "reference")})"];
        string[] test =
        [
            "dotnet", "test", Repository.In("tests/" + suite), "--no-build", "--nologo", "--results-directory", folder,
            "--logger", "trx;LogFileName=results.trx",
        ];
        string[] filters = [.. ofUser, .. ofSample, .. ofLab];
        if (filters.Length > 0) test = [.. test, "--filter", string.Join('&', filters)];
        var outcome = await OutcomeAsync(title, lab, test, isShared: chosen == filter);
        var trx = Path.Combine(folder, "results.trx");
        if (File.Exists(trx)) return SuiteResult.FromTrx(suite, trx, clock.Elapsed);
        return outcome.Succeeded
            ? new SuiteResult(suite, 0, [], 0, clock.Elapsed)
            : SuiteResult.Broken(
                suite, clock.Elapsed, $"ended with exit code {outcome.ExitCode}; see TestResults/{title}.log");
    }

    private async Task RunPesterAsync(TwoSiteLab lab)
    {
        const string suite = "Pester";
        if (Prerequisites.FindOnPath("pwsh") is null)
        {
            const string reason = "no pwsh on PATH";
            _phases.Say($"{suite} skipped: {reason}");
            _results.Enqueue(SuiteResult.NotHere(suite, "skipped: " + reason));
            return;
        }

        await RunSuiteAsync(suite, lab, async clock =>
        {
            var file = Path.Combine(ResultsFolder, suite + ".json");
            var script = $$"""
                Import-Module '{{Path.Combine(AppContext.BaseDirectory, "Pester", "Pester.psd1")}}'
                $configuration = New-PesterConfiguration
                $configuration.Run.Path = '{{Repository.In("tests/Pester")}}'
                $configuration.Run.PassThru = $true
                $configuration.Output.Verbosity = 'Detailed'
                $configuration.Filter.ExcludeTag = {{(campaign ? "@()" : $"'{CampaignTag}'")}}
                $run = Invoke-Pester -Configuration $configuration
                $failed = @($run.Failed; $run.FailedBlocks) | ForEach-Object { @{ Test = $_.ExpandedPath; Said = "$($_.ErrorRecord)" } }
                $broken = $run.FailedContainers | ForEach-Object { @{ Test = "$($_.Item)"; Said = "$($_.ErrorRecord)" } }
                @{ Passed = $run.PassedCount; Skipped = $run.SkippedCount; Failed = @($failed; $broken) } | ConvertTo-Json -Depth 3 | Set-Content '{{file}}'
                """;
            var outcome = await OutcomeAsync(
                suite, lab, isShared: false, argv: ["pwsh", "-NoProfile", "-NonInteractive", "-Command", script]);
            if (!File.Exists(file))
                return SuiteResult.Broken(
                    suite, clock.Elapsed, $"ended with exit code {outcome.ExitCode}; see TestResults/{suite}.log");
            using var run = JsonDocument.Parse(await File.ReadAllTextAsync(file, cancellation));
            var failed = run.RootElement.GetProperty("Failed").EnumerateArray()
                .Select(one => SuiteResult.Failure(
                    one.GetProperty("Test").GetString()!, one.GetProperty("Said").GetString()!)).ToList();
            return new SuiteResult(
                suite,
                run.RootElement.GetProperty("Passed").GetInt32(),
                failed,
                run.RootElement.GetProperty("Skipped").GetInt32(),
                clock.Elapsed);
        });
    }

    private async Task RunSuiteAsync(string suite, TwoSiteLab? lab, Func<Stopwatch, Task<SuiteResult>> run)
    {
        var clock = Stopwatch.StartNew();
        try
        {
            _results.Enqueue(
                await _phases.RunAsync(lab is null ? suite : $"{suite} on {lab.Plan.Name}", () => run(clock)));
        }
        catch (LabException e)
        {
            _results.Enqueue(SuiteResult.Broken(suite, clock.Elapsed, e.Message));
        }
    }

    /// <summary>Runs a suite's program, on the lab's network where there is a lab, and keeps what it said.</summary>
    private async Task<CommandOutcome> OutcomeAsync(
        string title, TwoSiteLab? lab, IReadOnlyList<string> argv, bool isShared)
    {
        var variables = new Dictionary<string, string>
        {
            ["ZABBIXDR_CAMPAIGN"] = campaign ? "1" : "",
            ["ZABBIXDR_ETCD_CERTIFICATE"] = byCertificate ? "1" : "",
        };
        if (lab is not null)
        {
            variables["ZABBIXDR_LAB"] = lab.Plan.Name;
            variables["ZABBIXDR_LAB_TOPOLOGY"] = lab.TopologyFile;
            variables["ZABBIXDR_LAB_TAKEN"] = isShared ? TakenFolder : "";
        }

        var command = (lab?.Network.Inside(argv) ?? new ExternalCommand(argv)) with
        {
            Limit = _suiteLimit,
            Variables = variables,
            WorkingDirectory = Repository.Root,
        };
        var outcome = await command.RunAsync(cancellation);
        await File.WriteAllTextAsync(
            Path.Combine(ResultsFolder, title + ".log"), outcome.Output + outcome.Error, cancellation);
        return outcome;
    }

    private async Task<int> SummariseAsync(IReadOnlyList<TwoSiteLab> labs)
    {
        var results = _results.GroupBy(result => result.Name)
            .Select(parts => Judge(SuiteResult.Of([.. parts]))).ToList();
        var failures = results.SelectMany(result => result.Failures).ToList();
        var passed = results.Sum(result => result.Passed);
        var good = failures.Count == 0 && passed > 0;
        if (good)
            await _phases.RunAsync(
                "labs taken down",
                () => Task.WhenAll(labs.Select(lab => Lifecycle.DownAsync(lab.Plan.Name, cancellation))));

        Console.WriteLine($"\n  {"suite",-24} {"passed",6} {"failed",6} {"skipped",7} {"seconds",8}");
        foreach (var result in results) Console.WriteLine(result);
        if (failures.Count > 0)
        {
            Console.WriteLine(
                "\nFailed; what each said is in TestResults/, "
                    + $"and {string.Join(" and ", labs.Select(lab => lab.Plan.Name))} are left as they were:");
            foreach (var failure in failures) Console.WriteLine("  " + failure.Said);
        }

        Console.WriteLine(
            $"\n{passed} passed, {failures.Count} failed, {results.Sum(result => result.Skipped)} skipped");
        return good ? 0 : 1;
    }

    private SuiteResult Judge(SuiteResult result) => result is not { Passed: 0, Failures.Count: 0, Note: null } ? result
        : filter is null ? SuiteResult.Broken(result.Name, result.Duration, "ran no test")
        : result with { Note = "the filter leaves no test" };

    /// <summary>
    /// Runs each lab test that failed once more, alone and on a reset lab. One that passes then is reported as unsteady
    /// and does not refuse the work of others; by hand nothing is run again, and its cause is looked for.
    /// </summary>
    private async Task<SuiteResult> RetryAsync(SuiteResult result, TwoSiteLab lab)
    {
        var failed = result.Failures.Select(failure => failure.Test).Distinct().ToList();
        if (result.Note is not null || failed.Count > MostRetried) return result;
        foreach (var test in failed)
        {
            var title = $"once more {test}";
            await _phases.RunAsync("lab reset", () => Lifecycle.ResetAsync(lab, Phases.Silent(), cancellation));
            var again = await _phases.RunAsync(
                title, () => XunitAsync(result.Name, lab, $"FullyQualifiedName={test}", title, Stopwatch.StartNew()));
            if (again is not { Passed: > 0, Failures.Count: 0 }) continue;
            var first = result.Failures.Where(failure => failure.Test == test).ToList();
            result = result with
            {
                Passed = result.Passed + first.Count,
                Failures = [.. result.Failures.Except(first)],
            };
            Console.WriteLine($"\nunsteady: {test}\n  first:");
            foreach (var failure in first) Console.WriteLine("  " + failure.Said);
            Console.WriteLine($"  then, alone on a reset lab:\n  {again}");
        }

        return result;
    }
}
