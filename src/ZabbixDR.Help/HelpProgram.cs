using System.Text;

namespace ZabbixDR.Help;

/// <summary>
/// Writes the help of a staged module from the documentation comments in the code: the MAML file for Get-Help, one
/// page for each cmdlet, and the pages of the output types, check ids and error ids. Also writes the description of
/// the module's package, from the manifest.
/// </summary>
public static class HelpProgram
{
    private static readonly UTF8Encoding Utf8 = new(encoderShouldEmitUTF8Identifier: false);

    /// <summary>Runs the tool.</summary>
    /// <param name="arguments">
    /// The staged manifest, the folder with the compiler's assemblies and documentation files, and the output folder.
    /// </param>
    /// <param name="errors">Receives a line for each missing part. MSBuild shows it as a build error.</param>
    /// <returns>0 after success; 1 if a text is missing (nothing is written then); 2 for wrong arguments.</returns>
    public static int Run(string[] arguments, TextWriter errors)
    {
        ArgumentNullException.ThrowIfNull(errors);
        if (arguments is not [var manifest, var documentation, var output])
        {
            errors.WriteLine("Usage: ZabbixDR.Help MANIFEST DOCUMENTATION-FOLDER OUTPUT-FOLDER");
            return 2;
        }

        var comments = XmlDocumentation.Load(documentation);
        var cmdlets = StagedModule.Read(manifest, comments);
        var gaps = cmdlets.SelectMany(HelpGaps.Of).ToList();
        foreach (var gap in gaps)
        {
            errors.WriteLine($"ZabbixDR.Help : error HELP001: {gap}");
        }

        if (gaps.Count == 0)
        {
            var checks = CheckReader.Read(Path.Combine(documentation, "ZabbixDR.Engine.Assessment.dll"), comments);
            Directory.CreateDirectory(output);
            File.WriteAllText(Path.Combine(output, "checks.md"), ChecksPage.Of(checks), Utf8);
            File.WriteAllText(Path.Combine(output, "errors.md"), ErrorsPage.Of(comments), Utf8);
            File.WriteAllText(Path.Combine(output, TypesPage.FileName), TypesPage.Of(cmdlets), Utf8);
            TopologyFiles.Write(Path.Combine(documentation, "ZabbixDR.Engine.dll"), output);
            Write(cmdlets, output);
            Nuspec.Of(manifest).Save(Path.Combine(output, "ZabbixDR.nuspec"));
        }

        return gaps.Count == 0 ? 0 : 1;
    }

    private static void Write(IReadOnlyList<CmdletHelp> cmdlets, string output)
    {
        var pages = Path.Combine(output, "cmdlets");
        if (Directory.Exists(pages))
        {
            Directory.Delete(pages, recursive: true);
        }

        Directory.CreateDirectory(pages);
        foreach (var cmdlet in cmdlets)
        {
            File.WriteAllText(Path.Combine(pages, $"{cmdlet.Name}.md"), MarkdownPage.Of(cmdlet), Utf8);
        }

        // Write this file last: an incremental build compares its time with that of the inputs.
        MamlFile.Of(cmdlets).Save(Path.Combine(output, "ZabbixDR.dll-Help.xml"));
    }
}
