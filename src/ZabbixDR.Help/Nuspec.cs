using System.Collections;
using System.Management.Automation.Language;
using System.Xml.Linq;

namespace ZabbixDR.Help;

/// <summary>
/// Describes the module's package, with the same elements as Publish-PSResource (CreateNuspec in PublishHelper.cs of
/// PowerShell/PSResourceGet).
/// </summary>
public static class Nuspec
{
    private static readonly XNamespace Schema = "http://schemas.microsoft.com/packaging/2011/08/nuspec.xsd";

    /// <summary>Reads the description from the module's manifest.</summary>
    /// <param name="manifestFile">The module's .psd1.</param>
    public static XDocument Of(string manifestFile)
    {
        var script = Parser.ParseFile(Path.GetFullPath(manifestFile), out _, out _);
        var table = script.Find(part => part is HashtableAst, searchNestedScriptBlocks: false);
        var manifest = (Hashtable)table.SafeGetValue();
        var gallery = (Hashtable)((Hashtable)manifest["PrivateData"]!)["PSData"]!;
        (string Name, object? Value)[] elements =
        [
            ("id", Path.GetFileNameWithoutExtension(manifestFile)),
            ("version", manifest["ModuleVersion"]),
            ("authors", manifest["Author"]),
            ("owners", manifest["CompanyName"]),
            ("description", manifest["Description"]),
            ("copyright", manifest["Copyright"]),
            ("licenseUrl", gallery["LicenseUri"]),
            ("projectUrl", gallery["ProjectUri"]),
            ("releaseNotes", gallery["ReleaseNotes"]),
            ("tags", string.Join(' ', ((object[])gallery["Tags"]!).Prepend("PSModule"))),
        ];
        var metadata = elements.Where(element => element.Value is not null)
            .Select(element => new XElement(Schema + element.Name, element.Value));
        return new XDocument(new XElement(Schema + "package", new XElement(Schema + "metadata", metadata)));
    }
}
