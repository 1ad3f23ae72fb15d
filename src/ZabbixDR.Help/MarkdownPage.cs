using System.Globalization;
using System.Text;

namespace ZabbixDR.Help;

/// <summary>Writes the Markdown page of a cmdlet.</summary>
public static class MarkdownPage
{
    /// <summary>The page. Lines end with a line feed.</summary>
    public static string Of(CmdletHelp cmdlet)
    {
        ArgumentNullException.ThrowIfNull(cmdlet);
        var page = new StringBuilder();
        page.Append(CultureInfo.InvariantCulture, $"# {cmdlet.Name}\n\n{cmdlet.Synopsis}\n\n");
        var syntax = cmdlet.Syntax.Select(set => SyntaxLine.Of(cmdlet.Name, set));
        page.Append("```text\n").AppendJoin("\n\n", syntax).Append("\n```\n\n");
        page.Append(CultureInfo.InvariantCulture, $"{cmdlet.Description}\n\n## Examples\n");
        foreach (var example in cmdlet.Examples)
        {
            page.Append(CultureInfo.InvariantCulture, $"\n```powershell\n{example.Code}\n```\n\n{example.Text}\n");
        }

        if (cmdlet.Parameters.Count > 0)
        {
            page.Append("\n## Parameters\n");
        }

        foreach (var parameter in cmdlet.Parameters)
        {
            page.Append(
                CultureInfo.InvariantCulture,
                $"\n### -{parameter.Name}\n\n{parameter.Text}\n\n{Facts(parameter)}\n");
        }

        if (cmdlet.Outputs.Count > 0)
        {
            page.Append("\n## Output\n");
        }

        foreach (var output in cmdlet.Outputs)
        {
            page.Append(CultureInfo.InvariantCulture, $"\n{TypesPage.Link(output)}: {output.Text}\n");
        }

        if (cmdlet.Related.Count > 0)
        {
            var links = string.Join(", ", cmdlet.Related.Select(Link));
            page.Append(CultureInfo.InvariantCulture, $"\n## See also\n\n{links}\n");
        }

        return page.ToString();
    }

    private static string Link(string name) => name.StartsWith("about_", StringComparison.Ordinal)
        ? $"`Get-Help {name}`"
        : $"[{name}]({name}.md)";

    private static string Facts(ParameterHelp parameter)
    {
        var facts = new List<string> { parameter.IsSwitch ? "switch" : $"type {parameter.Type}" };
        var pipeline = parameter.PipelineInput.Replace("True ", "", StringComparison.Ordinal);
        Add(parameter.Mandatory, "mandatory");
        Add(parameter.Position is not null, $"position {parameter.Position}");
        Add(pipeline != "False", $"from the pipeline {pipeline}");
        Add(parameter.Wildcards, "wildcards");
        Add(parameter.Default.Length > 0, $"default `{parameter.Default}`");
        Add(parameter.AcceptedValues.Count > 0, $"values {string.Join(", ", parameter.AcceptedValues)}");
        Add(parameter.Aliases.Count > 0, $"alias {string.Join(", ", parameter.Aliases)}");
        return $"*{string.Join("; ", facts)}*";

        void Add(bool when, string fact)
        {
            if (when)
            {
                facts.Add(fact);
            }
        }
    }
}
