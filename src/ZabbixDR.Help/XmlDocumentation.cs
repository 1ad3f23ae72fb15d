using System.Reflection;
using System.Xml.Linq;

namespace ZabbixDR.Help;

/// <summary>
/// Finds types and properties in the documentation files of the compiler (C# standard, annex D: documentation
/// comments).
/// </summary>
public sealed class XmlDocumentation
{
    private readonly Dictionary<string, XElement> _members;

    private XmlDocumentation(Dictionary<string, XElement> members) => _members = members;

    /// <summary>Reads all documentation files in a folder.</summary>
    public static XmlDocumentation Load(string folder) =>
        Of(Directory.EnumerateFiles(folder, "*.xml")
            .Select(file => XDocument.Load(file, LoadOptions.PreserveWhitespace)));

    /// <summary>Uses documentation files that are already loaded.</summary>
    public static XmlDocumentation Of(IEnumerable<XDocument> files)
    {
        var members = new Dictionary<string, XElement>(StringComparer.Ordinal);
        foreach (var member in files.SelectMany(file => file.Root?.Element("members")?.Elements("member") ?? []))
        {
            members[(string?)member.Attribute("name") ?? ""] = member;
        }

        return new XmlDocumentation(members);
    }

    /// <summary>The documentation of a type, or null.</summary>
    public XElement? Of(Type type) => _members.GetValueOrDefault($"T:{IdOf(type)}");

    /// <summary>
    /// The documentation of a property: its summary, or the parameter of the same name if the record is positional.
    /// </summary>
    public XElement? Of(PropertyInfo property)
    {
        ArgumentNullException.ThrowIfNull(property);
        var declaring = property.DeclaringType!;
        return _members.GetValueOrDefault($"P:{IdOf(declaring)}.{property.Name}")?.Element("summary")
            ?? Of(declaring)?.Elements("param")
                .FirstOrDefault(element => (string?)element.Attribute("name") == property.Name);
    }

    /// <summary>All elements with a name, each with the documentation id of its type or member.</summary>
    public IEnumerable<(string Member, XElement Element)> Elements(string name) =>
        _members.SelectMany(member => member.Value.Elements(name).Select(element => (member.Key, element)));

    private static string IdOf(Type type) =>
        (type.IsGenericType ? type.GetGenericTypeDefinition() : type).FullName!.Replace('+', '.');
}
