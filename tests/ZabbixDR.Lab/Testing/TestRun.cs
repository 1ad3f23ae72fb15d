using System.Collections.Concurrent;

namespace ZabbixDR.Lab;

/// <summary>
/// All test suites, one summary. The tests on the lab wait more than they compute, so three labs take them from one
/// pile. Unless a generation is named, the second is the reference deployment. With the extended suite, the third is a
/// colocated one for as long as those tests run, and then another default one. A fourth would starve the others,
/// so it takes only the extended classes that mostly wait. The tests of a single server have a lab of one host.
/// The labs are taken down when everything passed, and stay up for a look when something failed.
/// </summary>
internal sealed class TestRun
{
    /// <inheritdoc cref="TestMethod.GenerationTrait"/>
    public const string GenerationTrait = TestMethod.GenerationTrait;

    private static readonly TimeSpan s_upLimit = TimeSpan.FromMinutes(65);

    private readonly Phases _phases = Phases.OnConsole();
    private readonly ConcurrentQueue<SuiteResult> _parts = [];
    private readonly TestOptions _options;
    private readonly CancellationToken _cancellation;
    private readonly XunitSuite[] _unitSuites;
    private readonly XunitSuite[] _labSuites;
    private readonly PesterSuite _pester;
    private readonly KeptResults _kept;
    private readonly Lazy<HashSet<TestMethod>?> _share;

    private TestRun(TestOptions options, SuiteProcess process, KeptResults kept, CancellationToken cancellation)
    {
        (_options, _kept, _cancellation) = (options, kept, cancellation);
        (_unitSuites, _labSuites) = (Chosen(XunitSuite.WithoutLab), Chosen(XunitSuite.OnLab));
        _pester = new PesterSuite(process);
        _share = new(() => options.Part?.ShareOf(Suites.SelectMany(suite => suite.Methods)));

        XunitSuite[] Chosen(IEnumerable<string> names) =>
        [
            .. names.Intersect(options.Suites)
                .Select(name => new XunitSuite(name, process, options.Coverage && name == XunitSuite.WithoutLab[0])),
        ];
    }

    private XunitSuite[] Suites => [.. _unitSuites, .. _labSuites];

    private bool HasPester => _options is { Filter: null, Part: null } && _options.Scope != TestScope.Quick;

    private (string Name, Generation Generation)[] Labs => _options.Labs;

    private (string Name, Generation Generation)[] AllLabs =>
    [
        .. Labs, .. Lab(_options.ColocatedLab, Generation.Colocated),
        .. Lab(_options.SingleLab, Generation.SingleServer), .. Lab(_options.SingleLab, Generation.OldServer),
    ];

    private bool HasExtended => _options.Size != TestSize.Regular;

    private bool HasRegular => _options.Part is null;

    // The extended suite takes hours. It runs a few classes at a time, so that each result is kept as it comes.
    private bool IsExtendedByClass => HasExtended && _options.Filter is null;

    public static async Task<int> RunAsync(TestOptions options, CancellationToken cancellation)
    {
        if (!options.UnitOnly) MachineCheck.Here.RequireDiskSpace([.. options.Labs.Select(PlanOf)]);
        var process = new SuiteProcess(options, cancellation);
        return await new TestRun(options, process, await process.OpenResultsAsync(), cancellation).RunAsync();
    }

    private async Task<int> RunAsync()
    {
        if (_kept.HasDiscarded) _phases.Say("the earlier results are not of this commit and work tree: all tests run");
        Console.WriteLine("Building, then testing. The output of each suite goes to TestResults/.");
        ShortLivedRuntime.SetForChildren();
        HostMachine.SkipSyncs();
        HostMachine.CoalesceTimers();
        await (_options.UnitOnly ? RunWithoutLabAsync() : RunWithLabsAsync());

        var summary = new TestSummary(
            [.. XunitSuite.WithoutLab.Concat(XunitSuite.OnLab).Select(Account), AccountForPester()]);
        var up = AllLabs.Select(lab => lab.Name).Distinct().Where(name => LabFolder.Read(name) is not null).ToList();
        if (summary.IsGood && up.Count > 0)
            await _phases.RunAsync(
                "labs taken down", () => Task.WhenAll(up.Select(name => Lifecycle.DownAsync(name, _cancellation))));
        else if (up.Count > 0)
            _phases.Say($"still up, for a look: {string.Join(" and ", up)}");
        Console.WriteLine($"\n{summary}");
        return summary.IsGood ? 0 : 1;
    }

