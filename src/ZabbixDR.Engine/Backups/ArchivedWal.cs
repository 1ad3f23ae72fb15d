namespace ZabbixDR.Engine.Backups;

/// <summary>
/// Whether a server's WAL is archived. PostgreSQL removes a segment's .ready file when archive_command has taken it.
/// </summary>
internal static class ArchivedWal
{
    private const string History = ".history.ready";

    /// <summary>Lists the files that wait for archiving.</summary>
    public const string Query = "SELECT name FROM pg_ls_archive_statusdir() WHERE name LIKE '%.ready'";

    /// <summary>Whether a segment and the history files of all timelines are archived.</summary>
    /// <param name="waiting">The result of <see cref="Query"/>.</param>
    public static bool IsIn(string segment, IEnumerable<string> waiting) =>
        !waiting.Any(name => name == $"{segment}.ready" || name.EndsWith(History, StringComparison.Ordinal));
}
