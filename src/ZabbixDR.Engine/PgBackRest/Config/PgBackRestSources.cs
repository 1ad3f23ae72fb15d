namespace ZabbixDR.Engine.PgBackRest.Config;

/// <summary>
/// The files that make up pgBackRest's configuration on a node: the first existing configuration file, and the files of
/// the include folder, ordered by name. An option may be in only one of them (src/config/parse.c, cfgFileLoad).
/// </summary>
/// <param name="Path">The configuration file. If none exists, the path where it would be.</param>
/// <param name="Main">Its text; null if it does not exist.</param>
/// <param name="Included">The included files and their texts.</param>
internal sealed record PgBackRestSources(string Path, string? Main, IReadOnlyList<(string Path, string Text)> Included)
{
    /// <summary>The include folder (src/build/config/config.yaml, config-include-path).</summary>
    public const string Folder = "/etc/pgbackrest/conf.d";

    /// <summary>
    /// pgBackRest's default configuration file. If another file is named, pgBackRest ignores the include folder.
    /// </summary>
    public const string DefaultFile = "/etc/pgbackrest/pgbackrest.conf";

    /// <summary>The text of all files together; null if there is no file.</summary>
    public string? Whole => Main is null && Included.Count == 0
        ? null
        : string.Join('\n', Included.Select(file => file.Text).Prepend(Main ?? ""));

    /// <summary>The text of the included files.</summary>
    public string Elsewhere => string.Join('\n', Included.Select(file => file.Text));

    /// <summary>Reads the files.</summary>
    /// <param name="files">The possible configuration files, in pgBackRest's order.</param>
    /// <param name="read">Reads a file; null if it does not exist.</param>
    /// <param name="list">Lists the names in the include folder; null if pgBackRest ignores the folder.</param>
    public static async Task<PgBackRestSources> ReadAsync(
        IReadOnlyList<string> files, Func<string, Task<string?>> read, Func<Task<IReadOnlyList<string>>>? list)
    {
        var (path, main) = (files[0], default(string));
        foreach (var file in files)
        {
            main = await read(file).ConfigureAwait(false);
            if (main is not null)
            {
                path = file;
                break;
            }
        }

        var included = new List<(string, string)>();
        var names = list is null ? [] : await list().ConfigureAwait(false);
        foreach (var name in names.Order(StringComparer.Ordinal))
        {
            var file = $"{Folder}/{name}";
            if (name.EndsWith(".conf", StringComparison.Ordinal) && await read(file).ConfigureAwait(false) is { } text)
            {
                included.Add((file, text));
            }
        }

        return new PgBackRestSources(path, main, included);
    }

    /// <summary>Reads the files with their secrets.</summary>
    /// <param name="files">The possible configuration files, in pgBackRest's order.</param>
    /// <param name="user">The user that reads them; null for the login user.</param>
    /// <exception cref="DrException">Those of <see cref="NodeFiles"/>.</exception>
    public static Task<PgBackRestSources> ReadAsync(
        INode node, IReadOnlyList<string> files, string? user, CancellationToken cancellation) =>
        ReadAsync(
            files,
            path => NodeFiles.ReadTextAsync(node, path, cancellation, user),
            files[0] == DefaultFile ? () => NodeFiles.NamesAsync(node, Folder, cancellation, user) : null);
}
