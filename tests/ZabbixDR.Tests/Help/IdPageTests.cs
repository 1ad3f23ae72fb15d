using System.Text.RegularExpressions;
using ZabbixDR.Tests.Architecture;
using ZabbixDR.Tests.Hosting;

namespace ZabbixDR.Tests.Help;

/// <summary>The generated pages of the check ids, the error ids, the topology's keys and the output types.</summary>
public sealed partial class IdPageTests
{
    private static readonly string s_root = ModuleSession.RepositoryRoot;

    [Theory]
    [InlineData("checks.md")]
    [InlineData("errors.md")]
    [InlineData("topology-keys.md")]
    [InlineData("types.md")]
    public void The_committed_page_is_the_one_that_the_code_gives(string page) => Assert.True(
        Generated(page) == File.ReadAllText(Path.Combine(s_root, "docs", "reference", page)),
        $"docs/reference/{page} is stale: dotnet build src/ZabbixDR -t:Stage writes it; commit it.");

    [Fact]
    public void The_page_has_exactly_the_errors_that_the_code_raises()
    {
        // The compiler passes the name of the calling method as the last argument of these methods.
        var raised = Staged.Engine.Literals.Concat(Staged.Cmdlets.Literals)
            .Where(one => one.TakenBy?.ReturnType.Name == "DrException"
                && one.TakenBy.Name is "Of" or "Refusal" or "Refused" or "Saying")
            .Select(literal => literal.Text).ToList();
        var listed = Ids("errors.md");

        Assert.NotEmpty(raised);
        Assert.Empty(raised.Except(listed).Select(id => $"{id}: write an <error> comment on its method."));
        Assert.Empty(listed.Except(raised).Select(id => $"{id} has an <error> comment, but is never raised."));
    }

    [Theory]
    [InlineData("readiness-ids.txt")]
    [InlineData("check-ids.txt")]
    public void Every_released_check_is_on_the_page(string list)
    {
        var released = Directory.GetDirectories(Path.Combine(s_root, "tests", "Released"))
            .SelectMany(release => Directory.GetFiles(release, list)).SelectMany(File.ReadLines).ToList();

        Assert.NotEmpty(released);
        Assert.Empty(released.Except(Ids("checks.md")));
    }

    [Fact]
    public void No_command_lists_a_check_twice() => Assert.All(
        Generated("checks.md").Split("\n## ").Select(part => part.Split('\n', StringSplitOptions.RemoveEmptyEntries)),
        Assert.Distinct);

    // These checks need nodes to run. The code has the whole id, or its end.
    [Fact]
    public void Every_check_id_in_the_source_is_on_the_page()
    {
        var listed = Ids("checks.md");
        string[] engine = [$"{s_root}/src/ZabbixDR.Engine", $"{s_root}/src/ZabbixDR.Engine.Assessment"];
        var written = engine.SelectMany(project => Directory.GetFiles(project, "*.cs", SearchOption.AllDirectories))
            .Select(File.ReadAllText)
            .Where(code => code.Contains("DrCheck", StringComparison.Ordinal))
            .SelectMany(code => IdInCode().Matches(code).Select(match => match.Groups["id"].Value)).ToList();

        Assert.Contains("mode-off", written);
        Assert.Empty(
            from id in written
            where !listed.Exists(one => one == id || one.EndsWith($".{id}", StringComparison.Ordinal))
            select $"{id}: write a <check> comment on the class that returns it.");
    }

    private static string Generated(string page) => File.ReadAllText(Path.Combine(s_root, "out", "help", page));

    private static List<string> Ids(string page) =>
        [.. IdInTable().Matches(Generated(page)).Select(match => match.Groups["id"].Value)];

    [GeneratedRegex(@"^\| `(?<id>[^`]+)` \| \S", RegexOptions.Multiline)]
    private static partial Regex IdInTable();

    [GeneratedRegex("""(\b(Fault|Doubt|Same|Differs|TryAsync)\(|Id =>? (Prefix \+)?)\s*"(?<id>[a-z][\w.-]+)"[,;]""")]
    private static partial Regex IdInCode();
}
