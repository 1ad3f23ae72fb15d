using System.Globalization;
using ZabbixDR.Engine.Nodes.Files;

namespace ZabbixDR.Engine.Nodes.Probes;

/// <summary>The disk space of a file system on a node.</summary>
/// <param name="MountPoint">The mount point.</param>
/// <param name="Size">The size in bytes; null if the login user has no access, or if it hangs.</param>
/// <param name="Free">
/// The space that ordinary users can still use, in bytes; null if the size is.
/// </param>
public sealed record NodeRoom(string MountPoint, long? Size, long? Free)
{
    private static readonly TimeSpan s_answer = TimeSpan.FromSeconds(10);

    /// <summary>The free part in percent; null if unknown.</summary>
    public int? FreePercent => Size is > 0 && Free is { } free ? (int)(free * 100 / Size.Value) : null;

    /// <summary>
    /// Reads the file systems that contain some paths, each once. They are asked one by one, so that one that hangs
    /// hides no other.
    /// </summary>
    /// <exception cref="DrException">Those of <see cref="INode"/>.</exception>
    public static async Task<IReadOnlyList<NodeRoom>> ReadAsync(
        INode node, IEnumerable<string> paths, CancellationToken cancellation)
    {
        var table = await node.RunAsync(new ObservingCommand("cat", "/proc/self/mountinfo"), cancellation)
            .ConfigureAwait(false);
        var points = paths.Select(path => MountPointOf(path, table.Lines)).Distinct();
        return await Task.WhenAll(points.Select(point => ReadAsync(node, point, cancellation))).ConfigureAwait(false);
    }

    /// <summary>Whether a path is a directory, or below it.</summary>
    internal static bool IsOn(string path, string directory) =>
        directory == "/" || $"{path}/".StartsWith($"{directory}/", StringComparison.Ordinal);

    /// <summary>Finds the mount point of a path in the lines of /proc/PID/mountinfo (proc(5)).</summary>
    internal static string MountPointOf(string path, IEnumerable<string> table) => table
        .Select(line => FileSystemEntry.Unescaped(line.Split(' ').ElementAtOrDefault(4) ?? "/"))
        .Where(point => IsOn(path, point)).MaxBy(point => point.Length) ?? "/";

    private static async Task<NodeRoom> ReadAsync(INode node, string point, CancellationToken cancellation)
    {
        // df ends with 1 if it has no access to a file system.
        var command = new ObservingCommand("df", "-B1", "--output=size,avail", "--", point)
        {
            AcceptedExitCodes = [0, 1],
            TimeLimit = s_answer,
        };
        try
        {
            var df = await node.RunAsync(command, cancellation).ConfigureAwait(false);
            var fields = df.Lines.ElementAtOrDefault(1)?.Split(' ', StringSplitOptions.RemoveEmptyEntries);
            return fields is [var all, var free]
                ? new NodeRoom(point, Number(all), Number(free))
                : new NodeRoom(point, null, null);
        }
        catch (DrException failure) when (NodeErrors.IsCommandTimedOut(failure))
        {
            return new NodeRoom(point, null, null);
        }
    }

    private static long? Number(string text) =>
        long.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var number) ? number : null;
}
