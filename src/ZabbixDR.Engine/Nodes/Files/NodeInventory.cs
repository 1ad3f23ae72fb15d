using System.Buffers;
using System.Formats.Tar;
using System.IO.Enumeration;

namespace ZabbixDR.Engine.Nodes.Files;

/// <summary>
/// The files that most checks read on each node, from one command. All users may read them. Where the inventory cannot
/// tell, the caller reads the file alone, and gets the exact error.
/// </summary>
internal sealed class NodeInventory
{
    private const int LargestFile = 1024 * 1024;
    private static readonly string s_script = NodeScript.Read("inventory.sh");

    private static readonly string[] s_patterns =
    [
        "/etc/os-release", "/var/lib/zabbixdr/fence", "/var/lib/zabbixdr/lock", "/var/lib/zabbixdr/*drill-*.json",
        "/etc/systemd/system/zabbixdr-*", "/usr/local/libexec/zabbixdr-*.*",
    ];

    private static readonly NodeInventory s_empty = new([]);

    private readonly string[] _patterns;
    private readonly Dictionary<string, string?> _texts = new(StringComparer.Ordinal);

    private NodeInventory(string[] patterns) => _patterns = patterns;

    /// <summary>The path of the program that runs a host's jobs. No login user has a dot in its name.</summary>
    public static string JobProgram(DrTopology topology, bool isManagement) =>
        $"/usr/local/libexec/zabbixdr-{topology.Name}.{(isManagement ? "module" : "pgbackrest")}";

    /// <summary>The inventory of the current look if it covers a path; otherwise an empty one.</summary>
    /// <exception cref="DrException">Those of <see cref="INode"/>.</exception>
    public static Task<NodeInventory> ForAsync(INode node, string path, CancellationToken cancellation) =>
        SharedReads.Current is { } look && !node.Definition.IsLocal && Covers(s_patterns, path)
            ? look.OnceAsync((typeof(NodeInventory), node), stop => ReadAsync(node, s_patterns, stop), cancellation)
            : Task.FromResult(s_empty);

    /// <summary>Whether the inventory can tell. The text is then null for a file that does not exist.</summary>
    public bool TryGetText(string path, out string? text) =>
        _texts.TryGetValue(path, out text) ? text is not null : Covers(_patterns, path);

    internal static async Task<NodeInventory> ReadAsync(INode node, string[] patterns, CancellationToken cancellation)
    {
        var command = new ObservingCommand("sh", ["-c", s_script, "zabbixdr", .. patterns])
        {
            IsQuick = true,
            Title = "a script that reads the module's files",
            AcceptedExitCodes = [0, 1, 2, 126, 127],
        };
        var result = await node.RunAsync(command, cancellation).ConfigureAwait(false);
        return result.ExitCode == 0 ? Unpack(patterns, result.Bytes.ToArray()) : s_empty;
    }

    private static NodeInventory Unpack(string[] patterns, byte[] tar)
    {
        var inventory = new NodeInventory(patterns);
        using var reader = new TarReader(new MemoryStream(tar));
        while (reader.GetNextEntry() is { } entry)
        {
            var content = new byte[entry.Length];
            entry.DataStream?.ReadExactly(content);
            var isText = entry is { EntryType: TarEntryType.RegularFile, Length: <= LargestFile };
            inventory._texts[entry.Name.TrimEnd('/')] = isText ? Encoding.UTF8.GetString(content) : null;
        }

        return inventory;
    }

    private static bool Covers(string[] patterns, string path) => patterns.Any(pattern =>
        AsOwner.FolderOf(pattern) == AsOwner.FolderOf(path)
        && FileSystemName.MatchesSimpleExpression(pattern, path, ignoreCase: false));
}
