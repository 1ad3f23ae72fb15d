using System.Reflection;
using System.Xml.Linq;

namespace ZabbixDR.Help;

/// <summary>Generates ZabbixDR.Types.ps1xml from the enums of the model and its TypeData attributes.</summary>
internal static class TypesFile
{
    public static XElement Of(Assembly model) => new(
        "Types",
        from type in model.ExportedTypes.OrderBy(type => type.FullName, StringComparer.Ordinal)
        let members = new XElement("Members", StandardMembers(type))
        where members.HasElements
        let set = Named("MemberSet", "PSStandardMembers", members)
        select Named("Type", type.FullName!, new XElement("Members", set)));

    private static IEnumerable<XElement> StandardMembers(Type type)
    {
        // Otherwise, the value of an enum comes back from a job as a number.
        if (type.IsEnum)
        {
            yield return Named("NoteProperty", "SerializationMethod", new XElement("Value", "String"));
        }

        var data = type.CustomAttributes.SingleOrDefault(one => one.AttributeType.Name == "TypeDataAttribute");
        foreach (var setting in data?.NamedArguments ?? [])
        {
            yield return Named("NoteProperty", setting.MemberName, new XElement("Value", setting.TypedValue.Value));
        }

        if (data?.ConstructorArguments[0].Value is IList<CustomAttributeTypedArgument> { Count: > 0 } shown)
        {
            var names = shown.Select(property => new XElement("Name", property.Value));
            yield return Named("PropertySet", "DefaultDisplayPropertySet", new XElement("ReferencedProperties", names));
        }
    }

    private static XElement Named(string element, string name, XElement content) =>
        new(element, new XElement("Name", name), content);
}
