using ZabbixDR.Help;
using ZabbixDR.Tests.Hosting;

namespace ZabbixDR.Tests.Architecture;

/// <summary>The module as it was staged.</summary>
internal static class Staged
{
    private static readonly string Folder = Path.GetDirectoryName(ModuleSession.Manifest)!;
    private static readonly HashSet<string> Framework =
        [
            .. Directory.EnumerateFiles(Path.GetDirectoryName(typeof(object).Assembly.Location)!, "*.dll")
                .Select(file => Path.GetFileNameWithoutExtension(file)!),
        ];

    public static CompiledCode Cmdlets { get; } = CompiledCode.Read(Path.Combine(Folder, "ZabbixDR.dll"));

    public static CompiledCode Model { get; } = CompiledCode.Read(Path.Combine(Folder, "ZabbixDR.Model.dll"));

    public static CompiledCode Loader { get; } = CompiledCode.Read(Path.Combine(Folder, "ZabbixDR.Loader.dll"));

    public static CompiledCode Engine { get; } = CompiledCode.Read(
        Path.Combine(Folder, "deps", "ZabbixDR.Engine.dll"),
        Path.Combine(Folder, "deps", "ZabbixDR.Engine.Assessment.dll"));

    /// <summary>Every exported cmdlet with its parameters, without its texts.</summary>
    public static IReadOnlyList<CmdletHelp> Exported { get; } = StagedModule.Read(
        ModuleSession.Manifest, XmlDocumentation.Of([]));

    public static bool IsFramework(string assembly) => Framework.Contains(assembly);
}
