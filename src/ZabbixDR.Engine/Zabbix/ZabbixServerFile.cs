using System.IO.Enumeration;
using ZabbixDR.Engine.Nodes.Sudo;

namespace ZabbixDR.Engine.Zabbix;

/// <summary>
/// The configuration of a Zabbix server or proxy, with the files that it includes. The last value of a parameter counts
/// (Zabbix, src/libs/zbxcfg/cfg.c).
/// </summary>
internal sealed class ZabbixServerFile
{
    private const int DeepestInclude = 10;
    private const int DefaultDatabasePort = 5432;
    private readonly List<(string Name, string Value)> _values = [];

    private ZabbixServerFile()
    {
    }

    /// <summary>HANodeName; empty for a server that runs alone.</summary>
    public string HaName => Setting("HANodeName") ?? "";

    /// <summary>The TCP addresses in DBHost, which may be a list. There is none for a Unix socket.</summary>
    public IReadOnlyList<DatabaseAddress> Databases =>
    [
        .. (Setting("DBHost") ?? "localhost").Split(',', StringSplitOptions.TrimEntries)
            .Where(host => host is [not '/', ..]).Select(host => Database(host, Setting("DBPort") ?? "")),
    ];

    /// <summary>The configuration with other values. A line whose value becomes null is left out.</summary>
    public ZabbixServerFile With(Func<string, string?> expand)
    {
        var result = new ZabbixServerFile();
        result._values.AddRange(
            from one in _values let value = expand(one.Value) where value is not null select (one.Name, value));
        return result;
    }

    /// <summary>The value of a parameter; null if it is not set.</summary>
    public string? Setting(string name) => AllSettings(name).LastOrDefault();

    /// <summary>The values of a parameter that may be given several times.</summary>
    public IEnumerable<string> AllSettings(string name) =>
        _values.Where(one => one.Name == name).Select(one => one.Value);

    /// <summary>Reads the files on a node, as root; null if the main file does not exist.</summary>
    /// <exception cref="DrException">Those of <see cref="NodeFiles"/>.</exception>
    public static Task<ZabbixServerFile?> ReadAsync(INode node, string path, CancellationToken cancellation)
    {
        return ReadAsync(path, file => NodeFiles.ReadTextAsync(node, file, cancellation), NamesAsync);

        async Task<IReadOnlyList<string>?> NamesAsync(string folder)
        {
            // With the slash, find fails for anything but a directory. Its order is that of readdir, as Zabbix's is.
            var command = new ObservingCommand(
                "find", "-L", $"{folder}/", "-mindepth", "1", "-maxdepth", "1", "-type", "f", "-printf", "%f\\n")
            {
                User = RunAs.Root,
                AcceptedExitCodes = [0, 1],
            };
            var found = await node.RunAsync(command, cancellation).ConfigureAwait(false);
            return found.ExitCode == 0 ? found.Lines : null;
        }
    }

    /// <summary>Reads the files from any source; null if the main file does not exist.</summary>
    /// <param name="path">The main file.</param>
    /// <param name="readFile">Reads a file; null if it does not exist.</param>
    /// <param name="listFiles">Lists the names of the files in a folder; null if the path is not a folder.</param>
    public static async Task<ZabbixServerFile?> ReadAsync(
        string path, Func<string, Task<string?>> readFile, Func<string, Task<IReadOnlyList<string>?>> listFiles)
    {
        var result = new ZabbixServerFile();
        return await TakeAsync([path]).ConfigureAwait(false) ? result : null;

        async Task<bool> TakeAsync(string[] chain)
        {
            var text = await readFile(chain[^1]).ConfigureAwait(false);
            foreach (var line in (text ?? "").Split('\n'))
            {
                switch (line.Split('=', 2, StringSplitOptions.TrimEntries))
                {
                    case ["Include", [_, ..] value] when chain.Length < DeepestInclude:
                        var target = value[0] == '/' ? value : $"{AsOwner.FolderOf(path)}/{value}";
                        var files = await FilesAsync(target.TrimEnd('/'), listFiles).ConfigureAwait(false);
                        foreach (var file in files.Except(chain))
                        {
                            await TakeAsync([.. chain, file]).ConfigureAwait(false);
                        }

                        break;
                    case [[not '#', ..] name, var value]:
                        result._values.Add((name, SafeText.Of(value)));
                        break;
                }
            }

            return text is not null;
        }
    }

    // A file, a folder, or a folder with a pattern as the last part.
    private static async Task<IEnumerable<string>> FilesAsync(
        string target, Func<string, Task<IReadOnlyList<string>?>> listFiles)
    {
        var isPattern = target.Contains('*', StringComparison.Ordinal);
        var (folder, pattern) = isPattern ? (AsOwner.FolderOf(target), UnixPath.Name(target)) : (target, "*");
        if (await listFiles(folder).ConfigureAwait(false) is not { } names)
        {
            return isPattern ? [] : [target];
        }

        return names.Where(name => FileSystemName.MatchesSimpleExpression(pattern, name, ignoreCase: false))
            .Select(name => $"{folder}/{name}");
    }

    private static DatabaseAddress Database(string host, string usualPort)
    {
        var colon = host.LastIndexOf(':');
        var hasPort = colon > 0 && (host[colon - 1] == ']' || host.IndexOf(':', StringComparison.Ordinal) == colon);
        var (address, port) = hasPort ? (host[..colon], host[(colon + 1)..]) : (host, usualPort);
        var isSet = ushort.TryParse(port, NumberStyles.None, CultureInfo.InvariantCulture, out var number);
        return new DatabaseAddress(address.Trim('[', ']'), isSet && number > 0 ? number : DefaultDatabasePort);
    }
}
