using YamlDotNet.RepresentationModel;

namespace ZabbixDR.Engine.Topology;

/// <summary>A mapping in the topology file, which is read as its row of <see cref="TopologyKeys"/> says.</summary>
/// <param name="path">The key of the mapping, with the sections above it.</param>
internal sealed class YamlSection(string path, TopologyKey row, YamlMappingNode node, TopologyFindings findings)
{
    private const int ShownNames = 12;

    public string Path => path;

    /// <summary>
    /// Reads the values and the groups into a new record, and reports unknown keys. The caller reads the other
    /// sections, and the keys without a property.
    /// </summary>
    /// <param name="applies">Selects the keys that this mapping may have; null for all.</param>
    public T Read<T>(Func<TopologyKey, bool>? applies = null)
    {
        var record = row.NewRecord!();
        Fill(record, [.. row.Keys.Where(applies ?? (_ => true))]);
        return (T)record;
    }

    /// <summary>Reads a value; null if it is missing or wrong.</summary>
    public object? Value(string key) => Find(key) is { } value ? row[key].Type!.Read(value) : null;

    /// <summary>Opens a section; null if it is missing or not a mapping.</summary>
    public YamlSection? Section(string key) => Find(key) switch
    {
        null => null,
        { Node: YamlMappingNode mapping } => new YamlSection(Join(key), row[key], mapping, findings),
        var other => (YamlSection?)other.Wrong("a mapping"),
    };

    /// <summary>The names and sections of a mapping whose keys are names. Other values are errors.</summary>
    public IReadOnlyList<(string Name, YamlSection Section)> Named()
    {
        var named = new List<(string, YamlSection)>();
        foreach (var (key, value) in node.Children)
        {
            var name = NameOf(key);
            if (!SafeName.Is(name))
            {
                findings.Error(key.Start, () => $"{Join(Shortened(name))}: the key must be {SafeName.Form}."
                    + $" It becomes part of commands and paths. Try {SafeName.From(Shortened(name))}.");
            }
            else if (value is YamlMappingNode mapping)
            {
                named.Add((name, new YamlSection(Join(name), row[name], mapping, findings)));
            }
            else
            {
                findings.Error(value.Start, $"{Join(name)} must be a mapping: {name}: {{ … }}.");
            }
        }

        return named;
    }

    public bool Has(string key) => Child(key) is not null;

    public bool HasEmptyList(string key) => Child(key) is YamlSequenceNode { Children.Count: 0 };

    /// <summary>Reports a key if it is missing.</summary>
    public void Require(string key)
    {
        if (!Has(key))
        {
            findings.Error(node.Start, $"{Join(key)} is missing.");
        }
    }

    public void Error(string key, Func<string> message) => findings.Error((Child(key) ?? node).Start, message);

    public void Error(string key, string message) => Error(key, () => message);

    /// <summary>Reports an error at a key that the mapping has, not at its value.</summary>
    public void KeyError(string key, Func<string> message) =>
        findings.Error(node.Children.Keys.First(one => NameOf(one) == key).Start, message);

    public void Warning(string key, string message, bool isUnavoidable = false) =>
        findings.Warning((Child(key) ?? node).Start, message, isUnavoidable);

    /// <summary>Reports the unknown keys of a mapping that is read key by key.</summary>
    public void RejectOthers() => RejectOthers(row.Keys);

    /// <summary>Joins names. If there are too many, only their number is given for the rest.</summary>
    public static string Listed(IEnumerable<string> names) => NameList.Of(names.Select(Shortened), ShownNames);

    /// <summary>The name of an enum member in the file: <c>zabbix-server</c> for ZabbixServer.</summary>
    public static string Dashed(string name) => string.Concat(name.Select((letter, index) =>
        $"{(char.IsUpper(letter) && index > 0 ? "-" : "")}{char.ToLowerInvariant(letter)}"));

    private void Fill(object record, IReadOnlyList<TopologyKey> keys)
    {
        foreach (var key in keys)
        {
            if (key.IsGroup)
            {
                Section(key.Name)?.Fill(record, key.Keys);
            }
            else if (key is { Type: not null, Property: not null } && Value(key.Name) is { } value)
            {
                key.Set(record, value);
            }
        }

        RejectOthers(keys);
    }

    private void RejectOthers(IReadOnlyList<TopologyKey> keys)
    {
        var known = keys.Select(key => key.Name).ToList();
        foreach (var key in node.Children.Keys.Where(key => !known.Contains(NameOf(key))))
        {
            findings.Error(key.Start, () => $"{Join(Shortened(NameOf(key)))} is not known."
                + $"{Nearest.Hint(NameOf(key), known)} Known here: {Listed(known.Order(StringComparer.Ordinal))}.");
        }
    }

    private YamlValue? Find(string key)
    {
        if (row[key].IsRequired)
        {
            Require(key);
        }

        return Child(key) is { } child ? new YamlValue(Join(key), child, findings) : null;
    }

    private YamlNode? Child(string key) =>
        node.Children.TryGetValue(new YamlScalarNode(key), out var child) ? child : null;

    private string Join(string key) => path.Length == 0 ? key : $"{path}.{key}";

    private static string NameOf(YamlNode key) => (key as YamlScalarNode)?.Value ?? key.ToString();

    private static string Shortened(string name) => name.Length <= 64 ? name : name[..64] + "…";
}
