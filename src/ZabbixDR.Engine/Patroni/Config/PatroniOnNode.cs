using ZabbixDR.Engine.Nodes.Secrets;
using ZabbixDR.Engine.Nodes.Units;

namespace ZabbixDR.Engine.Patroni.Config;

/// <summary>Patroni's own configuration on a node, from all sources that Patroni reads there.</summary>
internal sealed class PatroniOnNode
{
    private readonly PatroniLayers _layers;

    private PatroniOnNode(string path, PatroniLayers layers)
    {
        _layers = layers;
        Path = path;
        File = PatroniFile.Of(layers);
    }

    /// <summary>The file, or the directory of files.</summary>
    public string Path { get; }

    /// <summary>The settings in it, with the environment of the unit.</summary>
    public PatroniFile File { get; }

    /// <summary>The files that were read.</summary>
    public required IReadOnlyList<string> Files { get; init; }

    /// <summary>The account that Patroni runs as.</summary>
    public required string User { get; init; }

    /// <summary>The environment of its unit. It may contain passwords.</summary>
    public required IReadOnlyDictionary<string, string> Variables { get; init; }

    /// <summary>The scalar under these keys; null where there is none.</summary>
    public string? Text(params string[] keys) => _layers.Text(keys);

    /// <summary>The list under these keys, or the parts of a text with commas.</summary>
    public IReadOnlyList<string> List(params string[] keys) => PatroniFile.Items(_layers.Find(keys)?.Node);

    /// <summary>Whether there is anything under these keys.</summary>
    public bool Has(params string[] keys) => _layers.Find(keys) is not null;

    /// <summary>The password of the etcd user, to create that user again; null where there is none.</summary>
    public Secret? EtcdPassword() =>
        _layers.Text("etcd3", "password") is { Length: > 0 } password ? new Secret(password) : null;

    /// <summary>The REST login as user:password; null where there is none.</summary>
    public Secret? RestLogin()
    {
        // The variables PATRONI_RESTAPI_USERNAME and _PASSWORD come first.
        string? Part(string key) => Text("restapi", key) ?? Text("restapi", "authentication", key);
        var login = Part("username") is { } user ? $"{user}:{Part("password")}" : Text("restapi", "auth");
        return login is null ? null : new Secret(login);
    }

    /// <summary>Reads it where Patroni's unit places it.</summary>
    /// <param name="unit">Patroni's unit there.</param>
    /// <param name="usual">The default file, for a unit that names none.</param>
    /// <returns>Null where there is none.</returns>
    /// <exception cref="DrException"><c>PatroniFileUnreadable</c>, those of <see cref="NodeFiles"/>.</exception>
    public static async Task<PatroniOnNode?> ReadAsync(
        INode node, PatroniUnit unit, string usual, CancellationToken cancellation)
    {
        var path = (unit.ConfigFile ?? usual).TrimEnd('/');
        var names = await NamesAsync(node, path, unit.User, cancellation).ConfigureAwait(false);
        var texts = await TextsAsync(path, names, file => NodeFiles.ReadTextAsync(node, file, cancellation, unit.User))
            .ConfigureAwait(false);
        if (texts.Count == 0)
        {
            return null;
        }

        var variables = await VariablesAsync(node, unit, cancellation).ConfigureAwait(false);
        return Of(node.Name, path, texts, unit.User, variables);
    }

    /// <summary>Reads it from any source, such as an archive; null where there is none.</summary>
    /// <param name="node">The node's name.</param>
    /// <param name="unit">Patroni's unit.</param>
    /// <param name="path">The file, or the directory of files.</param>
    /// <param name="names">The names in that directory; null for a file.</param>
    /// <param name="read">Reads a file; null if it does not exist.</param>
    public static async Task<PatroniOnNode?> ReadAsync(
        string node, UnitDefinition unit, string path, IReadOnlyList<string>? names, Func<string, Task<string?>> read)
    {
        var texts = await TextsAsync(path, names, read).ConfigureAwait(false);
        return texts.Count == 0 ? null : Of(node, path, texts, unit.User, unit.Variables);
    }

    private static PatroniOnNode Of(
        string node,
        string path,
        List<(string Path, string Text)> texts,
        string user,
        IReadOnlyDictionary<string, string> variables) => new(path, PatroniLayers.Of(node, texts, variables))
        {
            Files = texts.ConvertAll(file => file.Path),
            User = user,
            Variables = variables,
        };

    // In a directory, Patroni reads the YAML files by name.
    private static async Task<List<(string Path, string Text)>> TextsAsync(
        string path, IReadOnlyList<string>? names, Func<string, Task<string?>> read)
    {
        var texts = new List<(string, string)>();
        var files = names?.Where(IsYaml).Order(StringComparer.Ordinal).Select(name => $"{path}/{name}") ?? [path];
        foreach (var file in files)
        {
            if (await read(file).ConfigureAwait(false) is { } text)
            {
                texts.Add((file, text));
            }
        }

        return texts;
    }

    private static async Task<IReadOnlyList<string>?> NamesAsync(
        INode node, string path, string user, CancellationToken cancellation) =>
        IsYaml(path) || await NodeFiles.StatAsync(node, path, cancellation, user).ConfigureAwait(false)
            is not { Kind: NodeFileKind.Directory }
            ? null
            : await NodeFiles.NamesAsync(node, path, cancellation, user).ConfigureAwait(false);

    private static bool IsYaml(string path) =>
        path.EndsWith(".yml", StringComparison.Ordinal) || path.EndsWith(".yaml", StringComparison.Ordinal);

    // systemd reads these files as root. Their variables override those of the unit itself.
    private static async Task<Dictionary<string, string>> VariablesAsync(
        INode node, PatroniUnit unit, CancellationToken cancellation)
    {
        var variables = new Dictionary<string, string>(unit.Variables, StringComparer.Ordinal);
        foreach (var file in unit.VariableFiles)
        {
            // Most units name a file that does not exist. Any user can find that out.
            if (await NodeFiles.StatAsync(node, file, cancellation, user: null).ConfigureAwait(false) is null)
            {
                continue;
            }

            var text = await NodeFiles.ReadTextAsync(node, file, cancellation).ConfigureAwait(false) ?? "";
            foreach (var (name, value) in UnitVariables.OfFile(text))
            {
                variables[name] = value;
            }
        }

        return variables;
    }
}
