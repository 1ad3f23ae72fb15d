using System.Management.Automation;
using System.Reflection;
using System.Xml.Linq;

namespace ZabbixDR.Help;

/// <summary>Combines the metadata of a cmdlet with its documentation comments.</summary>
public sealed class CmdletReader
{
    private readonly XmlDocumentation _documentation;
    private readonly ProseReader _prose;

    /// <summary>Makes the reader.</summary>
    public CmdletReader(XmlDocumentation documentation, ProseReader prose) =>
        (_documentation, _prose) = (documentation, prose);

    /// <summary>Reads the help of a cmdlet. Missing parts are empty.</summary>
    public CmdletHelp Read(CmdletInfo cmdlet)
    {
        ArgumentNullException.ThrowIfNull(cmdlet);
        var type = cmdlet.ImplementingType;
        var written = _documentation.Of(type);
        var parameters = new ParameterReader(_documentation, _prose, type);
        var syntax = cmdlet.ParameterSets
            .OrderByDescending(set => set.IsDefault)
            .ThenBy(set => set.Name, StringComparer.Ordinal)
            .Select(set => (IReadOnlyList<ParameterHelp>)[.. InSyntaxOrder(parameters.Read(set))])
            .ToList();
        var byName = syntax.SelectMany(set => set).DistinctBy(parameter => parameter.Name)
            .OrderBy(parameter => parameter.Name, StringComparer.Ordinal);
        var related = written?.Elements("seealso") ?? [];
        return new CmdletHelp(
            cmdlet.Name,
            _prose.Read(written?.Element("summary")),
            _prose.Read(written?.Element("remarks")),
            syntax,
            [.. byName],
            [.. cmdlet.OutputType.Where(output => output.Type is not null).Select(output => Output(output.Type))],
            [.. (written?.Elements("example") ?? []).Select(Example)],
            [.. related.Select(Link)]);
    }

    // A cmdlet by its class, or an about topic by its name.
    private string Link(XElement see) =>
        (string?)see.Attribute("href") ?? _prose.NameOf((string?)see.Attribute("cref") ?? "");

    // The order of Get-Command -Syntax: by position, then mandatory parameters, then the others.
    private static IEnumerable<ParameterHelp> InSyntaxOrder(IEnumerable<ParameterHelp> parameters) => parameters
        .OrderBy(parameter => parameter.Position ?? int.MaxValue)
        .ThenByDescending(parameter => parameter.Mandatory)
        .ThenBy(parameter => parameter.Name is "WhatIf" or "Confirm");

    private ExampleHelp Example(XElement example) =>
        new(Code(example.Element("code")?.Value ?? ""), _prose.Read(example, without: "code"));

    // The compiler keeps the indentation of the comment. Remove what all lines have in common.
    private static string Code(string text)
    {
        var lines = text.Trim('\r', '\n').TrimEnd().Split('\n').Select(line => line.TrimEnd()).ToList();
        var shared = lines.Where(line => line.Length > 0)
            .Select(line => line.Length - line.TrimStart().Length).DefaultIfEmpty(0).Min();
        return string.Join('\n', lines.Select(line => line.Length > shared ? line[shared..] : ""));
    }

    private OutputHelp Output(Type type)
    {
        if (type.Namespace != "ZabbixDR")
        {
            return new OutputHelp(type.FullName!, new Prose([$"A {type.Name}."]), []);
        }

        var properties = type.IsEnum ? [] : type.GetProperties(BindingFlags.Public | BindingFlags.Instance);
        var text = _prose.Read(_documentation.Of(type)?.Element("summary"));
        return new OutputHelp(type.FullName!, text, [.. properties.Select(Property)]);
    }

    private OutputProperty Property(PropertyInfo property) =>
        new(property.Name, TypeNames.Of(property.PropertyType), _prose.Read(_documentation.Of(property)));
}
