using ZabbixDR.Engine.PgBackRest;
using ZabbixDR.Engine.PgBackRest.Wal;

namespace ZabbixDR.Engine.Recovery.Acceptance;

/// <summary>
/// The first half of the acceptance test: a replay to the latest state must reach the last commit that can be read.
/// PostgreSQL takes any missing or invalid record for the end of the WAL, and reports success.
/// </summary>
/// <param name="Archive">The archive, as it was listed before the replay could end.</param>
/// <param name="Timeline">The timeline that the replay follows.</param>
internal sealed record LastCommitCheck(WalArchive? Archive, int Timeline)
{
    // After so many segments without a commit, the replay must at least have reached the first of them.
    private const int MostSegments = 64;
    private const int NameWithChecksum = WalSegment.NameLength + 41;

    private static readonly string s_script = WalFormat.Function + NodeScript.Read("find-last-commit.sh");

    /// <summary>Whether the user has named the timeline, and so given up the saved WAL of any other.</summary>
    public bool IsNamed { get; init; }

    /// <summary>The position that the data had before the replay.</summary>
    public PgLsn Start { get; init; }

    /// <summary>The program and arguments that find the last commit, as the owner of the recovered data.</summary>
    /// <param name="server">The recovered server.</param>
    /// <param name="fetch">The command that fetches a segment from the archive.</param>
    /// <param name="saved">The folder with the WAL that was saved from the old data; null if there is none.</param>
    public string[] Command(StandaloneServer server, IEnumerable<string> fetch, string? saved = null) =>
    [
        "sh", "-c", s_script, "zabbixdr", server.BinDirectory, server.Folder, saved ?? "",
        ShellQuoting.Quote([.. fetch]),
        .. ListSegments().Select(segment => UnixPath.Name(Archive!.Segments[segment].Path)[..NameWithChecksum]),
    ];

    /// <summary>The newest timeline on which the saved WAL has a commit; null if it has none.</summary>
    public static int? SavedTimeline(IEnumerable<string> lines) =>
        Commits(lines).Where(commit => commit.IsSaved).Max(commit => (int?)commit.Timeline);

    /// <summary>Compares the output of <see cref="Command"/> with the replay; null if nothing is missing.</summary>
    public MissedCommits? Evaluate(IReadOnlyList<string> lines, RecoveryLog log)
    {
        var (end, commits) = (log.RedoneTo ?? Start, Commits(lines).ToList());
        var ended = $"the replay ended at {end}";
        var last = commits.Where(commit => !(IsNamed && commit.IsSaved) || commit.Timeline == Timeline)
            .MaxBy(commit => (commit.At, commit.Time));
        if (last?.At > end)
        {
            var source = last.IsSaved ? "the old WAL" : "the archive";
            var finding = $"{ended}, but {source} has a commit at {last.At}: the WAL in between is missing or "
                + "damaged, or it was reset";
            return new(finding, log.LastTransactionAt, last.Time);
        }

        if (lines.Select(line => line.Split(' ', 3)).LastOrDefault(one => one[0] == "unread") is [_, var name, var why])
        {
            var unread = new UnreadableSegment(name, PgBackRestText.Printable(why.Trim()));
            return new($"{ended}, and {unread}", log.LastTransactionAt, null) { IsProven = unread.IsDamaged };
        }

        var first = ListSegments() is [.., var oldest] ? new PgLsn(oldest.Number * Archive!.SegmentSize) : default;
        return first > end && commits.TrueForAll(commit => commit.IsSaved)
            ? new($"{ended}, but the archive has WAL after {first}", log.LastTransactionAt, null)
            : null;
    }

    private static IEnumerable<Commit> Commits(IEnumerable<string> lines) =>
        from line in lines
        let words = line.Split(' ', 4)
        where words is ["saved" or "archived", _, _, ..]
        select new Commit(
            words[0] == "saved",
            int.Parse(words[1], CultureInfo.InvariantCulture),
            PgLsn.Parse(words[2]),
            words is [_, _, _, var time] ? RecoveryLog.Time($"{time} UTC") : null);

    // An ancestor's segments after the fork have the commits of another history.
    private List<WalSegment> ListSegments()
    {
        var way = Archive?.Ways.GetValueOrDefault(Timeline) ?? TimelinePath.Alone(Timeline);
        return
        [
            .. (Archive?.Segments.Keys ?? []).Where(segment => way.At(segment.Number, Archive!.SegmentSize) == segment)
                .OrderByDescending(segment => segment.Number).Take(MostSegments),
        ];
    }

    private sealed record Commit(bool IsSaved, int Timeline, PgLsn At, DateTimeOffset? Time);
}
