using System.Globalization;
using System.Text.RegularExpressions;
using ZabbixDR.Engine.Nodes;

namespace ZabbixDR.Engine.PgBackRest.Repository;

/// <summary>
/// The free space where pgBackRest failed to write. On a full disk, a write stores what still fits and the system
/// reports no error. pgBackRest then reports the last errno, whatever it was: 2.55.1 says "[2] No such file or
/// directory" (src/storage/posix/write.c).
/// </summary>
internal static partial class StorageSpace
{
    // The largest buffer-size that pgBackRest allows (src/build/config/config.yaml), and so its largest write.
    private const long LargestWrite = 16 * 1024 * 1024;

    /// <summary>
    /// The directory of the file that pgBackRest could not write, according to an error message; null if it names none.
    /// </summary>
    public static string? DirectoryIn(string message) =>
        Unwritten().Match(message) is { Success: true } match ? match.Groups[1].Value : null;

    /// <summary>The free bytes if they are too few for one write; null if they are enough or unknown.</summary>
    public static async Task<long?> TooLittleAsync(
        INode node, string user, string directory, CancellationToken cancellation) =>
        await FreeAsync(node, user, directory, cancellation).ConfigureAwait(false) is { } free && free < LargestWrite
            ? free
            : null;

    /// <summary>The free bytes of the file system with this directory; null if they are unknown.</summary>
    public static async Task<long?> FreeAsync(INode node, string user, string directory, CancellationToken cancellation)
    {
        try
        {
            var answer = await node.RunAsync(PgBackRestCommands.FreeSpace(user, directory), cancellation)
                .ConfigureAwait(false);
            return long.TryParse(answer.Lines[^1], CultureInfo.InvariantCulture, out var free) ? free : null;
        }
        catch (DrException failure) when (failure.Kind == DrErrorKind.Remote)
        {
            // The directory does not exist here if the repository is on another host.
            return null;
        }
    }

    [GeneratedRegex("unable to write '(/[^']*)/[^'/]*'")]
    private static partial Regex Unwritten();
}
