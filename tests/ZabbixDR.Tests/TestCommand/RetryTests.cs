using System.Xml.Linq;
using ZabbixDR.Lab;

namespace ZabbixDR.Tests.TestCommand;

/// <summary>Which failed tests CI runs once more.</summary>
public sealed class RetryTests
{
    private const string LabFailure = "ZabbixDR.Lab.LabException : the lab is not healthy";
    private const string Assertion = "Assert.Equal() Failure: Values differ";
    private const string InSetUp = "   at Space.A.InitializeAsync() in /src/tests/A.cs:line 9";
    private const string InTest = "   at Space.A.One() in /src/tests/A.cs:line 20";

    private static readonly XNamespace s_trx = "http://microsoft.com/schemas/VisualStudio/TeamTest/2010";

    [Fact]
    public void A_test_whose_lab_failed_in_the_set_up_is_retried() =>
        Assert.Equal(["Space.A.One"], Retried(("One", LabFailure, InSetUp), ("Two", Assertion, InTest)));

    [Theory]
    [InlineData(Assertion, InTest)]
    [InlineData(Assertion, InSetUp)]
    [InlineData("ZabbixDR.Lab.LabException : 3 confirmed rows are gone after the undo", InTest)]
    [InlineData("System.TimeoutException : no primary", InTest)]
    [InlineData($"System.AggregateException : One or more errors occurred.\n---- {LabFailure}", InSetUp)]
    public void No_other_failure_is_retried(string message, string stack) =>
        Assert.Empty(Retried(("One", message, stack)));

    [Fact]
    public void A_theory_is_not_retried_if_one_case_failed_an_assertion() =>
        Assert.Empty(Retried(("One(x: 1)", Assertion, InTest), ("One(x: 2)", LabFailure, InSetUp)));

    [Theory]
    [InlineData(5, 5)]
    [InlineData(6, 0)]
    public void At_most_five_methods_are_retried(int failed, int retried) => Assert.Equal(
        retried, Retried([.. Enumerable.Range(0, failed).Select(one => ($"M{one}", LabFailure, InSetUp))]).Count);

    [Fact]
    public void A_crashed_suite_is_not_retried() =>
        Assert.Empty(SuiteResult.Broken("Suite", TimeSpan.Zero, "crashed").RetryableMethods());

    private static IReadOnlyList<string> Retried(params (string Name, string Message, string Stack)[] failures)
    {
        var file = new XDocument(new XElement(
            s_trx + "TestRun",
            new XElement(s_trx + "Times", new XAttribute("start", DateTimeOffset.UnixEpoch)),
            failures.Select(failure => new XElement(
                s_trx + "UnitTestResult",
                new XAttribute("testName", $"Space.A.{failure.Name}"),
                new XAttribute("outcome", "Failed"),
                new XAttribute("endTime", DateTimeOffset.UnixEpoch),
                new XElement(s_trx + "Message", failure.Message),
                new XElement(s_trx + "StackTrace", failure.Stack)))));
        return new SuiteResult("Suite", TrxFile.Read(file, isSerial: true), TimeSpan.Zero).RetryableMethods();
    }
}
