namespace ZabbixDR.Engine.Topology;

/// <summary>The reference page with all keys of the topology file.</summary>
public static class TopologyPage
{
    private const string Introduction =
        "# Topology keys\n\n"
        + "These are all keys of [the topology file](topology.md). Any other key is an error. In a key, `*` stands for "
        + "a name that you choose. A required key is needed only if the file has its section.\n\n"
        + "| value | form |\n|---|---|\n";

    private const string Header = "| key | value | default | meaning |\n|---|---|---|---|\n";

    /// <summary>The content of docs/reference/topology-keys.md. Lines end with a line feed.</summary>
    public static string Text
    {
        get
        {
            var root = TopologyKeys.Root;
            var forms = root.Keys.SelectMany(TypesOf).Where(type => type.Note is not null)
                .Select(type => $"| {type.Title} | {type.Note} |\n").Distinct().Order(StringComparer.Ordinal);
            var shown = new Dictionary<string, string>();
            var values = root.Keys.Where(key => key.Type is not null).SelectMany(key => Rows(key.Name, key, shown));
            var sections =
                from key in root.Keys
                where key.Type is null
                select $"\n## {key.Name}\n\n{Header}{string.Concat(Rows(key.Name, key, shown))}";
            return $"{Introduction}{string.Concat(forms)}\n## Top level\n\n{Header}"
                + string.Concat(values.Concat(sections));
        }
    }

    private static IEnumerable<KeyType> TypesOf(TopologyKey key) =>
        key.Type is { } type ? [type] : key.Keys.SelectMany(TypesOf);

    // Keys that several sections have are listed once. Shown has the first section with each list of keys.
    private static List<string> Rows(string path, TopologyKey key, Dictionary<string, string> shown)
    {
        var keys = string.Concat(key.Keys.Select(one => one.Name + one.Description));
        var isRepeated = key.Type is null && !shown.TryAdd(keys, path);
        var value = isRepeated ? $"as `{shown[keys]}`" : key.Type?.Title ?? "section";
        var given = key switch
        {
            { IsRequired: true, Layouts: Layouts.Cluster } => "required for a cluster",
            { IsRequired: true, For: { } types } =>
                $"required for {string.Join(", ", types.Select(type => YamlWriter.TextOf(type)))}",
            { IsRequired: true } => "required",
            { InitialText: { } initial } => $"`{initial}`",
            _ => key.Default,
        };
        var below = isRepeated ? [] : key.Keys;
        return
        [
            $"| `{path}` | {value} | {given} | {key.Description} |\n",
            .. below.SelectMany(one => Rows($"{path}.{one.Name}", one, shown)),
        ];
    }
}
