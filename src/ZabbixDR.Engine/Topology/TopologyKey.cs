using System.Reflection;

namespace ZabbixDR.Engine.Topology;

/// <summary>A row of <see cref="TopologyKeys"/>: a key with a value, or a section with further keys.</summary>
/// <param name="Name">The name in the file, or <see cref="Any"/>.</param>
/// <param name="Type">The type of its value; null for a section.</param>
/// <param name="Description">For the schema and the reference page.</param>
/// <param name="Default">What applies without the key, in words. Only for a key without <see cref="Initial"/>.</param>
internal sealed record TopologyKey(string Name, KeyType? Type, string Description, string? Default = null)
{
    /// <summary>Stands for the names that the user chooses, such as those of nodes.</summary>
    public const string Any = "*";

    /// <summary>
    /// Its property in the record of its section, in any case; a dot leads into a nested record. Null if it has none.
    /// </summary>
    public string? Property { get; init; } = Name;

    /// <summary>The value that the model has without the key.</summary>
    public object? Initial { get; init; }

    public bool IsRequired { get; init; }

    public Layouts Layouts { get; init; }

    /// <summary>The types of repository that have the key; null for all.</summary>
    public IReadOnlyList<RepositoryType>? For { get; init; }

    /// <summary>Further members of its JSON schema, as in <see cref="KeyType.Schema"/>.</summary>
    public string? Schema { get; init; }

    /// <summary>The keys of a section, in the order in which they are written.</summary>
    public IReadOnlyList<TopologyKey> Keys { get; init; } = [];

    /// <summary>Creates the record of a section, with its defaults.</summary>
    public Func<object>? NewRecord { get; init; }

    /// <summary>Whether the keys of a section have their properties in the record of the section above.</summary>
    public bool IsGroup { get; init; }

    /// <summary>The comment above a section in a new file.</summary>
    public string? Comment { get; init; }

    /// <summary>The key of this section that has a name.</summary>
    public TopologyKey this[string name] => Keys.First(key => key.Name == name || key.Name == Any);

    /// <summary>The default as the file would have it; null if the model has none.</summary>
    public string? InitialText => IsRequired || Default is not null || Initial is null or "" or IEnumerable<object>
        ? null
        : YamlWriter.TextOf(Initial);

    public bool AppliesTo(bool isCluster) => Layouts != (isCluster ? Layouts.SingleServer : Layouts.Cluster);

    public object? ValueIn(object record)
    {
        var (owner, property) = Locate(record, Property!);
        return property.GetValue(owner);
    }

    /// <summary>Sets its property in a record that is still being read.</summary>
    public void Set(object record, object value)
    {
        var (owner, property) = Locate(record, Property!);
        property.SetValue(owner, value);
    }

    private static (object Owner, PropertyInfo Property) Locate(object record, string path)
    {
        var names = path.Split('.', 2);
        var property = record.GetType().GetProperties()
            .Single(one => one.Name.Equals(names[0], StringComparison.OrdinalIgnoreCase));
        return names is [_, var rest] ? Locate(property.GetValue(record)!, rest) : (record, property);
    }
}
