using System.Reflection;

namespace ZabbixDR.Help;

/// <summary>
/// Finds all checks. Those that are classes of their own give their titles. The others are the check elements in the
/// documentation of the class that returns them, inside a checks element that names their commands.
/// </summary>
public static class CheckReader
{
    /// <summary>Reads the checks.</summary>
    /// <param name="engineFile">The engine's assembly, beside its dependencies.</param>
    /// <param name="documentation">The documentation from the compiler.</param>
    public static IReadOnlyList<CheckHelp> Read(string engineFile, XmlDocumentation documentation)
    {
        ArgumentNullException.ThrowIfNull(documentation);
        var engine = Assembly.LoadFrom(engineFile);
        var prose = new ProseReader(new Dictionary<string, string>());
        var documented =
            from checks in documentation.Elements("checks")
            from command in checks.Element.Attribute("commands")!.Value.Split(' ')
            from check in checks.Element.Elements("check")
            select new CheckHelp(command, check.Attribute("id")!.Value, prose.Read(check).ToString());
        return
        [
            .. Titled("Test-DrReadiness", engine, "ReadinessChecks"),
            .. Titled("Test-DrNode", engine, "NodeReadiness"),

            // The compiler repeats the comment of a class for its primary constructor.
            .. documented.Distinct(),
        ];
    }

    // No reference to the engine: the tests that use this tool must find the engine only in the staged module.
    private static IEnumerable<CheckHelp> Titled(string command, Assembly engine, string typeName)
    {
        var titles = engine.ExportedTypes.Single(type => type.Name == typeName).GetProperty("Titles")!.GetValue(null);
        return ((IEnumerable<(string Id, string Title, string Tries)>)titles!)
            .Select(check => new CheckHelp(command, check.Id, $"{check.Title}.", check.Tries));
    }
}
