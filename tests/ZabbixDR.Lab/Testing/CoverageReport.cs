using System.Xml.Linq;
using static System.FormattableString;

namespace ZabbixDR.Lab;

/// <summary>What coverlet measures while the engine's unit tests run.</summary>
internal static class CoverageReport
{
    // The simulations run some lines millions of times. To count each hit would slow them down.
    public const string Collector = "XPlat Code Coverage;SingleHit=true;ExcludeByFile=**/obj/**";

    private const string FileName = "coverage.cobertura.xml";

    /// <summary>Takes the report out of the folder with a random name that dotnet test puts it in.</summary>
    /// <returns>A line for each assembly; null if there is no report.</returns>
    public static string? Collect(string results)
    {
        if (Directory.GetFiles(results, FileName, SearchOption.AllDirectories) is not [var found, ..]) return null;
        var file = Path.Combine(results, FileName);
        File.Move(found, file, overwrite: true);
        var rows =
            from assembly in XDocument.Load(file).Descendants("package")
            let lines = (double)assembly.Attribute("line-rate")!
            let branches = (double)assembly.Attribute("branch-rate")!
            let name = assembly.Attribute("name")!.Value
            select Invariant($"\n  {name}: {lines:P1} of lines, {branches:P1} of branches");
        return $"Coverage, in TestResults/{FileName}:{string.Concat(rows)}";
    }
}
