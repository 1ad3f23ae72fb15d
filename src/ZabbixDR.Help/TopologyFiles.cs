using System.Reflection;

namespace ZabbixDR.Help;

/// <summary>Writes the JSON schema and the reference page that the engine makes from its table of keys.</summary>
public static class TopologyFiles
{
    /// <summary>Writes both files.</summary>
    /// <param name="engineFile">The engine's assembly, beside its dependencies.</param>
    /// <param name="output">The output folder.</param>
    public static void Write(string engineFile, string output)
    {
        // No reference to the engine: the tests that use this tool must find the engine only in the staged module.
        var engine = Assembly.LoadFrom(engineFile);
        File.WriteAllText(Path.Combine(output, "zabbixdr.schema.json"), TextOf("TopologySchema"));
        File.WriteAllText(Path.Combine(output, "topology-keys.md"), TextOf("TopologyPage"));

        string? TextOf(string type) =>
            (string?)engine.GetType($"ZabbixDR.Engine.Topology.{type}")!.GetProperty("Text")!.GetValue(null);
    }
}
