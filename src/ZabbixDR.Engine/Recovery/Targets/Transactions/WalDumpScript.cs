using System.Globalization;
using ZabbixDR.Engine.Files;
using ZabbixDR.Engine.Nodes;

namespace ZabbixDR.Engine.Recovery.Targets.Transactions;

/// <summary>
/// Reads archived WAL on a node, and sums up what each transaction changed. The script fetches one segment at a time
/// into a scratch directory. pg_waldump continues each time at the last record, so that it also reads records that
/// cross into the next segment. A segment is removed as soon as it is not needed any more.
/// </summary>
internal static class WalDumpScript
{
    /// <summary>The exit code if a segment could not be fetched.</summary>
    public const int NotFetched = 3;

    /// <summary>The exit code if pg_waldump does not exist.</summary>
    public const int NoProgram = 4;

    // The scratch directory must always be removed. So the script knows its name before it exists. sudo sends several
    // TERM signals to the whole process group before it kills it, and a closed output sends PIPE: the removal ignores
    // these signals. nice, because the script may run beside the primary.
    private const string Shell =
        """
        set -u
        scratch=$1 bin=$2 fetch=$3; shift 3
        [ -x "$bin/pg_waldump" ] || { echo "there is no $bin/pg_waldump" >&2; exit 4; }
        trap 'trap "" HUP INT PIPE TERM; rm -rf -- "$scratch"' EXIT
        trap 'trap "" HUP INT PIPE TERM; exit 143' HUP INT PIPE TERM
        mkdir -m 700 -- "$scratch" || exit
        export bin fetch scratch LC_ALL=C TZ=UTC
        nice -n 19 awk "$@"
        """;

    // It works with every awk. mawk treats numbers beyond 31 bits as fractions: hence CONVFMT, and the own functions
    // for hexadecimal numbers. pg_waldump reads only one timeline, so each segment gets the name that it would have on
    // the last timeline of the path. Pages with an older timeline are valid for it.
    private static readonly string s_program = EmbeddedText.Read("wal-dump.awk").TrimEnd('\n');

    // The commit time is taken before the record is written, so the records can be slightly out of order.
    private static readonly TimeSpan s_disorder = TimeSpan.FromSeconds(5);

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
    public static ObservingCommand Command(
        WalStretch stretch, TransactionSearch search, string bin, IReadOnlyList<string> fetch, string user)
    {
        var scratch = $"/var/tmp/zabbixdr-wal.{Guid.NewGuid():N}";
        var variables = Variables(stretch, search).SelectMany(variable => new[] { "-v", variable });
        var ranges = stretch.Ranges.Select(range => string.Create(
            CultureInfo.InvariantCulture, $"{range.Timeline:X8}:{range.First}:{range.Last}"));
        return new ObservingCommand(
            "sh",
            ["-c", Shell, "zabbixdr", scratch, bin, ShellQuoting.Quote(fetch), .. variables, s_program, .. ranges])
        {
            User = user,
            TimeLimit = search.TimeLimit,
            AcceptedExitCodes = [0, NotFetched, NoProgram],
            Title = "pg_waldump of archived WAL",
        };
    }

    private static string[] Variables(WalStretch stretch, TransactionSearch search) =>
    [
        string.Create(CultureInfo.InvariantCulture, $"size={stretch.SegmentSize}"),
        string.Create(CultureInfo.InvariantCulture, $"timeline={stretch.Timeline}"),
        $"after={Text(search.After)}",
        $"before={Text(search.IsExcerpt ? search.Before + s_disorder : search.Before)}",
        $"excerpt={(search.IsExcerpt ? 1 : 0)}",
        $"stop={Text(search.Before + s_disorder)}",
        string.Create(CultureInfo.InvariantCulture, $"minimum={search.MinimumRows}"),
        $"all={(search.All ? 1 : 0)}",
    ];

    private static string Text(DateTimeOffset time) =>
        time.UtcDateTime.ToString("yyyy-MM-dd HH:mm:ss.ffffff", CultureInfo.InvariantCulture);
}