    private async Task RunWithoutLabAsync()
    {
        // One suite runs while the next is built. The last build stages the module.
        List<Task> running = [];
        try
        {
            foreach (var suite in _unitSuites)
            {
                await BuildAsync([suite], _cancellation);
                running.Add(RunUnitAsync(suite));
            }

            running.Add(RunPesterAsync(lab: null));
        }
        finally
        {
            await Task.WhenAll(running);
        }

        await RunExtendedUnitsAsync();
        if (_options.Coverage) ReportCoverage(_unitSuites[0]);
    }

    private async Task BuildAsync(XunitSuite[] suites, CancellationToken stop)
    {
        foreach (var suite in suites)
            await _phases.RunAsync($"{suite.Name} built", () => Repository.BuildProjectAsync(suite.Project, stop));
    }

    private void ReportCoverage(XunitSuite suite)
    {
        if (CoverageReport.Collect(SuiteProcess.ResultsFolder) is { } report) Console.WriteLine($"\n{report}");
        else _parts.Enqueue(SuiteResult.Broken(suite.Name, TimeSpan.Zero, "coverlet wrote no report"));
    }

    private async Task RunWithLabsAsync()
    {
        // A new machine fetches packages for minutes, so that goes on during the build, which also stages the module.
        using var failed = CancellationTokenSource.CreateLinkedTokenSource(_cancellation);
        var built = _options.Filter is null
            ? _phases.RunAsync("solution built", () => Repository.BuildSolutionAsync(failed.Token))
            : BuildAsync(Suites, failed.Token);
        var unsaved = Labs.Where(lab => !Directory.Exists(LabHome.Saved(PlanOf(lab))))
            .DistinctBy(lab => lab.Generation.Name).ToList();
        List<Task<TwoSiteLab?>> coming = [];
        try
        {
            await FetchAsync();
            coming.AddRange(unsaved.Select(lab => FreshLabAsync(lab.Name, lab.Generation, failed.Token)));
            await built;
        }
        catch (LabException)
        {
            await failed.CancelAsync();
            await Task.WhenAll([built, .. coming]).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            throw;
        }

        // The build and the unit tests use all processors, and even an idle lab takes a share of them. So a lab
        // that only has to boot waits for the end of the first suite.
        var units = _unitSuites.Select(RunUnitAsync).ToList();
        await Task.WhenAny(units.DefaultIfEmpty(Task.CompletedTask));
        coming.AddRange(Labs.Except(unsaved).Select(lab => FreshLabAsync(lab.Name, lab.Generation, _cancellation)));
        await Task.WhenAll(units);

        var labSuites = _labSuites.Where(suite => HasRegular && !TryKeep(suite)).ToList();
        var once = new ConcurrentQueue<Func<TwoSiteLab, Task>>([RunPesterAsync]);
        var pile = PileOf(_labSuites, [.. AllLabs.Select(lab => lab.Generation)], method => !IsForFourthLab(method));
        Task[] runs = [.. coming.Select(RunOnLabAsync), RunOnThirdLabAsync(pile)];
        var fourth = RunOnFourthLabAsync(after: Task.WhenAny(pile.ShortClassesBegun, Task.WhenAll(runs)));
        var single = RunOnSingleLabAsync(labSuites, pile);

        // The extended unit tests would slow the labs down, so they begin when one lab has no more work.
        await Task.WhenAny(runs);
        await Task.WhenAll([.. runs, fourth, single, RunExtendedUnitsAsync()]);

        async Task RunOnLabAsync(Task<TwoSiteLab?> up)
        {
            if (await up is not { } lab) return;
            foreach (var suite in labSuites) await RunAsync(suite, lab);
            if (once.TryDequeue(out var run)) await run(lab);
            await RunExtendedAsync(pile, lab);
        }
    }

    // Before the first suite: some compare with ssh itself, and a lab's network has no way out.
    private async Task FetchAsync()
    {
        await Prerequisites.EnsureAsync(_phases, _cancellation);
        var hasMicromamba = Prerequisites.FindOnPath("micromamba") is not null;
        if (hasMicromamba) await Prerequisites.EnsureS3Async(_phases, _cancellation);
        await Prerequisites.EnsureEdgeAsync(_phases, _cancellation);
        await Prerequisites.EnsureBrowserAsync(_phases, _cancellation);
        await Prerequisites.EnsureOlderProgramsAsync(_phases, _cancellation);
        await ZabbixPackages.EnsureAsync(_phases, _cancellation);
        if (HasExtended) await ExtensionPackages.EnsureAsync(_phases, _cancellation);
        if (!HasExtended || _options.Generation is { HasOwnTests: true }) return;
        await Prerequisites.EnsureNfsAsync(_phases, _cancellation);
        await Prerequisites.EnsureXfsAsync(_phases, _cancellation);
        if (hasMicromamba) await UpgradePackages.EnsureAsync(_phases, _cancellation);
    }

