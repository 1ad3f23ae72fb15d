using System.Management.Automation;
using System.Reflection;
using System.Runtime.Loader;

namespace ZabbixDR.Loader;

/// <summary>
/// Runs at the import of the module, before PowerShell reads the types of the cmdlets' assembly. It loads the engine
/// into a separate context, so that the module's dependencies cannot conflict with other versions in other modules.
/// </summary>
public sealed class ModuleInitializer : IModuleAssemblyInitializer
{
    // Once per process: a second import uses the assemblies of the first. In another runspace it can come at the same
    // time, and would not find them. So it waits for the first.
    private static readonly Lazy<Assembly> s_model = new(Load);

    /// <inheritdoc/>
    public void OnImport() => _ = s_model.Value;

    private static Assembly Load()
    {
        var folder = Path.GetDirectoryName(typeof(ModuleInitializer).Assembly.Location)!;
        var engine = new EngineLoadContext(Path.Combine(folder, "deps"));
        AssemblyLoadContext.Default.Resolving += (context, name) => Resolve(context, name, folder, engine);

        // Load it now and not at its first use: a script can name its types before it runs a command.
        return AssemblyLoadContext.Default.LoadFromAssemblyPath(Path.Combine(folder, "ZabbixDR.Model.dll"));
    }

    private static Assembly? Resolve(
        AssemblyLoadContext context, AssemblyName name, string folder, EngineLoadContext engine)
    {
        return name.Name switch
        {
            "ZabbixDR.Engine" or "ZabbixDR.Engine.Assessment" => engine.LoadFromAssemblyName(name),
            "ZabbixDR.Model" => context.LoadFromAssemblyPath(Path.Combine(folder, "ZabbixDR.Model.dll")),
            _ => null,
        };
    }
}
