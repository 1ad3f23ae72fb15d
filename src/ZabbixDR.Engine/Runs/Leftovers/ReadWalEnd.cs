using ZabbixDR.Engine.PgBackRest.Wal;

namespace ZabbixDR.Engine.Runs.Leftovers;

/// <summary>
/// Measures where the WAL in a data directory ends. pg_control cannot tell: it has the last checkpoint of a crashed
/// primary, what a standby has replayed but not what it has received, and in a backup the state of its source.
/// </summary>
internal static partial class ReadWalEnd
{
    private static readonly string s_script = NodeScript.Read("wal-end.sh");

    public static ObservingCommand Command(string bin, string data, ControlFile control)
    {
        long[] numbers =
            [control.Timeline, control.Redo.Position / control.SegmentSize, (1L << 32) / control.SegmentSize];
        var arguments = numbers.Select(number => number.ToString(CultureInfo.InvariantCulture));
        return new("sh", ["-c", s_script, "zabbixdr", bin, data, .. arguments]) { Title = $"pg_waldump of {data}" };
    }

    /// <summary>Measures the data directory of a node whose control file was read.</summary>
    public static async Task<ServerData> MeasureAsync(
        DeploymentSession deployment, INode node, ControlFile control, CancellationToken cancellation)
    {
        var paths = await deployment.SettingsOf(node, cancellation).PathsAsync().ConfigureAwait(false);
        var dump = Command(paths.PostgresBinDirectory!, paths.PostgresDataDirectory!, control) with
        {
            User = deployment.Topology.Postgres!.User,
            AcceptedExitCodes = [0, 1],
        };
        var printed = await node.RunAsync(dump, cancellation).ConfigureAwait(false);
        return Add(new(node.Name, null, new(control)), printed.Lines);
    }

    /// <summary>Adds the output of <see cref="Command"/> to a server whose control file was read.</summary>
    public static ServerData Add(ServerData server, IReadOnlyList<string> lines)
    {
        var control = server.Control.Value!;
        server = server with { HasBackupLabel = lines.Contains("label") };
        if (lines.Contains("no-program"))
        {
            return server with { WhyUnmeasured = "pg_waldump is not installed" };
        }

        // A server follows a later timeline only if it has not replayed beyond the fork (rescanLatestTimeLine).
        var (timeline, least) = control.End;
        var (end, hasGap) = Timelines(lines).Select(part => (End: EndOf(part, control), part.Contains("gap")))
            .LastOrDefault(one => one.End is { } found && found.Position >= least
                && (found.Timeline == timeline || (found.Path.Passes(timeline, least) && IsPastFork(found))));
        return end switch
        {
            not null when !hasGap => server with { Wal = end },
            null when server.IsRestored && !lines.Contains("gap") => server with { Wal = WalEnd.At(timeline, least) },
            _ => server with { WhyUnmeasured = "a segment in pg_wal is missing or damaged" },
        };

        static bool IsPastFork(WalEnd end) => end.Position > end.Path.Fork?.At;
    }

    // The lines of each timeline, by their first word.
    private static IEnumerable<ILookup<string, string>> Timelines(IEnumerable<string> lines)
    {
        var count = 0;
        return lines.Select(line => line.Split(' ', 2)).GroupBy(words => words[0] == "timeline" ? ++count : count)
            .Select(part => part.ToLookup(words => words[0], words => words[^1], StringComparer.Ordinal))
            .Where(part => part.Contains("timeline"));
    }

    private static WalEnd? EndOf(ILookup<string, string> part, ControlFile control)
    {
        var timeline = int.Parse(part["timeline"].First(), CultureInfo.InvariantCulture);
        if (Find("first") is not { } first || Find("last") is not { } last)
        {
            return null;
        }

        var (start, length) = (Lsn(last, "lsn"), long.Parse(last.Groups["length"].Value, CultureInfo.InvariantCulture));
        var end = last.Groups["switch"].Success
            ? WalEnd.AfterSegment(WalEnd.AfterRecord(start, length - 8, control.SegmentSize), control.SegmentSize)
            : WalEnd.AfterRecord(start, length, control.SegmentSize);

        // Without a commit among the records that were read, the one before them may be the last.
        var commit = Find("commit") is { } found ? Lsn(found, "lsn") : Lsn(first, "previous");
        var path = TimelinePath.Parse(string.Join('\n', part["history"]), timeline) ?? TimelinePath.Alone(timeline);
        return new(path, end, new(commit.Position + 1));

        Match? Find(string word) => part[word].Select(line => Record().Match(line)).FirstOrDefault(one => one.Success);

        static PgLsn Lsn(Match record, string name) => PgLsn.Parse(record.Groups[name].Value);
    }

    [GeneratedRegex(
        @"^rmgr: .*?/ *(?<length>\d{1,10}), tx: +\d+, lsn: (?<lsn>[0-9A-F]{1,8}/[0-9A-F]{1,8}), "
        + @"prev (?<previous>[0-9A-F]{1,8}/[0-9A-F]{1,8}), desc: (?<switch>SWITCH\b)?")]
    private static partial Regex Record();
}
