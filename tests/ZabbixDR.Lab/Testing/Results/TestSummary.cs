using static System.FormattableString;

namespace ZabbixDR.Lab;

/// <summary>The text at the end of a test run. Its last line is: N passed, N failed, N skipped.</summary>
internal sealed class TestSummary(IReadOnlyList<SuiteResult> suites)
{
    private const int SlowestClasses = 20;
    private const int Columns = 120;

    // The place, what was expected, what came, and where they differ. A CI machine leaves nothing else to look at.
    private const int LinesOfFailure = 9;

    /// <summary>Whether a test passed and none failed.</summary>
    public bool IsGood => suites.Any(suite => suite.Passed > 0) && suites.All(suite => suite.Failed == 0);

    /// <summary>The counts of some results, in the form of the last line.</summary>
    public static string Counts(params IReadOnlyList<SuiteResult> results) =>
        $"{results.Sum(one => one.Passed)} passed, {results.Sum(one => one.Failed)} failed, "
            + $"{results.Sum(one => one.Skipped)} skipped";

    public override string ToString()
    {
        string[][] sections =
        [
            Table(),
            Section("Slowest classes:", Slowest()),
            Section("Left out:", LeftOut()),
            Section("Skipped:", Skipped()),
            Section("Flaky; counted as passed, but only the retry passed:", Messages(TestOutcome.PassedOnRetry)),
            Section("Failed; the whole output is in TestResults/:", Messages(TestOutcome.Failed)),
            Kept(),
            [Counts(suites)],
        ];
        return string.Join("\n\n", sections.Where(lines => lines.Length > 0).Select(lines => string.Join('\n', lines)));
    }

    private static string[] Section(string title, IEnumerable<string> lines) =>
        lines.ToList() is { Count: > 0 } all ? [title, .. all.Select(line => "  " + line)] : [];

    private string[] Table() =>
    [
        $"  {"suite",-26} passed failed skipped left out  seconds",
        .. suites.Where(suite => suite.WhyLeftOut is null).Select(suite =>
            Invariant($"  {suite.Name,-26} {suite.Passed,6} {suite.Failed,6} {suite.Skipped,7} ")
                + Invariant($"{suite.LeftOut.Count,8} {suite.Duration.TotalSeconds,8:0.0}")),
    ];

    private string[] Kept() => suites.Sum(suite => suite.Tests.Count(test => test.IsKept)) is > 0 and var count
        ? [$"Results kept from earlier runs, and counted: {count}"]
        : [];

    private IEnumerable<string> Slowest() =>
        (from suite in suites
         from tests in suite.Tests.GroupBy(test => test.Class)
         let seconds = tests.Sum(test => test.Duration.TotalSeconds)
         where seconds >= 1
         orderby seconds descending
         select Invariant($"{seconds,7:0.0} s  {tests.Key} ({suite.Name})")).Take(SlowestClasses);

    private IEnumerable<string> LeftOut()
    {
        foreach (var suite in suites.Where(suite => suite.WhyLeftOut is not null))
            yield return $"{suite.Name}: {suite.WhyLeftOut}";
        var all = suites.SelectMany(suite => suite.LeftOut, (suite, test) => (Suite: suite.Name, Test: test));
        foreach (var reason in all.GroupBy(one => one.Test.Reason))
        {
            yield return $"{reason.Count()} test {(reason.Count() == 1 ? "method" : "methods")} {reason.Key}";
            if (reason.Key is LeftOutTest.Filtered or LeftOutTest.OtherPart) continue;
            if (reason.Key is LeftOutTest.Quick or LeftOutTest.NotQuick) continue;
            foreach (var suite in reason.GroupBy(one => one.Suite))
            {
                var classes = suite.CountBy(one => one.Test.Class).OrderBy(one => one.Key, StringComparer.Ordinal);
                foreach (var line in Wrap($"  {suite.Key}:", classes.Select(one => $"{one.Key} {one.Value}")))
                    yield return line;
            }
        }
    }

    private IEnumerable<string> Skipped() =>
        With(TestOutcome.Skipped).GroupBy(test => test.Detail.Length > 0 ? test.Detail : "no reason was given")
            .SelectMany(tests => tests.Select(test => "  " + test.Name).Prepend(tests.Key));

    private IEnumerable<string> Messages(TestOutcome outcome) =>
        With(outcome).SelectMany(test => test.Detail.Split('\n', StringSplitOptions.RemoveEmptyEntries)
            .Take(LinesOfFailure).Select(line => "  " + line.TrimEnd()).Prepend(test.Name));

    private IEnumerable<TestResult> With(TestOutcome outcome) =>
        suites.SelectMany(suite => suite.Tests).Where(test => test.Outcome == outcome);

    private static IEnumerable<string> Wrap(string line, IEnumerable<string> items)
    {
        foreach (var item in items)
        {
            if (line.Length + item.Length + "   ,".Length > Columns)
            {
                yield return line;
                line = "   ";
            }

            line += $" {item},";
        }

        yield return line.TrimEnd(',');
    }
}
