using ZabbixDR.Tests.Hosting;

namespace ZabbixDR.Tests.Architecture;

/// <summary>Scripts depend on the names that releases published: see tests/Released.</summary>
public sealed class ReleasedNamesTests
{
    private static readonly string s_folder = Path.Combine(ModuleSession.RepositoryRoot, "tests", "Released");

    [Fact]
    public void Every_error_id_is_still_raised_unless_the_upgrade_notes_explain_it()
    {
        // The compiler passes the name of the calling method as the last argument.
        var raised = Staged.Engine.Literals.Concat(Staged.Cmdlets.Literals)
            .Where(literal => literal.TakenBy is { ReturnType.Name: "DrException" })
            .Select(literal => literal.Text);
        var retired = Exceptions("no-longer-raised.txt");

        Assert.Equal(retired.Order(), Lines("error-ids.txt").Except(raised).Order());
        Assert.All(retired, id => AssertExplained(id));
    }

    [Fact]
    public void Every_line_of_a_released_surface_still_holds_unless_the_upgrade_notes_explain_it()
    {
        using var session = ModuleSession.Open();
        var script = File.ReadAllText(Path.Combine(s_folder, "Get-Surface.ps1"));
        var released =
            from paragraph in Files("surface.txt").SelectMany(file => File.ReadAllText(file).Trim().Split("\n\n"))
            let lines = paragraph.Split('\n')
            from line in lines[1..]
            select $"{lines[0]} {line.Trim()}";
        var retired = Exceptions("no-longer-offered.txt");

        var offered = session.Run(script, ModuleSession.Manifest).Require().As<string>();

        Assert.Equal(retired.Order(), released.Except(offered).Order());
        Assert.All(retired.Select(line => line.Split(' ')), words => AssertExplained(words[0], words[^1]));
    }

    // These checks need nodes to run. An id is a literal, or a literal that is completed by another one or by a name.
    [Fact]
    public void Every_check_id_is_still_in_the_code_of_the_checks()
    {
        string[] folders = ["Checks", "Backups", "Status", "Drill", "Drift"];
        var literals = Staged.Engine.Literals.Where(literal => literal.Namespace.Split('.').Intersect(folders).Any())
            .GroupBy(literal => literal.Namespace, (_, same) => same.Select(one => one.Text).ToHashSet()).ToList();
        var names = Staged.Model.PublicTypes
            .Where(type => type.Name is "PgDrillSubject" or "DrRightsProfile" or "HookSettings")
            .SelectMany(type => type.Fields.Select(one => one.Name).Concat(type.Properties.Select(one => one.Name)))
            .ToHashSet(StringComparer.OrdinalIgnoreCase);

        Assert.All(Lines("check-ids.txt"), id => Assert.True(literals.Exists(texts => IsMadeOf(id, texts))));

        bool IsMadeOf(string id, HashSet<string> texts) => texts.Contains(id)
            || Enumerable.Range(1, id.Length - 1).Any(at =>
                (texts.Contains(id[..at]) || texts.Contains(id[..at].TrimEnd('.')))
                && (texts.Contains(id[at..]) || names.Contains(id[at..])));
    }

    [Fact]
    public void Every_output_type_property_and_value_still_exists()
    {
        const string Script =
            """
            foreach ($type in [ZabbixDR.DrPlan].Assembly.GetExportedTypes()) {
                $names = $type.IsEnum ? $type.GetEnumNames() : $type.GetProperties().Name
                foreach ($name in $names) { "$($type.FullName) $name" }
            }
            foreach ($command in Get-Command -Module ZabbixDR) {
                foreach ($output in $command.OutputType) { "$($command.Name) $($output.Name)" }
            }
            """;
        using var session = ModuleSession.Open();
        var released = Lines("output.txt").Select(line => line.Split(' '))
            .SelectMany(words => words[1..].Select(name => $"{words[0]} {name}"));

        Assert.Empty(released.Except(session.Run(Script).Output.Select(line => line.ToString())));
    }

    private static IEnumerable<string> Lines(string list) => Files(list).SelectMany(File.ReadLines);

    private static string[] Files(string list) => Directory.GetFiles(s_folder, list, SearchOption.AllDirectories);

    private static List<string> Exceptions(string list) => [.. Lines(list).Where(line => !line.StartsWith('#'))];

    private static void AssertExplained(params string[] names) => Assert.Contains(
        Directory.GetFiles($"{ModuleSession.RepositoryRoot}/docs", "upgrading*.md", SearchOption.AllDirectories)
            .SelectMany(File.ReadLines),
        row => names.All(name => row.Contains($"`{name}`", StringComparison.Ordinal)));
}
