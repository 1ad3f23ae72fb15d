namespace ZabbixDR.Engine.Recovery.Targets.Transactions;

/// <summary>
/// Reads archived WAL on a node, and sums up what each transaction changed. Several workers each fetch one segment into
/// a scratch directory, and condense its records. Their results are joined in the order of the WAL, together with the
/// records that cross from one segment into the next. A segment is removed as soon as it is not needed any more.
/// </summary>
internal static class WalDumpScript
{
    /// <summary>The exit code if a segment could not be fetched.</summary>
    public const int NotFetched = 3;

    /// <summary>The exit code if pg_waldump does not exist.</summary>
    public const int NoProgram = 4;

    // Each worker holds one segment, and two more are kept for the records that cross their ends.
    private const long MostWorkers = 8, MostBytesAtOnce = 256 << 20;

    private static readonly string s_shell = NodeScript.Read("wal-dump.sh");
    private static readonly string s_condense = NodeScript.Read("wal-segment.awk");

    // It works with every awk. mawk treats numbers beyond 31 bits as fractions: hence CONVFMT, and the own functions
    // for hexadecimal numbers. pg_waldump reads only one timeline, so each segment gets the name that it would have on
    // the last timeline of the path. Pages with an older timeline are valid for it.
    private static readonly string s_program = EmbeddedText.Read("wal-dump.awk").TrimEnd('\n');

    /// <summary>The commit time is taken before the record is written, so records can be so far out of order.</summary>
    public static TimeSpan Disorder { get; } = TimeSpan.FromSeconds(5);

    /// <summary>
    /// The command. It writes only to its own scratch directory, and always removes it. Its output is parsed by
    /// <see cref="WalDumpLine"/>.
    /// </summary>
    /// <param name="stretch">The segments to read.</param>
    /// <param name="search">The criteria.</param>
    /// <param name="bin">The directory of PostgreSQL's programs.</param>
    /// <param name="fetch">
    /// The command that fetches a segment, without the names of the segment and of the file.
    /// </param>
    /// <param name="user">The user that owns the server.</param>
    /// <param name="catalogs">The files of the catalogs; null for those that initdb has made.</param>
    public static ObservingCommand Command(
        WalStretch stretch, TransactionSearch search, string bin, IReadOnlyList<string> fetch, string user,
        CatalogFiles? catalogs = null)
    {
        var scratch = $"/var/tmp/zabbixdr-wal.{Guid.NewGuid():N}";
        var variables = Variables(stretch, search, catalogs).SelectMany(variable => new[] { "-v", variable });
        var ranges = stretch.Ranges.Select(range => string.Create(
            CultureInfo.InvariantCulture, $"{range.Timeline:X8}:{range.First}:{range.Last}"));
        var workers = Math.Clamp(MostBytesAtOnce / stretch.SegmentSize, 1, MostWorkers);
        string[] arguments = [scratch, bin, ShellQuoting.Quote(fetch), s_condense, $"{workers}"];
        return new ObservingCommand("sh", ["-c", s_shell, "zabbixdr", .. arguments, .. variables, s_program, .. ranges])
        {
            User = user,
            TimeLimit = search.TimeLimit,
            AcceptedExitCodes = [0, NotFetched, NoProgram],
            Title = "pg_waldump of archived WAL",
        };
    }

    private static string[] Variables(WalStretch stretch, TransactionSearch search, CatalogFiles? catalogs) =>
    [
        $"class_files={Pattern(catalogs, RelationFile.Relations)}",
        $"inherits_files={Pattern(catalogs, RelationFile.Inherits)}",
        $"type_files={Pattern(catalogs, RelationFile.Types)}",
        string.Create(CultureInfo.InvariantCulture, $"size={stretch.SegmentSize}"),
        string.Create(CultureInfo.InvariantCulture, $"timeline={stretch.Timeline}"),
        $"after={Text(search.After)}",
        $"before={Text(search.IsExcerpt ? search.Before + Disorder : search.Before)}",
        $"excerpt={(search.IsExcerpt ? 1 : 0)}",
        $"stop={Text(search.Before + Disorder)}",
        string.Create(CultureInfo.InvariantCulture, $"minimum={search.MinimumRows}"),
        $"all={(search.All ? 1 : 0)}",
    ];

    private static string Pattern(CatalogFiles? catalogs, uint oid) => string.Join(
        '|', (catalogs?.WatchedAs(oid) ?? []).Select(file => $"{file.Database}/{file.Number}").Prepend($"{oid}"));

    private static string Text(DateTimeOffset time) =>
        time.UtcDateTime.ToString("yyyy-MM-dd HH:mm:ss.ffffff", CultureInfo.InvariantCulture);
}
