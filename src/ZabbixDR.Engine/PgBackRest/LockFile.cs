namespace ZabbixDR.Engine.PgBackRest;

/// <summary>
/// pgBackRest's lock file. The process that holds the lock has an flock on the file and writes its id into it, as JSON
/// (src/common/lock.c). The lock is local to a host. It does not show runs on other hosts, except for commands that
/// work through the repository host and take the lock there too (src/command/remote/remote.c).
/// </summary>
internal static partial class LockFile
{
    /// <summary>
    /// The lock file that another process holds, according to an error message; null if the message names none.
    /// </summary>
    public static string? PathIn(string message) =>
        NamedFile().Match(message) is { Success: true } match ? match.Groups[1].Value : null;

    /// <summary>
    /// Whether an error message names the archive lock. Each archive-push holds it while it pushes one segment.
    /// </summary>
    public static bool IsOfArchive(string message) => PathIn(message) is { } path && ArchiveFile().IsMatch(path);

    /// <summary>The other host on which pgBackRest raised an error; null if it was this node.</summary>
    public static string? HostIn(string message) =>
        RaisedElsewhere().Match(message) is { Success: true } match ? match.Groups[1].Value : null;

    /// <summary>Says who holds the lock, as far as it is known: "… is held by process 337, …".</summary>
    public static async Task<string> HolderAsync(INode node, string user, string path, CancellationToken cancellation)
    {
        try
        {
            var content = await node.RunAsync(PgBackRestCommands.ReadLock(user, path), cancellation)
                .ConfigureAwait(false);
            if (ProcessIn(content.Output) is not { } process)
            {
                return $"{path} does not say who holds it";
            }

            // Newer versions keep the file with the content of the last holder (2.60).
            var command = PgBackRestCommands.DescribeProcess(process);
            var description = await DrException.UnlessAbsentAsync(() => node.RunAsync(command, cancellation))
                .ConfigureAwait(false);
            return description is null
                ? $"{path} does not say who holds it: it names process {process}, which has ended"
                : $"{path} is held by process {process} on {node.Name}, running since {description.Output.Trim()}";
        }
        catch (DrException failure) when (failure.Kind == DrErrorKind.Remote)
        {
            return $"{path} was released in the meantime";
        }
    }

    /// <summary>The process that a lock file names; null if it names none.</summary>
    public static int? ProcessIn(string content)
    {
        try
        {
            using var document = JsonDocument.Parse(content);
            return document.RootElement is { ValueKind: JsonValueKind.Object } root
                && root.TryGetProperty("pid", out var process)
                && process.ValueKind == JsonValueKind.Number
                && process.TryGetInt32(out var id) ? id : null;
        }
        catch (JsonException)
        {
            // The holder may be writing the file at this moment.
            return null;
        }
    }

    // EWOULDBLOCK. If a lock file cannot be opened, the code is the same, but the reason differs.
    [GeneratedRegex("lock on file '([^']+)': Resource temporarily unavailable")]
    private static partial Regex NamedFile();

    // 2.55.1 has one lock for each repository, with its number in the name; 2.45 does not.
    [GeneratedRegex(@"-archive(-\d+)?\.lock$")]
    private static partial Regex ArchiveFile();

    [GeneratedRegex(@"raised from remote-\d+ \S+ protocol on '([^']+)'")]
    private static partial Regex RaisedElsewhere();
}
