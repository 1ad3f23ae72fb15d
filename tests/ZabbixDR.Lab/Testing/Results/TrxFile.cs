using System.Globalization;
using System.Xml.Linq;

namespace ZabbixDR.Lab;

/// <summary>Reads the result file of dotnet test.</summary>
internal static class TrxFile
{
    private static readonly XNamespace s_trx = "http://microsoft.com/schemas/VisualStudio/TeamTest/2010";

    /// <param name="file">The file's content.</param>
    /// <param name="isSerial">
    /// Whether the tests ran one after the other. Each then gets all the time since the one before it ended. The
    /// duration that xunit reports lacks fixtures and asynchronous set-up, and so each reset of a lab.
    /// </param>
    public static IReadOnlyList<TestResult> Read(XDocument file, bool isSerial)
    {
        var tests = new List<TestResult>();
        var previous = (DateTimeOffset)file.Descendants(s_trx + "Times").Single().Attribute("start")!;
        foreach (var result in file.Descendants(s_trx + "UnitTestResult").OrderBy(End))
        {
            var name = result.Attribute("testName")!.Value;
            var own = TimeSpan.Parse(result.Attribute("duration")?.Value ?? "0", CultureInfo.InvariantCulture);
            var outcome = result.Attribute("outcome")!.Value switch
            {
                "Passed" => TestOutcome.Passed,
                "NotExecuted" => TestOutcome.Skipped,
                _ => TestOutcome.Failed,
            };
            var testClass = new TestMethod(name.Split('(')[0]).Class;
            var duration = isSerial ? End(result) - previous : own;
            tests.Add(new TestResult(testClass, name, outcome, duration, Detail(result))
            {
                LabFailedInSetUp = LabFailedInSetUp(result),
            });
            previous = End(result);
        }

        return tests;
    }

    /// <summary>Whether xunit came to the end of its tests. It does not if its process crashes.</summary>
    public static bool IsFinished(XDocument file) =>
        file.Descendants(s_trx + "ResultSummary").Descendants(s_trx + "StdOut")
            .Any(output => output.Value.Contains("]   Finished: ", StringComparison.Ordinal));

    private static DateTimeOffset End(XElement result) => (DateTimeOffset)result.Attribute("endTime")!;

    // The type alone is not enough: within a test, the lab also reports lost rows and a missing primary with it.
    private static bool LabFailedInSetUp(XElement result) =>
        result.Descendants(s_trx + "Message")
            .Any(message => message.Value.StartsWith("ZabbixDR.Lab.LabException : ", StringComparison.Ordinal))
        && result.Descendants(s_trx + "StackTrace")
            .Any(stack => stack.Value.Contains(".InitializeAsync()", StringComparison.Ordinal));

    // The innermost line of the tests themselves comes first: "   at Tests.Method() in /path/File.cs:line 12".
    private static string Detail(XElement result)
    {
        var message = result.Descendants(s_trx + "Message").FirstOrDefault()?.Value ?? "";
        var place = result.Descendants(s_trx + "StackTrace").SelectMany(stack => stack.Value.Split('\n'))
            .FirstOrDefault(line => line.Contains(" in ", StringComparison.Ordinal)
                && line.Contains("/tests/", StringComparison.Ordinal));
        return place is null ? message : $"{place[(place.LastIndexOf('/') + 1)..].Trim()}\n{message}";
    }
}
