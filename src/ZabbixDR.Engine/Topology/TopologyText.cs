namespace ZabbixDR.Engine.Topology;

/// <summary>
/// Writes a topology as YAML with comments. <see cref="TopologyReader"/> reads it back as the same topology.
/// </summary>
public sealed class TopologyText
{
    private readonly YamlWriter _text;
    private readonly DrTopology _topology;
    private readonly bool _hasSites;

    private TopologyText(YamlWriter text, DrTopology topology) =>
        (_text, _topology, _hasSites) = (text, topology, topology.Layout().HasSites);

    private Uri? OnlyFrontend => _hasSites ? null : _topology.Sites[0].Frontend;

    /// <summary>Creates the text.</summary>
    /// <param name="draft">The topology and its comments.</param>
    public static string Of(TopologyDraft draft)
    {
        var topology = draft.Topology;
        var text = new YamlWriter(Path.GetDirectoryName(topology.Path) ?? "/", draft.Notes);
        var parts = topology.Layout().HasSites ? "sites, nodes" : "nodes";
        text.Comment($"The deployment: {parts}, roles and paths. Connect-DrDeployment reads this file."
            + " Test-DrTopology compares it with the nodes.");
        text.Comment("Relative paths refer to this file's folder."
            + " A secret is given by its location: env:NAME, file:PATH or vault:NAME.");
        new TopologyText(text, topology).WriteKeys(TopologyKeys.Root, topology);
        return text.ToString();
    }

    /// <summary>The text of one section of the file.</summary>
    internal static string OfSection(DrTopology topology, string name, object settings)
    {
        var text = new YamlWriter("/", new Dictionary<string, string>());
        new TopologyText(text, topology).Write(TopologyKeys.Root[name], name, settings);
        return text.ToString();
    }

    private void WriteKeys(TopologyKey section, object record)
    {
        var entries = record as List<(string, object?)>
            ?? [.. section.Keys.Select(key => (key.Name, key.AppliesTo(_hasSites) ? ValueOf(record, key) : null))];
        foreach (var (name, value) in entries)
        {
            Write(section[name], name, value);
        }
    }

    private void Write(TopologyKey key, string name, object? value)
    {
        if (value is null)
        {
            return;
        }

        if (key.Type is { } type)
        {
            _text.Value(name, type.Written(_text, value));
            return;
        }

        var comment = key.Name == "nodes" && _hasSites
            ? $"{key.Comment} For etcd and Patroni, the names are the names of the members."
            : key.Comment;
        _text.Section(name, comment, () => WriteKeys(key, value));
    }

    // What to write for a key: a value, the record of a section, or the entries of a list. Null leaves the key out.
    private object? ValueOf(object record, TopologyKey key) => (record, key.Name) switch
    {
        (DrTopology, "version") => 1,
        (DrTopology one, "sites") => Entries(one.Sites, site => (site.Name, site)),
        (DrTopology one, "nodes") => Entries(one.Nodes, node => (node.Name, node)),
        (DrTopology { Zabbix: null }, "zabbix") when OnlyFrontend is not null => new ZabbixSettings(),
        (DrTopology one, "schedule") => Entries(
            one.Schedule.Where(time => _hasSites || time.Job != DrScheduledJob.EtcdSnapshot),
            time => (time.Job, time.Time ?? KeyType.Never)),
        (DrTopology { Objectives: [] }, "objectives") => null,
        (DrTopology one, "objectives") => Entries(one.Objectives, objective => (objective.Scenario, objective)),
        (PgBackRestSettings { HostUser: PgBackRestSettings.DefaultHostUser }, "hostUser") => null,
        (PgBackRestSettings one, "repository") when !HasOneRepository(one) => null,
        (PgBackRestSettings one, "repositories") => HasOneRepository(one)
            ? null
            : Entries(one.OtherRepositories.Prepend(one.Repository), repository => (repository.Number, repository)),
        (RepositorySettings { Type: RepositoryType.Nfs } one, "path") when one.Path == one.Mount => null,
        (ZabbixSettings, "frontend") => OnlyFrontend,
        (ConfigurationSettings { Copies: [] }, "nodeDirectory") => null,
        (ConfigurationSettings one, "hostFiles") => one.Key is null ? null : one.HostFiles,
        (ReadinessSettings { Accepted: [] }, "accepted") => null,
        (ReadinessSettings one, "accepted") => Entries(one.Accepted, finding => (finding.Id, finding)),
        (ApprovalSettings one, "required") => one.Required,
        _ when key.IsGroup => key.Keys.Any(member => ValueOf(record, member) is not null) ? record : null,
        _ => UnlessUnset(key.ValueIn(record), key),
    };

    // False and an empty list say nothing where they are the default. Other defaults are written, to be seen.
    private static object? UnlessUnset(object? value, TopologyKey key) =>
        key.Initial is not null && value is false or IReadOnlyList<string> { Count: 0 } ? null : value;

    private static bool HasOneRepository(PgBackRestSettings settings) =>
        settings is { OtherRepositories: [], Repository.Number: 1 };

    private static List<(string, object?)> Entries<T>(IEnumerable<T> items, Func<T, (object Name, object Value)> of) =>
        [.. items.Select(of).Select(entry => (YamlWriter.TextOf(entry.Name), (object?)entry.Value))];
}
