using ZabbixDR.Lab;
using TestResult = ZabbixDR.Lab.TestResult;

namespace ZabbixDR.Tests.TestCommand;

/// <summary>What test --resume takes from earlier runs.</summary>
public sealed class KeptResultsTests : IDisposable
{
    private const string Suite = "Suite";
    private static readonly TestMethod s_one = new("Space.A.One");
    private static readonly TestMethod s_two = new("Space.A.Two");
    private readonly string _folder = Directory.CreateTempSubdirectory("zabbixdr-kept-").FullName;

    public void Dispose() => Directory.Delete(_folder, recursive: true);

    [Fact]
    public void What_passed_is_counted_again_and_the_summary_says_how_many_results_were_kept()
    {
        Open().Add(Part(Passed("One(x: 1)"), Passed("One(x: 2)")));
        Open().Add(Part(Result("Two", TestOutcome.Skipped)));

        var kept = Open().Find(Suite, [s_one, s_two]);

        Assert.NotNull(kept);
        Assert.EndsWith(
            "\n\nResults kept from earlier runs, and counted: 3\n\n3 passed, 0 failed, 1 skipped",
            $"{new TestSummary([SuiteResult.Of(Suite, [kept, Part(Passed("Three"))])])}",
            StringComparison.Ordinal);
    }

    [Fact]
    public void Nothing_is_kept_of_several_methods_if_one_has_no_result()
    {
        Assert.Null(Open().Find(Suite, [s_one]));
        Open().Add(Part(Passed("One")));

        Assert.Null(Open().Find(Suite, [s_one, s_two]));
        Assert.Null(Open().Find("Other", [s_one]));
    }

    [Fact]
    public void A_fact_that_passed_beside_a_failure_is_kept()
    {
        Open().Add(Part(Passed("One"), Result("Two", TestOutcome.Failed)));

        Assert.Equal(1, Open().Find(Suite, [s_one])?.Passed);
        Assert.Null(Open().Find(Suite, [s_two]));
        Assert.Null(Open().Find(Suite, [s_one, s_two]));
    }

    [Fact]
    public void A_theory_beside_a_failure_is_kept_if_all_its_cases_passed()
    {
        Open().Add(Part(
            Passed("One(x: 1)"), Passed("One(x: 2)"), Passed("Two(x: 1)"), Result("Two(x: 2)", TestOutcome.Failed)));

        Assert.Equal(2, Open().Find(Suite, [s_one])?.Passed);
        Assert.Null(Open().Find(Suite, [s_two]));
    }

    [Fact]
    public void No_theory_is_kept_of_a_process_that_crashed()
    {
        Open().Add(SuiteResult.Of(Suite, [Part(Passed("One(x: 1)")), SuiteResult.Broken(Suite, default, "crashed")]));

        Assert.Null(Open().Find(Suite, [s_one]));
        Assert.Null(Open().Find(Suite));
    }

    [Fact]
    public void The_last_result_counts_and_counts_once()
    {
        Open().Add(Part(Passed("One")));
        Open().Add(Part(Result("One", TestOutcome.Failed)));
        Assert.Null(Open().Find(Suite, [s_one]));

        Open().Add(Part(Passed("One")));

        Assert.Equal(1, Open().Find(Suite, [s_one])?.Passed);
        Assert.Equal(1, Open().Find(Suite)?.Passed);
    }

    [Fact]
    public void What_was_skipped_whole_is_tried_again()
    {
        Open().Add(Part(Result("One", TestOutcome.Skipped)));

        Assert.Null(Open().Find(Suite, [s_one]));
        Assert.Null(Open().Find(Suite));
    }

    [Theory]
    [InlineData("first", "second")]
    [InlineData("first", null)]
    [InlineData(null, null)]
    public void Results_of_other_or_unknown_code_are_discarded(string? tested, string? current)
    {
        Open(tested).Add(Part(Passed("One")));

        var resumed = Open(current);
        resumed.Add(Part(Passed("Two")));

        Assert.True(resumed.HasDiscarded);
        Assert.Null(resumed.Find(Suite, [s_one]));
        Assert.Null(Open(current).Find(Suite, [s_one]));
    }

    [Fact]
    public void The_source_version_changes_with_the_commit_and_with_each_file()
    {
        string Version(string commit = "abc") => SourceVersion.Of(commit, _folder, ["b.cs", "a.cs"]);
        var (a, b) = (Path.Combine(_folder, "a.cs"), Path.Combine(_folder, "b.cs"));
        File.WriteAllText(a, "one");
        List<string> versions = [Version(), Version("def")];
        File.WriteAllText(a, "two");
        versions.Add(Version());
        File.Move(a, b);
        versions.Add(Version());
        File.WriteAllText(a, "one");
        versions.Add(Version());
        File.Delete(b);

        Assert.Distinct(versions);
        Assert.Equal(versions[0], Version());
    }

    private KeptResults Open(string? source = "first") => new(Path.Combine(_folder, "results.kept"), source);

    private static SuiteResult Part(params TestResult[] tests) => new(Suite, tests, TimeSpan.Zero);

    private static TestResult Passed(string name) => Result(name, TestOutcome.Passed);

    private static TestResult Result(string name, TestOutcome outcome) =>
        new("A", $"Space.A.{name}", outcome, TimeSpan.Zero);
}
