using ZabbixDR.Engine.Nodes.Probes;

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
        await DiskSpace.FreeAsync(node, user, directory, cancellation).ConfigureAwait(false)
            is < LargestWrite and var free ? free : null;

    [GeneratedRegex("unable to write '(/[^']*)/[^'/]*'")]
    private static partial Regex Unwritten();
}
