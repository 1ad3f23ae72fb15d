using YamlDotNet.Core;
using YamlDotNet.RepresentationModel;
using ZabbixDR.Engine.Yaml;

namespace ZabbixDR.Engine.Patroni.Config;

/// <summary>
/// A part of Patroni's configuration, merged as Patroni does it. The environment overrides the files, and a later file
/// overrides an earlier one, mapping by mapping (patroni/config.py, _load_config_path; patroni/utils.py, patch_config).
/// </summary>
internal sealed class PatroniLayers
{
    private const string Prefix = "PATRONI_";

    // In order of precedence, the highest first.
    private readonly IReadOnlyList<YamlNode> _nodes;

    private PatroniLayers(IReadOnlyList<YamlNode> nodes) => _nodes = nodes;

    /// <summary>The node with the highest precedence.</summary>
    public YamlNode Node => _nodes[0];

    /// <summary>Merges the sources.</summary>
    /// <param name="node">The node that the sources are from.</param>
    /// <param name="files">The files, in the order in which Patroni reads them.</param>
    /// <param name="variables">
    /// The environment of Patroni's process. Variables that are not Patroni's are ignored.
    /// </param>
    /// <exception cref="DrException"><c>PatroniFileUnreadable</c>, which does not quote the file.</exception>
    public static PatroniLayers Of(
        string node,
        IEnumerable<(string Path, string Text)> files,
        IEnumerable<KeyValuePair<string, string>> variables) =>
        new([Environment(variables), .. files.Select(file => Read(node, file.Path, file.Text)).Reverse()]);

    /// <summary>The part under these keys; null where there is none.</summary>
    public PatroniLayers? Find(params string[] keys) =>
        keys.Aggregate((PatroniLayers?)this, (layers, key) => layers?.Child(key));

    /// <summary>The scalar under these keys; null where there is none.</summary>
    public string? Text(params string[] keys) => (Find(keys)?.Node as YamlScalarNode)?.Value;

    private PatroniLayers? Child(string key)
    {
        var found = new List<YamlNode>();
        var mappings = _nodes.OfType<YamlMappingNode>();
        foreach (var value in mappings.Select(mapping => ValueOf(mapping, key)).OfType<YamlNode>())
        {
            // An empty value removes an earlier file's setting.
            if (!IsNull(value))
            {
                found.Add(value);
            }

            if (value is not YamlMappingNode)
            {
                break;
            }
        }

        return found.Count == 0 ? null : new PatroniLayers(found);
    }

    // The spellings that Patroni's PyYAML knows (resolver.py).
    private static bool IsNull(YamlNode value) => value is YamlScalarNode
    {
        Style: ScalarStyle.Plain,
        Tag.IsEmpty: true,
        Value: "" or "~" or "null" or "Null" or "NULL",
    };

    private static YamlNode? ValueOf(YamlMappingNode mapping, string key) =>
        ValueOf(mapping, key, new HashSet<YamlNode>(ReferenceEqualityComparer.Instance));

    // Merged mappings (<<) count where the mapping itself does not have the key. A mapping may merge itself.
    private static YamlNode? ValueOf(YamlMappingNode mapping, string key, HashSet<YamlNode> seen)
    {
        if (mapping.Children.TryGetValue(new YamlScalarNode(key), out var own) || !seen.Add(mapping)
            || !mapping.Children.TryGetValue(new YamlScalarNode("<<"), out var merged))
        {
            return own;
        }

        var others = merged is YamlSequenceNode several ? several.Children : [merged];
        return others.OfType<YamlMappingNode>().Select(other => ValueOf(other, key, seen))
            .FirstOrDefault(value => value is not null);
    }

    private static YamlMappingNode Read(string node, string path, string text)
    {
        try
        {
            return YamlShape.Load(text.TrimStart('\ufeff')).Documents is [{ RootNode: YamlMappingNode root }]
                ? root
                : throw PatroniFileUnreadable(node, path, 1, null);
        }
        catch (YamlException error)
        {
            throw PatroniFileUnreadable(node, path, (int)error.Start.Line, error);
        }
    }

    // PATRONI_ETCD3_CACERT is cacert in etcd3, and PATRONI_SCOPE is scope (patroni/config.py,
    // _build_environment_configuration).
    private static YamlMappingNode Environment(IEnumerable<KeyValuePair<string, string>> variables)
    {
        var root = new YamlMappingNode();
        foreach (var (name, value) in variables.Where(
            variable => variable.Value.Length > 0 && variable.Key.StartsWith(Prefix, StringComparison.Ordinal)))
        {
            var scalar = new YamlScalarNode(value) { Style = ScalarStyle.DoubleQuoted };
            if (name[Prefix.Length..].ToLowerInvariant().Split('_', 2) is [var section, var key])
            {
                if (!root.Children.TryGetValue(new YamlScalarNode(section), out var into))
                {
                    into = new YamlMappingNode();
                    root.Children[new YamlScalarNode(section)] = into;
                }

                (into as YamlMappingNode)?.Children.TryAdd(new YamlScalarNode(key), scalar);
            }
            else
            {
                root.Children[new YamlScalarNode(name[Prefix.Length..].ToLowerInvariant())] = scalar;
            }
        }

        return root;
    }

    /// <error>Patroni's configuration file is not valid.</error>
    private static DrException PatroniFileUnreadable(
        string node, string path, int line, Exception? cause) => DrException.Of(
        DrErrorKind.InvalidData,
        node,
        $"Reading {path}",
        $"line {line} is not valid YAML for a Patroni member",
        "Correct the file; patroni --validate-config shows its errors.",
        cause);
}
