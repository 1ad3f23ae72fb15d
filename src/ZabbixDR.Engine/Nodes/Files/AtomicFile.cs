using ZabbixDR.Engine.Nodes.Processes;

namespace ZabbixDR.Engine.Nodes.Files;

/// <summary>Writes a file on a node atomically: a reader sees the old file or the new one, never a part.</summary>
internal static class AtomicFile
{
    // Up to this size, a file may delay the answers of other commands: 1 s on a slow line (1 MB/s).
    private const int SmallFile = 1024 * 1024;

    private static readonly string s_script = NodeScript.Read("atomic-file.sh");

    public static ChangingCommand Write(string path, Stream content, long length, FileAttributesOnNode attributes) =>
        AsOwner.Run(
            AsOwner.FolderOf(path),
            "sh",
            "-c",
            s_script,
            "zabbixdr",
            path,
            attributes.Owner,
            attributes.Group,
            Convert.ToString((int)attributes.Mode, 8),
            length.ToString(CultureInfo.InvariantCulture)) with
        {
            Input = content,
            Use = length > SmallFile ? ChannelUse.Bulk : ChannelUse.Command,
            Title = $"a script that writes {path}",
        };
}
