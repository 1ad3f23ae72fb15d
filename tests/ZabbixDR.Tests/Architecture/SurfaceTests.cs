using ZabbixDR.Help;
using ZabbixDR.Tests.Hosting;

namespace ZabbixDR.Tests.Architecture;

/// <summary>Scripts depend on the names of cmdlets, parameters and values.</summary>
public sealed class SurfaceTests
{
    private static readonly string s_list = Path.Combine(
        ModuleSession.RepositoryRoot, "tests", "ZabbixDR.Tests", "Surface.txt");

    [Fact]
    public void The_module_has_the_cmdlets_and_parameters_of_the_committed_list()
    {
        var committed = Lines(File.ReadAllText(s_list));
        var exported = Lines(string.Join("\n\n", Staged.Exported.Select(Describe)));

        string[] changes =
        [
            .. committed.Except(exported).Select(line => $"- {line}"),
            .. exported.Except(committed).Select(line => $"+ {line}"),
        ];

        Assert.True(
            changes.Length == 0,
            $"Scripts depend on public names. Change {s_list} by hand.\n"
                + string.Join('\n', changes));
    }

    // Each line of a paragraph, after the cmdlet's name.
    private static List<string> Lines(string text) =>
    [
        .. from paragraph in text.Trim().Split("\n\n")
           let lines = paragraph.Split('\n')
           from line in lines
           select line == lines[0] ? line : $"{lines[0]} {line.Trim()}",
    ];

    private static string Describe(CmdletHelp cmdlet)
    {
        var parameters = cmdlet.Syntax.SelectMany(set => set)
            .GroupBy(parameter => parameter.Name, Describe)
            .OrderBy(parameter => parameter.Key, StringComparer.Ordinal)
            .Select(parameter => $"\n  -{parameter.Key} {string.Join(" or ", parameter.Distinct())}");
        return cmdlet.Name + string.Concat(parameters);
    }

    // A parameter can have another position in another parameter set.
    private static string Describe(ParameterHelp parameter)
    {
        string[] facts =
        [
            parameter.Type,
            parameter.Mandatory ? "mandatory" : "",
            parameter.Position is { } position ? $"position {position}" : "",
            parameter.PipelineInput == "False" ? "" : parameter.PipelineInput["True ".Length..],
            string.Join('|', parameter.AcceptedValues),
            string.Join(' ', parameter.Aliases.Select(alias => $"alias {alias}")),
        ];
        return string.Join(' ', facts.Where(fact => fact.Length > 0));
    }
}
