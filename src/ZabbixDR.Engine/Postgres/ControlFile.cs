namespace ZabbixDR.Engine.Postgres;

/// <summary>The output of <c>pg_controldata</c> for the data directory of a stopped server.</summary>
/// <param name="State">Its state, such as <c>shut down</c>.</param>
/// <param name="Timeline">The timeline of the last checkpoint.</param>
/// <param name="Checkpoint">The position of the last checkpoint.</param>
/// <param name="MinimumTimeline">
/// The timeline that a standby must reach in its replay to be consistent; 0 for a primary.
/// </param>
/// <param name="Minimum">The position that it must reach on that timeline.</param>
/// <param name="SegmentSize">The size of a WAL segment in bytes.</param>
internal sealed partial record ControlFile(
    string State, int Timeline, PgLsn Checkpoint, int MinimumTimeline, PgLsn Minimum, long SegmentSize)
{
    private const string WasPrimary = "shut down";

    /// <summary>The database's system identifier.</summary>
    public string? SystemIdentifier { get; init; }

    /// <summary>When initdb ran: the upper half of the identifier (BootStrapXLOG in xlog.c).</summary>
    public DateTimeOffset? CreatedAt => ulong.TryParse(SystemIdentifier, CultureInfo.InvariantCulture, out var number)
        ? DateTimeOffset.FromUnixTimeSeconds((long)(number >> 32))
        : null;

    /// <summary>The position from which a start replays.</summary>
    public PgLsn Redo { get; init; }

    /// <summary>Whether the recovery of a base backup has begun, and has not reached the backup's end.</summary>
    public bool IsInBackupRecovery { get; init; }

    /// <summary>Whether it belongs to a primary that was shut down cleanly.</summary>
    public bool IsOfStoppedPrimary => State == WasPrimary;

    /// <summary>Whether the server last ran as a primary, however it ended (DBState in pg_control.h).</summary>
    public bool IsOfPrimary => State is WasPrimary or "shutting down" or "in production" or "in crash recovery";

    /// <summary>The position that the server has reached at least. Its WAL may go further.</summary>
    public (int Timeline, PgLsn Lsn) End
    {
        get
        {
            // pgBackRest sets the checkpoint of a restored backup to 0/DEAD, so that it cannot start without its label.
            var checkpoint = Checkpoint < Redo ? Redo : Checkpoint;
            var isAhead = MinimumTimeline > Timeline || (MinimumTimeline == Timeline && Minimum > checkpoint);
            return isAhead ? (MinimumTimeline, Minimum) : (Timeline, checkpoint);
        }
    }

    /// <summary>
    /// Whether this is a stopped primary with WAL after the end of a replay. On a clean stop, a primary closes its last
    /// segment and archives it, and then writes the shutdown checkpoint. If the replay reached a later timeline,
    /// another server had taken over: what this one wrote after the fork is not part of the cluster's history.
    /// </summary>
    /// <param name="timeline">The timeline of the last replayed segment; null if it is not known.</param>
    /// <param name="end">The position of the last replayed record.</param>
    public bool WroteAfter(int? timeline, PgLsn end) => IsOfStoppedPrimary
        && (timeline ?? Timeline) <= Timeline
        && end.Position / SegmentSize < (Checkpoint.Position / SegmentSize) - 1;

    /// <summary>Reads the control file of a data directory; null if it has no valid one.</summary>
    public static async Task<ControlFile?> ReadAsync(
        INode node, string bin, string data, string user, CancellationToken cancellation) =>
        Parse(await node.RunAsync(Command(bin, data, user), cancellation).ConfigureAwait(false));

    public static ObservingCommand Command(string bin, string data, string user) =>
        new($"{bin}/pg_controldata", "-D", data) { User = user, AcceptedExitCodes = [0, 1] };

    /// <summary>
    /// Whether pg_controldata has found wrong or too few bytes. It exits with 0 then, and prints whatever the bytes
    /// say. But it has no warning for a valid file. Up to PostgreSQL 16, its warnings are on stdout.
    /// </summary>
    public static bool IsDamaged(IEnumerable<string> lines) => lines.Any(Damage().IsMatch);

    /// <summary>Reads both streams: from PostgreSQL 17 on, the warning about a damaged file is on stderr.</summary>
    public static ControlFile? Parse(CommandResult printed) => Parse(printed.Lines.Append(printed.Error));

    /// <summary>Reads the output; null if it has another format, or if the file is damaged.</summary>
    public static ControlFile? Parse(IEnumerable<string> lines)
    {
        var all = lines.ToList();
        if (IsDamaged(all))
        {
            return null;
        }

        var values = all.Select(line => line.Split(':', 2)).Where(pair => pair.Length == 2)
            .DistinctBy(pair => pair[0]).ToDictionary(pair => pair[0], pair => pair[1].Trim());
        string Of(string name) => values.GetValueOrDefault(name, "");
        PgLsn Position(string name) => PgLsn.Parse(values.GetValueOrDefault(name, "0/0"));
        var checkpointTimeline = Of("Latest checkpoint's TimeLineID");
        if (!int.TryParse(checkpointTimeline, NumberStyles.None, CultureInfo.InvariantCulture, out var timeline))
        {
            return null;
        }

        return new ControlFile(
            Of("Database cluster state"),
            timeline,
            PgLsn.Parse(Of("Latest checkpoint location")),
            int.Parse(Of("Min recovery ending loc's timeline"), CultureInfo.InvariantCulture),
            PgLsn.Parse(Of("Minimum recovery ending location")),
            long.Parse(Of("Bytes per WAL segment"), CultureInfo.InvariantCulture))
        {
            SystemIdentifier = values.GetValueOrDefault("Database system identifier"),
            Redo = Position("Latest checkpoint's REDO location"),
            IsInBackupRecovery = Position("Backup start location") != default
                || Position("Backup end location") != default,
        };
    }

    [GeneratedRegex(@"^WARNING: Calculated CRC|pg_controldata: (warning: |.*: read \d+ of \d+)")]
    private static partial Regex Damage();
}
