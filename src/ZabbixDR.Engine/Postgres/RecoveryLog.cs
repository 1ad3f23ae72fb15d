using ZabbixDR.Engine.Nodes.Units;

namespace ZabbixDR.Engine.Postgres;

/// <summary>
/// The log of a recovering server (src/backend/access/transam/xlogrecovery.c and xlog.c, PostgreSQL 12 to 18, with
/// <c>lc_messages</c> C and times in UTC). A recovery that was interrupted and restarted logs its messages again, so
/// the last one counts.
/// </summary>
internal sealed partial record RecoveryLog
{
    /// <summary>
    /// PostgreSQL pauses a recovery for ever if a limit such as max_connections is lower than the primary's was.
    /// </summary>
    public const string LimitTooLow = "hot standby is not possible because of insufficient parameter settings";

    // Zabbix commits every few seconds.
    private static readonly TimeSpan s_usual = TimeSpan.FromMinutes(1);

    private const string TimeFormat = "yyyy-MM-dd HH:mm:ss.FFFFFF";

    private static readonly string[] s_timeFormats = [$"{TimeFormat}zz", $"{TimeFormat}zzz", $"{TimeFormat} 'UTC'"];

    /// <summary>
    /// Whether the log shows a recovery from the archive. After a restart, a recovered server does not log it again.
    /// </summary>
    public bool HasBegun { get; private init; }

    /// <summary>The text after "recovery stopping "; null if the recovery did not stop at a target.</summary>
    public string? Stop { get; private init; }

    /// <summary>The commit time of the last replayed transaction; null if there was none.</summary>
    public DateTimeOffset? LastTransactionAt { get; private init; }

    /// <summary>The position of the last replayed record.</summary>
    public PgLsn? RedoneTo { get; private init; }

    /// <summary>The new timeline.</summary>
    public int? Timeline { get; private init; }

    /// <summary>The last segment that was restored from the archive.</summary>
    public string? LastSegment { get; private init; }

    /// <summary>Whether the recovery has completed.</summary>
    public bool IsComplete { get; private init; }

    /// <summary>Whether the recovery pauses at its target.</summary>
    public bool IsPaused { get; private init; }

    /// <summary>Whether the server accepts connections that only read.</summary>
    public bool IsReadable { get; private init; }

    /// <summary>Whether the server accepts connections as a primary.</summary>
    public bool IsReady { get; private init; }

    /// <summary>Whether the server is at its target and accepts connections.</summary>
    public bool IsAtTarget => IsReady || (IsPaused && IsReadable);

    /// <summary>The fatal error; null if there was none.</summary>
    public string? Fatal { get; private init; }

    /// <summary>Whether the primary had a higher limit, such as max_connections, when it wrote the WAL.</summary>
    public bool NeedsHigherLimit => Fatal is { } text
        && (After(text, "hot standby is not possible") ?? After(text, "maximum number of prepared")) is not null;

    /// <summary>Whether the server was ended because the disk had too little space left for others.</summary>
    public bool RanOutOfSpace { get; private init; }

    /// <summary>The segment at which the recovery failed; null if it has not.</summary>
    public UnreadableSegment? Unreadable { get; private init; }

    /// <summary>Why the recovery has failed; null if it has not, or for any other cause.</summary>
    public ErrorCause? Cause =>
        Fatal?.StartsWith("recovery ended before configured recovery target", StringComparison.Ordinal) is true
            ? new ErrorCause.TargetAfterWal()
            : Unreadable;

    /// <summary>
    /// The last two segments that were fetched before an invalid record. PostgreSQL takes that for the end of the WAL.
    /// </summary>
    public (string? Before, string? Last) Suspects { get; private init; }

    private string? SegmentBefore { get; init; }

    private string? FetchError { get; init; }

    /// <summary>Reads a log.</summary>
    public static RecoveryLog Read(IEnumerable<string> lines) =>
        lines.Aggregate(new RecoveryLog(), (log, line) => log.Then(line));

    /// <summary>This log with one more line.</summary>
    public RecoveryLog Then(string line) => Line().Match(line) is { Success: true } match
        ? With(match.Groups["level"].ValueSpan, match.Groups["text"].Value)
        : this with { RanOutOfSpace = RanOutOfSpace || FreeSpace.RanOut(line), FetchError = WithFetchError(line) };

    /// <summary>This log with the server's own answer, which overrides what the messages say of its state.</summary>
    public RecoveryLog With(StandaloneState? state) => state is null ? this : this with
    {
        IsReadable = true,
        IsReady = state.Timeline is not null,
        IsComplete = HasBegun && state.Timeline is not null,
        IsPaused = state.IsPaused && Fatal != LimitTooLow,
        Timeline = state.Timeline,
        LastTransactionAt = state.LastTransactionAt ?? LastTransactionAt,
    };

    /// <summary>
    /// This log with the recovery of an earlier server, for a server that continues after that recovery and does not
    /// log it.
    /// </summary>
    public RecoveryLog After(RecoveryLog earlier) =>
        earlier with { IsReady = IsReady, Fatal = Fatal, RanOutOfSpace = RanOutOfSpace };

    /// <summary>
    /// Whether the recovery stopped at its target. For a time, it stops before the first later commit. For a
    /// transaction or a position, it stops after it, or before it if the target is exclusive (recoveryStopsBefore and
    /// recoveryStopsAfter). The logged position is that of the record at which it stopped: the first one that is not
    /// earlier than the target.
    /// </summary>
    public bool HasReached(RecoveryTarget target)
    {
        var side = target.IsExclusive ? "before" : "after";
        return (IsComplete || IsPaused) && target.Kind switch
        {
            RecoveryTargetKind.Time => StopsAtEndOf("before", "transaction "),
            RecoveryTargetKind.Xid => StopsAtEndOf(side, $"transaction {target.Value},"),
            RecoveryTargetKind.Lsn => StopsWith($"{side} WAL location (LSN) "),
            RecoveryTargetKind.Name => StopsWith($"at restore point \"{target.Value}\","),
            RecoveryTargetKind.Immediate => Stop == "after reaching consistency",
            _ => Stop is null,
        };
    }

