namespace ZabbixDR.Lab;

/// <summary>A test method that was not run, and the reason.</summary>
internal sealed record LeftOutTest(string Class, string Reason)
{
    public const string Extended = "in the extended suite, which test --all runs";
    public const string OtherGeneration = "for a lab of another generation";
    public const string Filtered = "not matched by the filter";
    public const string OtherPart = "in another part, or among the tests of CI";
    public const string NotQuick = "that are slow or need root, which test --lab runs";
    public const string Quick = "that test runs without --lab";
}

/// <summary>The results of a suite, or of a part of it.</summary>
/// <param name="Name">The suite's name.</param>
/// <param name="Tests">Each test that has a result.</param>
/// <param name="Duration">How long it took.</param>
internal sealed record SuiteResult(string Name, IReadOnlyList<TestResult> Tests, TimeSpan Duration)
{
    // If the lab fails more often, a reset will not help.
    private const int MostRetried = 5;

    /// <summary>The test methods of the suite that were not run.</summary>
    public IReadOnlyList<LeftOutTest> LeftOut { get; init; } = [];

    /// <summary>Why the whole suite was left out; null if it was not.</summary>
    public string? WhyLeftOut { get; init; }

    /// <summary>The tests that passed, at once or on retry.</summary>
    public int Passed => Count(TestOutcome.Passed) + Count(TestOutcome.PassedOnRetry);

    public int Failed => Count(TestOutcome.Failed);

    public int Skipped => Count(TestOutcome.Skipped);

    /// <summary>Whether its process did not come to the end of its tests.</summary>
    public bool IsBroken => Tests.Any(test => test.Name == Name);

    /// <summary>A suite that could not be run counts as one failure.</summary>
    public static SuiteResult Broken(string name, TimeSpan duration, string reason) =>
        new(name, [new TestResult(name, name, TestOutcome.Failed, TimeSpan.Zero, reason)], duration);

    /// <summary>A suite that this machine lacks a program for counts as one skipped test.</summary>
    public static SuiteResult SkippedWhole(string name, string reason) =>
        new(name, [new TestResult(name, $"all of {name}", TestOutcome.Skipped, TimeSpan.Zero, reason)], TimeSpan.Zero);

    /// <summary>A suite that the options of the command exclude.</summary>
    public static SuiteResult LeftOutWhole(string name, string reason) =>
        new(name, [], TimeSpan.Zero) { WhyLeftOut = reason };

    /// <summary>The parts of a suite as one. Their seconds add up, also where two labs ran side by side.</summary>
    public static SuiteResult Of(string name, IReadOnlyCollection<SuiteResult> parts) => new(
        name,
        [.. parts.SelectMany(part => part.Tests)],
        TimeSpan.FromTicks(parts.Sum(part => part.Duration.Ticks)));

    /// <summary>
    /// The failed methods that may run once more. A lost row, a split brain or a wrong verdict may show only now and
    /// then, and a retry would hide it. So a method qualifies only if none of its failed cases has begun.
    /// </summary>
    public IReadOnlyList<string> RetryableMethods()
    {
        var methods = Tests.Where(test => test.Outcome == TestOutcome.Failed).GroupBy(test => test.Method)
            .Where(cases => cases.All(test => test.LabFailedInSetUp)).Select(cases => cases.Key).ToList();
        return methods.Count <= MostRetried ? methods : [];
    }

    /// <summary>Counts the failures of a method as passed, and keeps their messages for the summary.</summary>
    public SuiteResult PassedOnRetry(string method) => this with
    {
        Tests =
        [
            .. Tests.Select(test => test.Outcome == TestOutcome.Failed && test.Method == method
                ? test with { Outcome = TestOutcome.PassedOnRetry }
                : test),
        ],
    };

    /// <summary>
    /// Accounts for each test method of the suite. One that has no result is left out for a reason, or it fails.
    /// </summary>
    /// <param name="catalog">All test methods of the suite.</param>
    /// <param name="whyLeftOut">Why a method was not to be run; null if it was.</param>
    public SuiteResult Against(IEnumerable<TestMethod> catalog, Func<TestMethod, string?> whyLeftOut)
    {
        var run = Tests.Select(test => test.Method).ToHashSet();
        var missing = catalog.Where(method => !run.Contains(method.Name)).ToList();
        var lost = missing.FindAll(method => whyLeftOut(method) is null);
        var result = this with
        {
            LeftOut = [.. missing.Except(lost).Select(method => new LeftOutTest(method.Class, whyLeftOut(method)!))],
        };
        if (lost.Count == 0) return result;
        var reason = $"no result for {lost.Count} of its test methods, such as {lost[0].Name}";
        return result with { Tests = [.. Tests, .. Broken(Name, TimeSpan.Zero, reason).Tests] };
    }

    private int Count(TestOutcome outcome) => Tests.Count(test => test.Outcome == outcome);
}
