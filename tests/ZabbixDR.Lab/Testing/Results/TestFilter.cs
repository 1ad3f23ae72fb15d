using System.Text.RegularExpressions;

namespace ZabbixDR.Lab;

/// <summary>
/// Tells from the source of a suite whether a filter of dotnet test may select one of its tests. A suite that is not
/// built cannot fail, so the answer is yes wherever it is not certain.
/// </summary>
internal static partial class TestFilter
{
    public static bool MaySelect(string filter, IEnumerable<string> sources)
    {
        // Inherited tests have the parts of their names in different files.
        var names = string.Join('\n', sources.Where(text => HasTests().IsMatch(text))
            .SelectMany(text => Declared().Matches(text), (_, found) => found.Groups["name"].Value));
        return filter.Contains('(')
            ? filter.Split(['(', ')', '&', '|'], StringSplitOptions.RemoveEmptyEntries).Any(MayHold)
            : filter.Split('|').Any(alternative => alternative.Split('&').All(MayHold));

        bool MayHold(string condition) => ByName().Match(condition.Trim()) is not { Success: true } byName
            || byName.Groups["value"].Value.Split('.')
                .All(part => names.Contains(part, StringComparison.OrdinalIgnoreCase));
    }

    public static IEnumerable<string> SourcesOf(string project) =>
        from file in Directory.EnumerateFiles(project, "*.cs", SearchOption.AllDirectories)
        where Path.GetRelativePath(project, file).Split('/')[0] is not ("bin" or "obj")
        select File.ReadAllText(file);

    [GeneratedRegex(@"\[\w*(Fact|Theory|Property)\b|class \w+Tests\b")]
    private static partial Regex HasTests();

    [GeneratedRegex(
        @"^ *namespace (?<name>[\w.]+)|\bclass (?<name>\w+)"
            + @"|^ *(public|internal|protected|private) (?![\w ]*class )[^(=]*?(?<name>\w+)(<\w+>)?\(",
        RegexOptions.Multiline)]
    private static partial Regex Declared();

    [GeneratedRegex(@"\A(FullyQualifiedName *[=~] *)?(?<value>[\w.]+)\z", RegexOptions.IgnoreCase)]
    private static partial Regex ByName();
}