    /// <summary>
    /// Why the recovery may have stopped too early at a time; null if it has not. PostgreSQL stops at the first commit
    /// with a later time, and a clock may have been ahead for a moment.
    /// </summary>
    public string? WhyPerhapsEarly(RecoveryTarget target) =>
        target.AsTime is { } time && Stop?.Split(", time ") is [_, var text] && Time(text) is { } next
            && next - time > s_usual
            ? $"It stopped before a commit at {next.UtcDateTime:u}. If the database was in use between the target "
                + "and that time, a clock was briefly ahead, and commits are missing. Find-PgRecoveryTarget -All "
                + "shows them. In that case, use -TargetLsn."
            : null;

    // pgBackRest indents the further lines of an error. The headers of HTTP follow after the second one.
    private string? WithFetchError(string line) => line.Split("ERROR: [", 2) switch
    {
        [_, var error] => $"[{error.Trim()}",
        [[' ', ..]] when FetchError is [.., ':'] => $"{FetchError} {line.Trim().TrimEnd(':')}",
        _ => FetchError,
    };

    private RecoveryLog With(UnreadableSegment segment) => this with { Unreadable = segment, Fatal = $"{segment}" };

    private bool StopsAtEndOf(string side, string transaction) =>
        StopsWith($"{side} commit of {transaction}") || StopsWith($"{side} abort of {transaction}");

    private bool StopsWith(string words) => Stop?.StartsWith(words, StringComparison.Ordinal) == true;

    private RecoveryLog With(ReadOnlySpan<char> level, string text) => level switch
    {
        "LOG" => WithLog(text),
        "FATAL" when NotRestored().Match(text) is { Success: true, Groups: var file } => With(new UnreadableSegment(
            file[1].Value, file[2].Success ? UnreadableSegment.WrongContent : FetchError ?? text)),
        "FATAL" when Unreadable is not null => this,
        "FATAL" or "PANIC" => this with { Fatal = text },
        "HINT" when Fatal is { } fatal && fatal != LimitTooLow => this with { Fatal = $"{fatal}. {text.TrimEnd('.')}" },
        "WARNING" when text.StartsWith(LimitTooLow, StringComparison.Ordinal) => this with { Fatal = text },
        _ => this,
    };

    private RecoveryLog WithLog(string text) => text switch
    {
        _ when After(text, "recovery stopping ") is { } stop => this with { Stop = stop },
        _ when After(text, "last completed transaction was at log time ") is { } time =>
            this with { LastTransactionAt = Time(time) },
        _ when After(text, "redo done at ") is { } position =>
            this with { RedoneTo = PgLsn.Parse(position.Split(' ')[0]) },
        _ when After(text, "selected new timeline ID: ") is { } timeline =>
            this with { Timeline = int.Parse(timeline, CultureInfo.InvariantCulture) },
        _ when Restored().Match(text) is { Success: true } restored =>
            this with { SegmentBefore = LastSegment, LastSegment = restored.Groups[1].Value, FetchError = null },
        _ when InvalidRecord().IsMatch(text) => this with { Suspects = (SegmentBefore, LastSegment) },
        _ when After(text, "starting ")?.Contains("recovery", StringComparison.Ordinal) == true =>
            new RecoveryLog { HasBegun = true, LastSegment = LastSegment },
        // The second text is that of PostgreSQL 12.
        "pausing at the end of recovery" or "recovery has paused" => this with { IsPaused = Stop is not null },
        "archive recovery complete" => this with { IsComplete = true, IsPaused = false },
        "database system is ready to accept read-only connections"
            or "database system is ready to accept read only connections" => this with { IsReadable = true },
        "database system is ready to accept connections" => this with { IsReady = true },
        _ => this,
    };

    private static string? After(string text, string prefix) =>
        text.StartsWith(prefix, StringComparison.Ordinal) ? text[prefix.Length..] : null;

    /// <summary>Reads a time in PostgreSQL's ISO style, with its offset; null if the text is none.</summary>
    internal static DateTimeOffset? Time(string text) => DateTimeOffset.TryParseExact(
        text, s_timeFormats, CultureInfo.InvariantCulture, DateTimeStyles.AssumeUniversal, out var time)
        ? time.ToUniversalTime()
        : null;

    // With log_line_prefix '%m [%p] ': 2026-11-29 20:41:07.123 UTC [1234] LOG:  ...
    // A role or database with log_error_verbosity=verbose puts the SQLSTATE before the text.
    [GeneratedRegex(@"^\S+ \S+ \S+ \[\d+\] (?<level>[A-Z]+):  ([0-9A-Z]{5}: )?(?<text>.*)$")]
    private static partial Regex Line();

    [GeneratedRegex("^restored log file \"([0-9A-F]{24})\" from archive$")]
    private static partial Regex Restored();

    [GeneratedRegex("^(?:could not restore|archive) file \"([0-9A-F]{24})\" (?:from archive|(has wrong size))")]
    private static partial Regex NotRestored();

    // report_invalid_record in src/backend/access/transam/xlogreader.c.
    [GeneratedRegex(
        "^(invalid (record|resource|magic|info|contrecord)|incorrect resource|record (with|length)|unexpected pageaddr"
        + "|there is no contrecord|contrecord is|out-of-sequence timeline|unexpected timeline|WAL file is from)")]
    private static partial Regex InvalidRecord();
}