    private async Task RunOnThirdLabAsync(ExtendedPile pile)
    {
        if (_options.ColocatedLab is not { } name) return;
        foreach (var kind in new[] { Generation.Colocated, Generation.Default }.Where(pile.HasWorkFor))
            if (await FreshLabAsync(name, kind, _cancellation) is { } lab) await RunExtendedAsync(pile, lab);
    }

    private async Task RunOnSingleLabAsync(List<XunitSuite> regular, ExtendedPile pile)
    {
        await RunOnSingleLabAsync(Generation.SingleServer, regular, pile);
        await RunOnSingleLabAsync(Generation.OldServer, [], pile);
    }

    private async Task RunOnSingleLabAsync(Generation kind, List<XunitSuite> regular, ExtendedPile pile)
    {
        var suites = regular.FindAll(suite => suite.Methods.Any(method => ExtendedPile.Takes(kind, method.Generation)));
        if (_options.SingleLab is not { } name || (suites.Count == 0 && !pile.HasWorkFor(kind))) return;
        if (await FreshLabAsync(name, kind, _cancellation) is not { } lab) return;
        foreach (var suite in suites) await RunAsync(suite, lab);
        await RunExtendedAsync(pile, lab);
    }

    // The regular suites and the long classes leave no processor time over. Even an idle lab takes some.
    private async Task RunOnFourthLabAsync(Task after)
    {
        var pile = PileOf(_labSuites, [Generation.Default], IsForFourthLab);
        if (_options.WaitingLab is not { } name || pile.Count == 0) return;
        await after;
        if (await FreshLabAsync(name, Generation.Default, _cancellation) is not { } lab) return;
        await RunExtendedAsync(pile, lab);
        await TryAsync($"lab {name} down", () => Lifecycle.DownAsync(name, _cancellation));
    }

    private bool IsForFourthLab(TestMethod method) =>
        method.MostlyWaits && _options.WaitingLab is not null
        && ExtendedPile.Takes(Generation.Default, method.Generation);

    // In a process of its own: who makes a root tree ends all that was started meanwhile.
    private async Task<TwoSiteLab?> FreshLabAsync(string name, Generation kind, CancellationToken cancellation)
    {
        var up = new ExternalCommand([.. ThisProgram.Argv, "up", "--generation", kind.Name, "--name", name]);
        var isUp = await TryAsync($"lab {name} up as {kind.Name}", async () =>
        {
            if (LabFolder.Read(name) is not null) await Lifecycle.DownAsync(name, cancellation);
            await (up with { Limit = s_upLimit }).RunCheckedAsync(cancellation);
        });
        return isUp ? TwoSiteLab.Open(name) : null;
    }

    private async Task RunPesterAsync(TwoSiteLab? lab)
    {
        if (!HasPester || TryKeep(_kept.Find(PesterSuite.Name))) return;
        Add(await _phases.RunAsync(Title(PesterSuite.Name, lab), () => _pester.RunAsync(lab)));
    }

    private Task RunUnitAsync(XunitSuite suite) =>
        HasRegular && suite.Methods.Any(method => _options.Scope.WhyLeftOut(method) is null) && !TryKeep(suite)
            ? RunAsync(suite, lab: null)
            : Task.CompletedTask;

    private async Task RunAsync(XunitSuite suite, TwoSiteLab? lab)
    {
        List<string> conditions = [.. OfLab(lab)];
        if (_options.Filter is { } filter) conditions.Add(filter);
        if (lab is null && _options.Scope.Condition is { } ofScope) conditions.Add(ofScope);
        if (!HasExtended || IsExtendedByClass) conditions.Add($"Category!={TestMethod.ExtendedCategory}");
        var title = Title(suite.Name, lab);
        var result = await _phases.RunAsync(title, () => suite.RunAsync(title, lab, conditions, lab is not null));
        if (lab is not null && Repository.IsInCi) result = await RetryAsync(suite, result, lab);
        Add(result);
    }

    private void Add(SuiteResult part)
    {
        _parts.Enqueue(part);
        _kept.Add(part);
    }

    private bool TryKeep(XunitSuite suite) => TryKeep(_kept.Find(
        suite.Name, suite.Methods.Where(method => !method.IsExtended && WhyLeftOut(suite, method) is null)));

    private bool TryKeep(SuiteResult? earlier)
    {
        if (earlier is not null) _parts.Enqueue(earlier);
        return earlier is not null;
    }

    private ExtendedPile PileOf(XunitSuite[] suites, Generation?[] labs, Func<TestMethod, bool> isWanted) => new(
        from suite in suites
        where IsExtendedByClass
        from method in suite.Methods
        where method.IsExtended && isWanted(method) && labs.Any(lab => ExtendedPile.Takes(lab, method.Generation))
        where IsInPart(method) && !TryKeep(_kept.Find(suite.Name, [method]))
        select (suite.Name, method));

