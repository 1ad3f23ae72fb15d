using System.Xml.Linq;
using ZabbixDR.Lab;

namespace ZabbixDR.Tests.TestCommand;

/// <summary>Where the summary of the command test has its facts from.</summary>
[Trait(TestMethod.GenerationTrait, "plain")]
public sealed class TestSourcesTests
{
    // The elements and attributes that are read, as dotnet test --logger trx writes them: in no order.
    private const string Trx =
        """
        <TestRun xmlns="http://microsoft.com/schemas/VisualStudio/TeamTest/2010">
          <Times start="2026-03-14T02:00:00.0000000+00:00" />
          <Results>
            <UnitTestResult testName="Space.B.Fails(host: &quot;a.b&quot;)" duration="00:00:02.5000000"
                endTime="2026-03-14T02:01:00.0000000+00:00" outcome="Failed">
              <Output><ErrorInfo><Message>expected 1</Message><StackTrace>   at Xunit.Assert.Fail()
           at Space.B.Fails() in /src/tests/Suite/B.cs:line 12</StackTrace></ErrorInfo></Output>
            </UnitTestResult>
            <UnitTestResult testName="Space.A.Passes" duration="00:00:01.0000000"
                endTime="2026-03-14T02:00:10.0000000+00:00" outcome="Passed" />
            <UnitTestResult testName="Space.C.Skips" endTime="2026-03-14T02:01:00.0000000+00:00" outcome="NotExecuted">
              <Output><ErrorInfo><Message>only root can run it</Message></ErrorInfo></Output>
            </UnitTestResult>
          </Results>
        </TestRun>
        """;

    [Fact]
    public void A_result_file_gives_class_outcome_and_reason() => Assert.Equal(
        [
            ("A", TestOutcome.Passed, ""),
            ("B", TestOutcome.Failed, "B.cs:line 12\nexpected 1"),
            ("C", TestOutcome.Skipped, "only root can run it"),
        ],
        TrxFile.Read(XDocument.Parse(Trx), isSerial: false).Select(test => (test.Class, test.Outcome, test.Detail)));

    [Theory]
    [InlineData(false, 1, 2.5)]
    [InlineData(true, 10, 50)]
    public void On_a_lab_the_time_between_two_tests_counts_too(bool isSerial, double first, double second) =>
        Assert.Equal(
            [first, second, 0],
            TrxFile.Read(XDocument.Parse(Trx), isSerial).Select(test => test.Duration.TotalSeconds));

    [Theory]
    [InlineData("[xUnit.net 00:00:02.42]   Starting:    Suite", false)]
    [InlineData("[xUnit.net 00:00:02.42]   Starting:    Suite\n[xUnit.net 00:01:00.01]   Finished:    Suite", true)]
    public void A_result_file_tells_whether_the_tests_came_to_their_end(string output, bool isFinished)
    {
        var summary = $"</Results><ResultSummary><Output><StdOut>{output}</StdOut></Output></ResultSummary>";

        Assert.Equal(
            isFinished,
            TrxFile.IsFinished(XDocument.Parse(Trx.Replace("</Results>", summary, StringComparison.Ordinal))));
    }

    [Fact]
    public void Facts_and_theories_are_found_with_the_traits_of_their_class()
    {
        var own = TestMethod.In(GetType().Assembly).Where(method => method.Class == nameof(TestSourcesTests)).ToList();

        Assert.Equal(4, own.Count);
        var theory = $"{GetType()}.{nameof(On_a_lab_the_time_between_two_tests_counts_too)}";
        Assert.Contains(new TestMethod(theory, IsExtended: false, "plain"), own);
    }
}
