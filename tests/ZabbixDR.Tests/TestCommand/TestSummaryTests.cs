using ZabbixDR.Lab;
using TestResult = ZabbixDR.Lab.TestResult;

namespace ZabbixDR.Tests.TestCommand;

/// <summary>What the command test prints at its end.</summary>
public sealed class TestSummaryTests
{
    private static readonly TestResult s_passed = Result("Quick", "Passes", TestOutcome.Passed);

    [Fact]
    public void The_last_line_has_the_counts_of_all_suites_and_nothing_else()
    {
        var summary = Summary(
            Suite(s_passed, Result("A", "Flaky", TestOutcome.PassedOnRetry), Result("A", "No", TestOutcome.Skipped)),
            Suite(s_passed, Result("B", "Fails", TestOutcome.Failed, "expected 1")));

        Assert.EndsWith("\n\n3 passed, 1 failed, 1 skipped", $"{summary}", StringComparison.Ordinal);
        Assert.Contains("  Space.B.Fails\n    expected 1\n", $"{summary}", StringComparison.Ordinal);
        Assert.False(summary.IsGood);
    }

    [Fact]
    public void A_run_without_a_passed_test_is_not_good() =>
        Assert.False(Summary(Suite(Result("A", "No", TestOutcome.Skipped))).IsGood);

    [Fact]
    public void Skipped_tests_are_named_under_their_reason()
    {
        var summary = Summary(
            Suite(
                s_passed,
                Result("A", "One", TestOutcome.Skipped, "only root can run it"),
                Result("B", "Two", TestOutcome.Skipped, "only root can run it")),
            SuiteResult.SkippedWhole("Pester", "There is no pwsh on PATH."));

        Assert.EndsWith(
            """
            Skipped:
              only root can run it
                Space.A.One
                Space.B.Two
              There is no pwsh on PATH.
                all of Pester

            1 passed, 0 failed, 3 skipped
            """,
            $"{summary}",
            StringComparison.Ordinal);
        Assert.True(summary.IsGood);
    }

    [Fact]
    public void A_test_that_passed_on_retry_is_named_with_its_first_failure()
    {
        var suite = Suite(
            Result("A", "Races(seed: 1)", TestOutcome.Failed, "no leader"),
            Result("A", "Fails", TestOutcome.Failed, "wrong"));

        Assert.EndsWith(
            """
            only the retry passed:
              Space.A.Races(seed: 1)
                no leader

            Failed; the whole output is in TestResults/:
              Space.A.Fails
                wrong

            1 passed, 1 failed, 0 skipped
            """,
            $"{Summary(suite.PassedOnRetry("Space.A.Races"))}",
            StringComparison.Ordinal);
    }

    [Fact]
    public void Extended_tests_are_counted_by_class_and_what_the_other_lab_ran_is_not_left_out()
    {
        TestMethod[] catalog =
        [
            new("Space.Quick.Passes"), new("Space.Chain.Runs", Generation: "reference"),
            new("Space.Undo.One", true), new("Space.Undo.Two", true), new("Space.Site.One", true),
        ];
        var both = SuiteResult.Of("Suite", [Suite(s_passed), Suite(Result("Chain", "Runs(x: 1)", TestOutcome.Passed))]);

        var summary = Summary(
            both.Against(catalog, method => method.IsExtended ? LeftOutTest.Extended : LeftOutTest.OtherGeneration),
            SuiteResult.LeftOutWhole("Other", "needs a lab"));

        Assert.EndsWith(
            """
            Left out:
              Other: needs a lab
              3 test methods in the extended suite, which test --all runs
                Suite: Site 1, Undo 2

            2 passed, 0 failed, 0 skipped
            """,
            $"{summary}",
            StringComparison.Ordinal);
    }

    [Fact]
    public void A_long_list_of_classes_is_wrapped_and_loses_none()
    {
        var catalog = Enumerable.Range(100, 60).Select(number => new TestMethod($"Space.Class{number}.One")).ToList();

        var text = $"{Summary(Suite().Against(catalog, _ => LeftOutTest.Extended))}";

        Assert.All(text.Split('\n'), line => Assert.InRange(line.Length, 0, 120));
        Assert.All(catalog, method => Assert.Contains($" {method.Class} 1", text, StringComparison.Ordinal));
    }

    [Fact]
    public void A_test_without_a_result_and_without_a_reason_fails_the_run()
    {
        var summary = Summary(Suite(s_passed).Against([new("Space.Quick.Passes"), new("Space.A.Lost")], _ => null));

        Assert.False(summary.IsGood);
        Assert.Contains("1 of its test methods, such as Space.A.Lost", $"{summary}", StringComparison.Ordinal);
    }

    [Fact]
    public void The_slowest_class_comes_first_with_the_seconds_of_all_its_tests()
    {
        var summary = Summary(Suite(
            s_passed,
            Result("A", "One", TestOutcome.Passed, seconds: 50),
            Result("B", "One", TestOutcome.Passed, seconds: 40),
            Result("B", "Two", TestOutcome.Passed, seconds: 20.5)));

        Assert.Contains(
            "Slowest classes:\n     60.5 s  B (Suite)\n     50.0 s  A (Suite)\n\n",
            $"{summary}",
            StringComparison.Ordinal);
    }

    private static TestSummary Summary(params SuiteResult[] suites) => new(suites);

    private static SuiteResult Suite(params TestResult[] tests) => new("Suite", tests, TimeSpan.Zero);

    private static TestResult Result(
        string testClass, string name, TestOutcome outcome, string detail = "", double seconds = 0) =>
        new(testClass, $"Space.{testClass}.{name}", outcome, TimeSpan.FromSeconds(seconds), detail);
}