    private bool IsInPart(TestMethod method) => _share.Value?.Contains(method) ?? true;

    private Task RunExtendedUnitsAsync() => RunExtendedAsync(PileOf(_unitSuites, [null], _ => true), lab: null);

    /// <summary>
    /// The order of the classes differs from run to run, and a class may leave journals or a stuck archiver behind. So
    /// each class begins on a lab that was reset: here, or within a batch by the test process.
    /// </summary>
    private async Task RunExtendedAsync(ExtendedPile pile, TwoSiteLab? lab)
    {
        while (pile.Take(lab?.Plan.Generation) is [var first, ..] batch)
        {
            if (lab is { Paths.WasJustReset: false } && !await TryResetAsync(lab)) return;
            var suite = Suites.Single(one => one.Name == first.Suite);
            var methods = batch.SelectMany(one => one.Methods).Select(method => $"FullyQualifiedName={method.Name}");
            var title = Title($"extended {string.Join(" + ", batch.Select(one => one.Title))}", lab);
            var result = await _phases.RunAsync(title, () => suite.RunAsync(title, lab, [string.Join('|', methods)]));
            Add(result);
            _phases.Say($"  {TestSummary.Counts(result)}; classes left to begin: {pile.Count}");
        }
    }

    /// <summary>Runs each retryable test once more, alone and on a reset lab. If it passes, it is flaky.</summary>
    private async Task<SuiteResult> RetryAsync(XunitSuite suite, SuiteResult result, TwoSiteLab lab)
    {
        foreach (var method in result.RetryableMethods())
        {
            if (!await TryResetAsync(lab)) break;
            var title = $"retry of {method}";
            var again = await _phases.RunAsync(
                title, () => suite.RunAsync(title, lab, [$"FullyQualifiedName={method}"]));
            if (again is { Passed: > 0, Failed: 0 }) result = result.PassedOnRetry(method);
        }

        return result;
    }

    private Task<bool> TryResetAsync(TwoSiteLab lab) =>
        TryAsync($"lab {lab.Plan.Name} reset", () => Lifecycle.ResetAsync(lab, Phases.Silent(), _cancellation));

    // A lab that does not come up counts as a failure, and must not cost the summary of all the rest.
    private async Task<bool> TryAsync(string title, Func<Task> work)
    {
        try
        {
            await _phases.RunAsync(title, work);
            return true;
        }
        catch (LabException e)
        {
            _parts.Enqueue(SuiteResult.Broken(_labSuites[0].Name, TimeSpan.Zero, $"{title}: {e.Message}"));
            return false;
        }
    }

    private SuiteResult Account(string name) => Array.Find(Suites, suite => suite.Name == name) switch
    {
        { } suite => Joined(name).Against(suite.Methods, method => WhyLeftOut(suite, method)),
        _ when _options.Filter is not null => SuiteResult.LeftOutWhole(name, "not selected, and not built"),
        _ => SuiteResult.LeftOutWhole(name, "needs a lab, and so test --lab"),
    };

    private SuiteResult AccountForPester() => HasPester
        ? Joined(PesterSuite.Name)
        : SuiteResult.LeftOutWhole(PesterSuite.Name, "part of test --lab");

    private SuiteResult Joined(string suite) => SuiteResult.Of(suite, [.. _parts.Where(part => part.Name == suite)]);

    private string? WhyLeftOut(XunitSuite suite, TestMethod method)
    {
        if (!IsInPart(method)) return LeftOutTest.OtherPart;
        if (method.IsExtended && !HasExtended) return LeftOutTest.Extended;
        if (_unitSuites.Contains(suite) && _options.Scope.WhyLeftOut(method) is { } reason) return reason;
        if (method.Generation is { } only && AllLabs.All(lab => ExtendedPile.TraitOf(lab.Generation) != only))
            return LeftOutTest.OtherGeneration;
        return _options.Filter is null ? null : LeftOutTest.Filtered;
    }

    private static IEnumerable<string> OfLab(TwoSiteLab? lab) => lab?.Plan.Generation switch
    {
        null => [],
        { HasOwnTests: true } own => [$"{GenerationTrait}={ExtendedPile.TraitOf(own)}"],
        var own => Generation.All.Select(ExtendedPile.TraitOf).Except([ExtendedPile.TraitOf(own)])
            .Select(other => $"{GenerationTrait}!={other}"),
    };

    private static (string, Generation)[] Lab(string? name, Generation kind) => name is null ? [] : [(name, kind)];

    private static LabPlan PlanOf((string Name, Generation Generation) lab) => new(lab.Name, lab.Generation, "B");

    private static string Title(string what, TwoSiteLab? lab) => lab is null ? what : $"{what} on {lab.Plan.Name}";
}
