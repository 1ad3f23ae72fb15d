using System.Diagnostics;
using System.Runtime.Loader;
using System.Xml.Linq;

namespace ZabbixDR.Lab;

/// <summary>A project of xunit tests, after its build.</summary>
internal sealed class XunitSuite(string name, SuiteProcess process, bool withCoverage = false)
{
    private IReadOnlyList<TestMethod>? _methods;

    public static IReadOnlyList<string> WithoutLab { get; } = ["ZabbixDR.Engine.Tests", "ZabbixDR.Tests"];

    public static IReadOnlyList<string> OnLab { get; } = ["ZabbixDR.Lab.Tests", "ZabbixDR.Engine.Lab.Tests"];

    public string Name => name;

    public string Project => Repository.In("tests/" + name);

    /// <summary>All of its test methods.</summary>
    public IReadOnlyList<TestMethod> Methods => _methods ??= ReadMethods();

    // All test projects have the target framework of this program.
    private string AssemblyFile =>
        Path.Combine(Project, "bin", "Debug", new DirectoryInfo(AppContext.BaseDirectory).Name, name + ".dll");

    /// <summary>Runs the tests that meet all conditions. Their results stay in TestResults, under the title.</summary>
    public async Task<SuiteResult> RunAsync(
        string title, TwoSiteLab? lab, IReadOnlyList<string> conditions, bool isShared = false)
    {
        var clock = Stopwatch.StartNew();
        var trx = Path.Combine(SuiteProcess.ResultsFolder, title + ".trx");
        File.Delete(trx);
        string[] filter = conditions.Count == 0
            ? []
            : ["--filter", string.Join('&', conditions.Select(condition => $"({condition})"))];

        // Only the project knows where coverlet's collector is.
        string[] subject = withCoverage
            ? [Project, "--no-build", "--collect", CoverageReport.Collector]
            : [AssemblyFile];
        string[] test =
        [
            "dotnet", "test", .. subject, "--nologo", "--results-directory", SuiteProcess.ResultsFolder,
            "--logger", $"trx;LogFileName={Path.GetFileName(trx)}", .. filter,
        ];
        try
        {
            var outcome = await process.RunAsync(title, lab, test, isShared);
            var file = File.Exists(trx) ? XDocument.Load(trx) : null;
            var tests = file is null ? [] : TrxFile.Read(file, isSerial: lab is not null);
            var result = new SuiteResult(name, tests, clock.Elapsed);

            // A test host that crashes leaves the results so far, and they may all be good.
            return outcome.Succeeded || (result.Failed > 0 && file is not null && TrxFile.IsFinished(file))
                ? result
                : SuiteResult.Of(
                    name, [result, SuiteResult.Broken(name, TimeSpan.Zero, SuiteProcess.Ended(title, outcome))]);
        }
        catch (LabException e)
        {
            return SuiteResult.Broken(name, clock.Elapsed, e.Message);
        }
    }

    // In a load context of its own: the suites have different versions of the same libraries.
    private IReadOnlyList<TestMethod> ReadMethods()
    {
        var context = new AssemblyLoadContext(name);
        var resolver = new AssemblyDependencyResolver(AssemblyFile);
        context.Resolving += (_, wanted) =>
            resolver.ResolveAssemblyToPath(wanted) is { } file ? context.LoadFromAssemblyPath(file) : null;
        return TestMethod.In(context.LoadFromAssemblyPath(AssemblyFile));
    }
}
