namespace ZabbixDR.Engine.PgBackRest.Wal;

/// <summary>
/// The path of a recovery to a timeline: its oldest ancestor first, and each later timeline from the position at which
/// it left the one before (readTimeLineHistory in src/backend/access/transam/timeline.c).
/// </summary>
internal sealed class TimelinePath
{
    private readonly IReadOnlyList<Part> _parts;

    private TimelinePath(IReadOnlyList<Part> parts) => _parts = parts;

    /// <summary>The timelines in order. The last one is the destination.</summary>
    public IEnumerable<int> Timelines => _parts.Select(part => part.Timeline);

    /// <summary>The timeline to which the path leads.</summary>
    public int Timeline => _parts[^1].Timeline;

    /// <summary>
    /// The parent of the last timeline and the position at which it branched off; null if it has no parent.
    /// </summary>
    public (int Parent, PgLsn At)? Fork => _parts.Count > 1 ? (_parts[^2].Timeline, _parts[^1].Begin) : null;

    /// <summary>The forks of the path, oldest first.</summary>
    public IEnumerable<TimelineFork> Forks => _parts.Skip(1)
        .Select((part, index) => new TimelineFork(_parts[index].Timeline, part.Timeline, part.Begin, part.Why));

    /// <summary>The path to a timeline that has no ancestors or no known history.</summary>
    public static TimelinePath Alone(int timeline) => new([new Part(timeline, default, "")]);

    /// <summary>
    /// Reads a history file; null if the text is not one. It has one line for each ancestor, with its timeline, the
    /// position at which it was left, and the reason. Comments begin with #.
    /// </summary>
    public static TimelinePath? Parse(string text, int timeline)
    {
        var parts = new List<Part>();
        PgLsn begin = default;
        var why = "";
        var lines = text.Split('\n').Select(line => line.Trim()).Where(line => line is [not '#', ..]);
        foreach (var line in lines)
        {
            var fields = line.Split((char[]?)null, 3, StringSplitOptions.RemoveEmptyEntries);
            if (fields.Length < 2
                || !int.TryParse(fields[0], NumberStyles.None, CultureInfo.InvariantCulture, out var ancestor)
                || ancestor >= timeline
                || (parts.Count > 0 && ancestor <= parts[^1].Timeline)
                || ReadLsn(fields[1]) is not { } left)
            {
                return null;
            }

            parts.Add(new Part(ancestor, begin, why));
            (begin, why) = (left, fields.Length > 2 ? fields[2].Trim() : "");
        }

        return new TimelinePath([.. parts, new Part(timeline, begin, why)]);
    }

    /// <summary>
    /// The segment that recovery reads for a segment number: the one of the newest timeline that had begun by then
    /// (XLogFileReadAnyTLI in xlogrecovery.c).
    /// </summary>
    public WalSegment At(long number, long size)
    {
        var part = _parts.Count - 1;
        while (part > 0 && _parts[part].Begin.Position / size > number)
        {
            part--;
        }

        return new WalSegment(_parts[part].Timeline, number);
    }

    /// <summary>Whether a position of a timeline is on the path: not after the fork to the next timeline.</summary>
    public bool Passes(int timeline, PgLsn position)
    {
        for (var part = 0; part < _parts.Count; part++)
        {
            if (_parts[part].Timeline == timeline)
            {
                return position >= _parts[part].Begin && (EndOf(part) is not { } end || position <= end);
            }
        }

        return false;
    }

    /// <summary>Whether a backup set is in this history, so that a recovery from it can follow the path.</summary>
    public bool Has(PgBackRestBackup set) => set is { Timeline: { } timeline, LsnStop: { } stop }
        ? Passes(timeline, PgLsn.Parse(stop))
        : set.Timeline == Timeline;

    /// <summary>Whether the path leads through another one's last timeline, and not only through its number.</summary>
    public bool Continues(TimelinePath earlier) => Timelines.Contains(earlier.Timeline)
        && Forks.All(fork => fork.Timeline != earlier.Timeline || (earlier.Fork ?? (fork.Parent, fork.At))
            == (fork.Parent, fork.At));

    /// <summary>The position at which the path leaves a timeline; null if that is not one of its ancestors.</summary>
    public PgLsn? Leaves(int timeline) =>
        Timelines.ToList().IndexOf(timeline) is >= 0 and var part ? EndOf(part) : null;

    /// <summary>The position from which two paths have different WAL; null if the paths are equal.</summary>
    /// <remarks>Where a history file is missing, a path lacks its oldest timelines. They do not count.</remarks>
    public PgLsn? PartsFrom(TimelinePath other) =>
        Since(other._parts[0].Timeline).FirstDifference(other.Since(_parts[0].Timeline));

    private TimelinePath Since(int timeline) =>
        Timelines.Contains(timeline) ? new([.. _parts.SkipWhile(part => part.Timeline != timeline)]) : this;

    private PgLsn? FirstDifference(TimelinePath other)
    {
        for (var part = 0; part < _parts.Count && part < other._parts.Count; part++)
        {
            if (_parts[part].Timeline != other._parts[part].Timeline)
            {
                return part == 0 ? default(PgLsn) : _parts[part].Begin;
            }

            var (mine, others) = (EndOf(part), other.EndOf(part));
            if (mine != others)
            {
                return mine is null || others < mine ? others : mine;
            }
        }

        return null;
    }

    // A recovery names its target timeline as the parent, even if it stopped before that timeline began. A later fork
    // then lies before an earlier one, and the WAL between them is not on the path (tliOfPointInHistory). So a timeline
    // ends at the lowest fork after it. Null for the last timeline.
    private PgLsn? EndOf(int part) =>
        part + 1 < _parts.Count ? _parts.Skip(part + 1).MinBy(later => later.Begin.Position).Begin : null;

    private static PgLsn? ReadLsn(string text)
    {
        try
        {
            return PgLsn.Parse(text);
        }
        catch (FormatException)
        {
            return null;
        }
    }

    private readonly record struct Part(int Timeline, PgLsn Begin, string Why);
}
