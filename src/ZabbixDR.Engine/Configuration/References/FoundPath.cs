using System.Globalization;
using System.Text;
using ZabbixDR.Engine.Nodes;
using ZabbixDR.Engine.Nodes.Files;

namespace ZabbixDR.Engine.Configuration.References;

/// <summary>A named path that exists on a node.</summary>
/// <param name="Mention">Where it is named.</param>
/// <param name="Kind">What it is, behind all links.</param>
/// <param name="Size">Its size in bytes.</param>
/// <param name="Place">Its path without links in the folders above. It may itself be a link.</param>
/// <param name="Real">Its path without any link.</param>
internal sealed record FoundPath(PathMention Mention, FoundKind Kind, long Size, string Place, string Real)
{
    private static readonly string s_script = NodeScript.Read("describe-paths.sh");

    /// <summary>Its owner and mode, if it is a folder.</summary>
    public NeededFolder? Folder { get; private init; }

    /// <summary>Finds those of the paths that exist.</summary>
    /// <exception cref="DrException">Those of <see cref="INode"/>.</exception>
    public static async Task<List<FoundPath>> FindAsync(
        ConfigurationSource source, List<PathMention> mentions, CancellationToken cancellation)
    {
        if (mentions.Count == 0)
        {
            return [];
        }

        using var input = new MemoryStream(
            Encoding.UTF8.GetBytes(string.Concat(mentions.Select(mention => mention.Path + "\n"))));
        var length = input.Length.ToString(CultureInfo.InvariantCulture);
        var command = new ObservingCommand("sh", "-c", s_script, "zabbixdr", length)
        {
            User = source.User,
            Input = input,
            TimeLimit = TimeSpan.FromMinutes(1),
            Title = "a script that looks for the files that the configuration names",
        };
        var result = await source.Node.RunAsync(command, cancellation).ConfigureAwait(false);
        return [.. result.Lines.Select(line => Parse(line, mentions)).OfType<FoundPath>()];
    }

    private static FoundPath? Parse(string line, List<PathMention> mentions)
    {
        if (line.Split('|') is not [var number, var name, var bytes, var owner, var group, var mode, var at, var real]
            || !int.TryParse(number, NumberStyles.None, CultureInfo.InvariantCulture, out var index)
            || !long.TryParse(bytes, NumberStyles.None, CultureInfo.InvariantCulture, out var size)
            || !Enum.TryParse<FoundKind>(name, out var kind)
            || index >= mentions.Count)
        {
            return null;
        }

        return new FoundPath(mentions[index], kind, size, at, real)
        {
            Folder = kind == FoundKind.Folder ? new NeededFolder(real, owner, group, mode) : null,
        };
    }
}
