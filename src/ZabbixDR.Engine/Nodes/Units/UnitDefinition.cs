namespace ZabbixDR.Engine.Nodes.Units;

/// <summary>
/// How a unit starts its service, read from its files (systemd.unit(5), systemd.exec(5)). Unlike <c>systemctl show</c>,
/// this keeps the limits between arguments, and works for files that are still in an archive.
/// </summary>
/// <param name="User">The user of the service.</param>
/// <param name="WorkingDirectory">Its working directory; null if the unit names no path.</param>
/// <param name="EnvironmentFiles">The environment files that the unit names. They need not exist.</param>
/// <param name="Variables">The variables of the unit and of these files.</param>
/// <param name="Command">The program and its arguments, with variables replaced; empty if there is no unit.</param>
internal sealed partial record UnitDefinition(
    string User,
    string? WorkingDirectory,
    IReadOnlyList<string> EnvironmentFiles,
    IReadOnlyDictionary<string, string> Variables,
    IReadOnlyList<string> Command)
{
    private static readonly string s_script = EmbeddedText.Read("unit-files.sh");

    // Of two files with the same name, the one in the earlier folder counts.
    private static readonly string[] s_folders =
        [.. "/etc /run /usr/local/lib /usr/lib /lib".Split(' ').Select(root => $"{root}/systemd/system/")];

    /// <summary>Reads a unit on a node.</summary>
    /// <exception cref="DrException">Those of <see cref="NodeFiles"/>.</exception>
    public static Task<UnitDefinition> ReadAsync(INode node, string unit, CancellationToken cancellation) =>
        ReadAsync(node, unit, [], path => NodeFiles.ReadTextAsync(node, path, cancellation), cancellation);

    /// <summary>Reads the unit that will be in force once an archive's files are on the node.</summary>
    /// <param name="node">The node. It need not have the unit.</param>
    /// <param name="archivedPaths">The paths of the archive's files.</param>
    /// <param name="readFile">Reads a file from the archive, or else from the node; null if there is none.</param>
    /// <exception cref="DrException">Those of <see cref="INode"/> and of the reader.</exception>
    public static async Task<UnitDefinition> ReadAsync(
        INode node, string unit, IEnumerable<string> archivedPaths, Func<string, Task<string?>> readFile,
        CancellationToken cancellation)
    {
        unit = unit.EndsWith(".service", StringComparison.Ordinal) ? unit : $"{unit}.service";
        var command = new ObservingCommand("sh", "-c", s_script, "zabbixdr", unit)
        {
            IsQuick = true,
            User = "root",
            IsSteady = true,
            Title = $"a script that prints the files of {unit}",
        };
        var printed = await node.RunAsync(command, cancellation).ConfigureAwait(false);
        var fields = Encoding.UTF8.GetString(printed.Bytes).Split('\0');
        var files = fields.Skip(1).Chunk(2).Where(pair => pair.Length == 2).DistinctBy(pair => pair[0])
            .ToDictionary(pair => pair[0], pair => pair[1], StringComparer.Ordinal);
        foreach (var path in archivedPaths.Where(path => BelongsTo(unit, path)))
        {
            files[path] = await readFile(path).ConfigureAwait(false) ?? "";
        }

        var settings = InOrder(files.Keys).SelectMany(path => ServiceSettings(files[path]))
            .ToLookup(setting => setting.Name, setting => WithoutSpecifiers(setting.Value, unit, fields[0].Split(' ')));
        return await OfAsync(settings, readFile).ConfigureAwait(false);
    }

    private static async Task<UnitDefinition> OfAsync(
        ILookup<string, string> settings, Func<string, Task<string?>> readFile)
    {
        var variables = new Dictionary<string, string>(StringComparer.Ordinal);
        foreach (var (kind, root) in new[] { ("State", "/var/lib"), ("Configuration", "/etc"), ("Runtime", "/run") })
        {
            if (All($"{kind}Directory").FirstOrDefault() is { } name)
            {
                variables[$"{kind.ToUpperInvariant()}_DIRECTORY"] = $"{root}/{name}";
            }
        }

        foreach (var parts in All("Environment").SelectMany(UnitWords.Split).Select(word => word.Split('=', 2)))
        {
            variables[parts[0]] = parts.ElementAtOrDefault(1) ?? "";
        }

        foreach (var path in Paths("EnvironmentFile"))
        {
            foreach (var (name, value) in UnitVariables.OfFile(await readFile(path).ConfigureAwait(false) ?? ""))
            {
                variables[name] = value;
            }
        }

        var words = UnitWords.Split(All("ExecStart").FirstOrDefault("").TrimStart('-', '+', '!'));
        return new UnitDefinition(
            All("User").LastOrDefault("root"),
            Paths("WorkingDirectory").LastOrDefault(),
            [.. Paths("EnvironmentFile")],
            variables,
            [.. words.SelectMany(word => UnitWords.Expand(word, variables))]);

        // An empty assignment resets the setting.
        IEnumerable<string> All(string name) => settings[name].Reverse().TakeWhile(value => value.Length > 0).Reverse();

        IEnumerable<string> Paths(string name) =>
            All(name).Select(path => path.TrimStart('-')).Where(path => path.StartsWith('/'));
    }

    private static bool BelongsTo(string unit, string path)
    {
        string[] names = [unit, Instance().Replace(unit, "")];
        return s_folders.SelectMany(_ => names, (folder, name) => folder + name).Any(file =>
            path == file || (IsDropIn(path) && path == $"{file}.d/{UnixPath.Name(path)}"));
    }

    private static bool IsDropIn(string path) => path.EndsWith(".conf", StringComparison.Ordinal);

    // The temporary drop-ins of a recovery are no part of the user's configuration.
    private static IEnumerable<string> InOrder(IEnumerable<string> paths)
    {
        var ranked = paths.Where(path => !OwnDropIn().IsMatch(path))
            .OrderBy(path => s_folders.TakeWhile(folder => !path.StartsWith(folder, StringComparison.Ordinal)).Count())
            .ToLookup(IsDropIn);
        var dropIns = ranked[true].DistinctBy(UnixPath.Name).OrderBy(UnixPath.Name, StringComparer.Ordinal);
        return ranked[false].Take(1).Concat(dropIns);
    }

    private static IEnumerable<(string Name, string Value)> ServiceSettings(string text)
    {
        var lines = text.Split('\n').Select(line => line.Trim()).Where(line => line is not ['#' or ';', ..]);
        var section = "";
        foreach (var line in string.Join('\n', lines).Replace("\\\n", " ", StringComparison.Ordinal).Split('\n'))
        {
            section = line.StartsWith('[') ? line : section;
            if (section == "[Service]" && line.Split('=', 2) is [var name, var value])
            {
                yield return (name.Trim(), value.Trim());
            }
        }
    }

    private static string WithoutSpecifiers(string value, string unit, string[] host) =>
        Specifier().Replace(value, found => found.Value[1] switch
        {
            '%' => "%",
            'H' => host[0],
            'l' => host[0].Split('.')[0],
            'm' => host[^1],
            'n' => unit,
            'N' => UnixPath.Stem(unit),
            'p' => UnixPath.Stem(unit).Split('@')[0],
            'i' or 'I' => Instance().Match(unit).Value,
            'u' or 'g' => "root",
            'h' => "/root",
            'd' => $"/run/credentials/{unit}",
            'C' => "/var/cache",
            'E' => "/etc",
            'S' => "/var/lib",
            'L' => "/var/log",
            't' => "/run",
            _ => found.Value,
        });

    [GeneratedRegex("%.")]
    private static partial Regex Specifier();

    [GeneratedRegex(@"(?<=@).*(?=\.service$)")]
    private static partial Regex Instance();

    [GeneratedRegex("^/run/.*/zabbixdr-[^/]*$")]
    private static partial Regex OwnDropIn();
}
