using ZabbixDR.Tests.Hosting;

namespace ZabbixDR.Tests.Architecture;

/// <summary>Scripts depend on the names of the last release: see tests/Released.</summary>
public sealed class ReleasedNamesTests
{
    private static readonly string s_folder = Path.Combine(ModuleSession.RepositoryRoot, "tests", "Released");

    [Fact]
    public void Every_error_id_is_still_raised_unless_the_changelog_explains_it()
    {
        // The compiler passes the name of the calling method as the last argument.
        var raised = Staged.Engine.Literals.Concat(Staged.Cmdlets.Literals)
            .Where(literal => literal.TakenBy is { ReturnType.Name: "DrException" })
            .Select(literal => literal.Text);

        AssertRetired("no-longer-raised.txt", Lines("error-ids.txt").Except(raised));
    }

    [Fact]
    public void Every_line_of_the_released_surface_still_holds_unless_the_changelog_explains_it()
    {
        using var session = ModuleSession.Open();
        var script = File.ReadAllText(Path.Combine(s_folder, "Get-Surface.ps1"));
        var released =
            from paragraph in Files("surface.txt").SelectMany(file => File.ReadAllText(file).Trim().Split("\n\n"))
            let lines = paragraph.Split('\n')
            from line in lines[1..]
            select $"{lines[0]} {line.Trim()}";

        var offered = session.Run(script, ModuleSession.Manifest).Require().As<string>();

        AssertRetired("no-longer-offered.txt", released.Except(offered));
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
    public void Every_output_type_property_and_value_still_exists_unless_the_changelog_explains_it()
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

        AssertRetired("no-longer-returned.txt", released.Except(session.Run(Script).Output.Select(line => $"{line}")));
    }

    private static IEnumerable<string> Lines(string list) => Files(list).SelectMany(File.ReadLines);

    private static string[] Files(string list) => Directory.GetFiles(s_folder, list, SearchOption.AllDirectories);

    // The list has exactly the missing lines, and the changelog's table has a name of each.
    private static void AssertRetired(string list, IEnumerable<string> missing)
    {
        var retired = Lines(list).Where(line => !line.StartsWith('#')).ToList();
        var removed = File.ReadLines(Path.Combine(ModuleSession.RepositoryRoot, "CHANGELOG.md"))
            .Where(line => line.StartsWith("| ", StringComparison.Ordinal))
            .SelectMany(row => row.Split('|')[1].Split('`')).ToHashSet();
        string[] changes =
        [
            .. retired.Except(missing).Select(line => $"- {line}"),
            .. missing.Except(retired).Select(line => $"+ {line}"),
        ];

        Assert.True(changes.Length == 0, $"{list} differs:\n{string.Join('\n', changes)}");
        Assert.All(
            retired,
            line => Assert.Contains(line.Split(' ', '.'), name => removed.Overlaps([name, $"-{name}"])));
    }
}
