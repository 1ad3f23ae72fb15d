using System.Globalization;
using System.Text;

namespace ZabbixDR.Help;

/// <summary>Writes the page with the properties of each type that a cmdlet returns.</summary>
internal static class TypesPage
{
    public const string FileName = "types.md";

    private const string Introduction =
        "# Output types\n\nThese are the properties of the objects that [the commands](cmdlets.md) return. "
            + "A default view shows only some of them, and `Format-List *` shows all.\n";

    /// <summary>The page. Lines end with a line feed.</summary>
    public static string Of(IEnumerable<CmdletHelp> cmdlets)
    {
        var types = cmdlets.SelectMany(cmdlet => cmdlet.Outputs).Where(output => output.Properties.Count > 0)
            .DistinctBy(output => output.Type).OrderBy(output => output.Type, StringComparer.Ordinal);
        var page = new StringBuilder(Introduction);
        foreach (var type in types)
        {
            page.Append(CultureInfo.InvariantCulture, $"\n## {type.Type}\n\n{type.Text}\n");
            page.Append("\n| property | type | meaning |\n|---|---|---|\n");
            foreach (var property in type.Properties)
            {
                var text = string.Join(' ', property.Text.Paragraphs).Replace("|", "\\|", StringComparison.Ordinal);
                page.Append(CultureInfo.InvariantCulture, $"| {property.Name} | {property.Type} | {text} |\n");
            }
        }

        return page.ToString();
    }

    /// <summary>The name of a type on a cmdlet's page, as a link if this page has the type.</summary>
    public static string Link(OutputHelp type) => type.Properties.Count > 0
        ? $"[{type.Type}](../{FileName}#{type.Type.Replace(".", "", StringComparison.Ordinal).ToLowerInvariant()})"
        : type.Type;
}
