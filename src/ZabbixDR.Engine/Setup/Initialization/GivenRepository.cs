namespace ZabbixDR.Engine.Setup.Initialization;

/// <summary>A repository that the user has named, as the keys of the topology's pgbackrest.repository.</summary>
public sealed partial class GivenRepository
{
    private const string Key = "pgbackrest.repository";
    private const string NfsMount = "/backup/pgbackrest";

    private readonly List<(string Name, string Yaml)> _keys;

    private GivenRepository(IEnumerable<(string Name, object? Value)> keys, string? site) => _keys =
    [
        .. from key in keys.Where(one => site is null || one.Name != "site").Append((Name: "site", Value: site))
           where key.Value is not null
           orderby key.Name != "type"
           select (YamlWriter.Quoted(key.Name), ToYaml(key.Value)),
    ];

    /// <summary>Reads a directory on the database hosts, or an NFS export as SERVER:/EXPORT.</summary>
    /// <exception cref="DrException"><c>RepositoryInvalid</c>.</exception>
    public static GivenRepository Parse(string text, string? site) => text switch
    {
        ['/', _, ..] => new([("type", "posix"), ("path", text.TrimEnd('/'))], site),
        _ when Export().Match(text) is { Success: true, Groups: [_, var server, var export] } =>
            new([("type", "nfs"), ("server", server.Value), ("export", export.Value), ("mount", NfsMount)], site),
        _ => throw RepositoryInvalid("it is neither an absolute path nor an NFS export"),
    };

    /// <summary>Takes the keys of a repository, as the topology file has them.</summary>
    public static GivenRepository Of(IEnumerable<(string Name, object? Value)> keys, string? site) =>
        new(keys.Select(key => (Name: CamelCase(key.Name), key.Value)).OrderBy(key => key.Name), site);

    /// <summary>The changes that make this the repository; null if the topology has several others.</summary>
    internal TopologyChanges? ApplyTo(TopologyChanges file)
    {
        var (present, whole) = (file.Topology.PgBackRest!, $"{{ {string.Join(", ", _keys.Select(Pair))} }}");
        var given = Read(file.Topology, whole);
        if (present is not { OtherRepositories: [], Repository.Number: 1 })
        {
            return present.Repositories.Any(one => IsSamePlace(one, given)) ? file : null;
        }

        if (!IsSamePlace(present.Repository, given))
        {
            return file.With(Key, whole);
        }

        // A repeated command must not remove the keys that the user has added since.
        return present.Repository.Type != given.Type ? file : _keys.Aggregate(file, (before, key) =>
            before.With($"{Key}.{key.Name}", key.Yaml) is var after
            && after.Topology.PgBackRest!.Repository != before.Topology.PgBackRest!.Repository
                ? after
                : before);

        static string Pair((string Name, string Yaml) key) => $"{key.Name}: {key.Yaml}";
    }

    // Discovery takes a mounted export for a plain directory.
    private static bool IsSamePlace(RepositorySettings one, RepositorySettings other) =>
        (one.Path.TrimEnd('/'), one.Endpoint, one.Bucket) == (other.Path.TrimEnd('/'), other.Endpoint, other.Bucket)
        && (one.Type == other.Type
            ? (one.Server, one.Export) == (other.Server, other.Export)
            : one.Type.IsFileSystem() && other.Type.IsFileSystem());

    // The errors of the whole file would name lines that the user has never written.
    private static RepositorySettings Read(DrTopology topology, string yaml)
    {
        var settings = topology.PgBackRest! with { OtherRepositories = [] };
        settings = settings with { Repository = settings.Repository with { Number = 1 } };
        var text = TopologyText.Of(new(topology with { PgBackRest = settings }, new Dictionary<string, string>()));
        var read = TopologyReader.Parse(topology.Path, Yaml.YamlEdit.Set(text, Key.Split('.'), yaml)!);
        var errors = read.Diagnostics.Where(one => one.Severity == DiagnosticSeverity.Error).Select(one => one.Message);
        return read.Topology?.PgBackRest?.Repository ?? throw RepositoryInvalid(string.Join(' ', errors).TrimEnd('.'));
    }

    // In PowerShell, the keys of a hash table usually begin with a capital.
    private static string CamelCase(string name) => name is [var first, .. var rest]
        ? char.ToLowerInvariant(first) + rest
        : name;

    private static string ToYaml(object? value) => value switch
    {
        bool flag => flag ? "true" : "false",
        int or long => FormattableString.Invariant($"{value}"),
        _ => YamlWriter.Quoted($"{value}"),
    };

    /// <error>The repository that was given to Initialize-DrDeployment is not valid.</error>
    private static DrException RepositoryInvalid(string finding) => DrException.Of(
        DrErrorKind.InvalidInput,
        null,
        "Reading -Repository",
        finding,
        "Give a directory such as /mnt/backup/pgbackrest, an NFS export such as nas:/export/backup, or a hash table. "
            + "Get-Help Initialize-DrDeployment -Examples shows one for S3.");

    [GeneratedRegex(@"\A([A-Za-z0-9._-]{2,}):(/(?!/).*)\z")]
    private static partial Regex Export();
}
