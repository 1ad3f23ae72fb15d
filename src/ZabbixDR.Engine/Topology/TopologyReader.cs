using YamlDotNet.Core;
using YamlDotNet.RepresentationModel;
using ZabbixDR.Engine.Yaml;

namespace ZabbixDR.Engine.Topology;

/// <summary>Reads a topology file. One pass finds all errors, each with its line and column.</summary>
public static class TopologyReader
{
    private const int SizeLimit = 1024 * 1024;

    /// <summary>Reads a file.</summary>
    /// <param name="path">The file. Relative paths in it refer to its folder.</param>
    /// <exception cref="DrException"><c>TopologyUnreadable</c>, <c>TopologyExposed</c>.</exception>
    public static TopologyReadResult Read(string path)
    {
        if (path.Length == 0 || path.Contains('\0', StringComparison.Ordinal))
        {
            throw TopologyUnreadable(path, "this is not a valid file name", null);
        }

        var file = Path.GetFullPath(path);
        try
        {
            return ReadBounded(file, out var isShared) is { } text
                ? Parse(file, text, isShared)
                : throw TopologyUnreadable(file, "it is larger than 1 MiB, the limit for a topology", null);
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            throw TopologyUnreadable(file, error.Message, error);
        }
    }

    /// <summary>Reads the text of a topology file.</summary>
    /// <param name="file">The file's absolute path, for messages and as the base of relative paths.</param>
    /// <param name="text">The YAML text.</param>
    public static TopologyReadResult Parse(string file, string text) => Parse(file, text, isShared: false);

    private static TopologyReadResult Parse(string file, string text, bool isShared)
    {
        var findings = new TopologyFindings(file);
        if (isShared)
        {
            findings.Warning(
                Mark.Empty,
                "The file's group can write to it, and the file decides what runs as root."
                    + $" If that is not intended, run chmod g-w {file}");
        }

        return new TopologyReadResult(Build(text, findings), findings.InOrder);
    }

    /// <summary>Parses the text; null if it has an error.</summary>
    private static DrTopology? Build(string text, TopologyFindings findings)
    {
        try
        {
            if (YamlShape.Load(text).Documents is [{ RootNode: YamlMappingNode root }])
            {
                var section = new YamlSection("", TopologyKeys.Root, root, findings);
                var topology = TopologyBuilder.Build(section, findings.File);
                return findings.HasErrors ? null : topology;
            }

            findings.Error(
                Mark.Empty, "The file must contain one YAML document, a mapping that begins with 'version: 1'.");
        }
        catch (YamlException error)
        {
            findings.Error(error.Start, $"This is not valid YAML: {error.Message}");
        }

        return null;
    }

    // The limit applies to the bytes that are read. The length in the file system is 0 for a device.
    private static string? ReadBounded(string file, out bool isShared)
    {
        using var stream = File.OpenRead(file);
        var mode = OperatingSystem.IsWindows() ? UnixFileMode.None : File.GetUnixFileMode(stream.SafeFileHandle);
        isShared = mode.HasFlag(UnixFileMode.GroupWrite);
        var buffer = new byte[SizeLimit + 1];
        var length = stream.ReadAtLeast(buffer, buffer.Length, throwOnEndOfStream: false);
        if (length > SizeLimit)
        {
            return null;
        }

        return mode.HasFlag(UnixFileMode.OtherWrite)
            ? throw TopologyExposed(file)
            : new StreamReader(new MemoryStream(buffer, 0, length)).ReadToEnd();
    }

    /// <error>All users can write to the topology file.</error>
    private static DrException TopologyExposed(string file) => DrException.Of(
        DrErrorKind.Precondition,
        null,
        $"Reading the topology {file}",
        "all users can write to it, and it decides where passwords are sent and what runs as root",
        $"Check its content, then run chmod o-w {file}.");

    /// <error>The topology file cannot be read.</error>
    private static DrException TopologyUnreadable(string file, string reason, Exception? cause) => DrException.Of(
        DrErrorKind.InvalidInput,
        null,
        $"Reading the topology {file}",
        reason,
        "Use a topology file that you can read.",
        cause);
}
