using YamlDotNet.Core;
using YamlDotNet.RepresentationModel;

namespace ZabbixDR.Engine.Topology;

/// <summary>The value of a key in the topology file, before its <see cref="KeyType"/> has read it.</summary>
/// <param name="Path">The key with its sections, such as etcd.snapshots.keepDays.</param>
internal sealed record YamlValue(string Path, YamlNode Node, TopologyFindings Findings)
{
    /// <summary>Reads one line of text; null after an error.</summary>
    public string? Text() => Node switch
    {
        YamlScalarNode { Style: ScalarStyle.Plain, Value: "" or "~" or "null" } =>
            (string?)Wrong("a string, but it is empty"),
        YamlScalarNode { Value.Length: > 0 } scalar when !scalar.Value.Any(char.IsControl) => scalar.Value,
        _ => (string?)Wrong("a single-line string"),
    };

    /// <summary>Reports what the value must be, and returns null.</summary>
    public object? Wrong(string wanted, string hint = "")
    {
        Findings.Error(Node.Start, $"{Path} must be {wanted}.{hint}");
        return null;
    }

    /// <summary>The file on this machine that a path in the value means.</summary>
    public string Absolute(string path) =>
        TopologyBuilder.Absolute(path, System.IO.Path.GetDirectoryName(Findings.File) ?? "/");
}
