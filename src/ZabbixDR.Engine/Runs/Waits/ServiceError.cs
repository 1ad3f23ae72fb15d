using ZabbixDR.Engine.Runs.Waits.Logs;
using ZabbixDR.Engine.Zabbix;

namespace ZabbixDR.Engine.Runs.Waits;

/// <summary>An error in the log of Patroni, PostgreSQL, pgBackRest, PgBouncer, etcd or Zabbix.</summary>
/// <param name="Line">The line. Its time tells a repeated error from an old one.</param>
/// <param name="IsPermanent">Whether the service cannot recover from it by itself.</param>
internal sealed partial record ServiceError(string Line, bool IsPermanent)
{
    private const int Longest = 600;
    private const int MostUnread = 3;
    private const int TopOfTrace = 8;
    private const int LoopOfLinks = 3;

    // Patroni can do without a callback, pg_rewind or one replica method. Without these programs, it starts no server.
    private const string ServerProgram =
        "(FileNotFound|Permission)Error: .*('|/bin/)(postgres|pg_ctl|pg_controldata|pg_isready)'"
        + "|calling pg_controldata: (FileNotFound|Permission)Error|Failed to get postgres version: .Errno (2|13)]"
        + @"|\b(postgres|pg_ctl|pg_controldata): error while loading shared";

    // A service that keeps failing repeats its errors within this time. Earlier ones may be of another fault.
    private static readonly TimeSpan s_episode = TimeSpan.FromSeconds(30);

    /// <summary>Whether it only shows lines in a language or format that is not understood, and says so.</summary>
    public bool IsUnread { get; private init; }

    /// <summary>What PostgreSQL has refused a Zabbix server lately. The line may be only its effect.</summary>
    public LoggedRefusal? Refusal { get; init; }

    /// <summary>The start of a Zabbix server that has not got past its database; null for another error.</summary>
    public ZabbixStartLog? Start { get; init; }

    public FaultKind Kind => this switch
    {
        { Start: not null } => FaultKind.ZabbixStart,
        { IsUnread: true } => FaultKind.Unknown,
        _ => FaultPatterns.KindOf(Line),
    };

    /// <summary>Whether it names a cause, and not only an effect.</summary>
    public bool IsSpecific => IsPermanent || Kind < FaultKind.Connection;

    /// <summary>Whether only a rebuild or a restore cures it.</summary>
    public bool NeedsNewData => Kind is FaultKind.WalRemoved or FaultKind.Diverged or FaultKind.DataDamaged;

    /// <summary>Whether Patroni refuses a data directory, because its system identifier is not the cluster's.</summary>
    public bool IsOfOtherDatabase => Line.Contains("system ID mismatch", StringComparison.Ordinal);

    /// <summary>Whether archive_command has failed, or could not be run.</summary>
    public bool IsOfArchiver =>
        Kind == FaultKind.Program || Line.Contains("archive command failed", StringComparison.Ordinal);

    /// <summary>Whether Patroni cannot run a program of PostgreSQL that each start needs.</summary>
    public bool IsOfServerProgram => OfServerProgram().IsMatch(Line);

    public bool IsOfPgBackRest => OfPgBackRest().IsMatch(Line);

    /// <summary>Whether a query of the Zabbix server on a history table has failed.</summary>
    public bool IsOfHistory => OfHistory().IsMatch(Line);

    /// <summary>Whether a standby has replayed all of the archive, and cannot stream.</summary>
    public bool IsOfStream => Line.Contains("to the primary server", StringComparison.Ordinal)
        || Line.Contains("WAL stream", StringComparison.Ordinal);

    /// <summary>
    /// Finds the last error that names a cause, or else the last one; null if there is none since the service has
    /// worked.
    /// </summary>
    /// <param name="log">The lines of one log, oldest first.</param>
    /// <param name="within">How far to look back from its last line; null for all lines.</param>
    public static ServiceError? In(IReadOnlyList<string> log, TimeSpan? within = null) =>
        InRecords([.. LogRecords.Read(log)], within);

    /// <summary>The same for what <see cref="LogRecords"/> has read.</summary>
    public static ServiceError? InRecords(List<LogLine> log, TimeSpan? within)
    {
        var error = Find([.. log.Where(line => line.WhyUnread is null).Select(line => line.ToString())], within);
        return error is { IsSpecific: true } or { IsOfPgBackRest: true } ? error : ShowUnread(log, within) ?? error;
    }

    // Nobody knows which of these lines is the cause. Each refused client logs one, so repetitions are left out.
    private static ServiceError? ShowUnread(List<LogLine> log, TimeSpan? within)
    {
        var age = AgeAmong(log.Select(line => $"{line}"));
        var over = log.FindLastIndex(line => Recovered().IsMatch(line.Text) || age($"{line}") > within);
        var lines = log.Skip(over + 1).Where(line => line.WhyUnread is not null).Reverse()
            .DistinctBy(line => line.Text.Split(":  ")[^1]).Take(MostUnread).Reverse().ToList();
        var shown = string.Join(" | ", lines.Select(line => Of($"{line}", isPermanent: false).Line));
        return lines is [.., var newest]
            ? new($"{shown} (ZabbixDR cannot tell the cause: {newest.WhyUnread})", false) { IsUnread = true }
            : null;
    }

    private static ServiceError? Find(IReadOnlyList<string> log, TimeSpan? within)
    {
        log = [.. Dated(WithPlaceOfPanic(log))];
        var lines = WithInfoFiles(WithoutOptionalLogins(log).Where(line => !IsNoise(line))).ToList();
        lines = [.. lines.Select((line, index) => index > 0 ? WithSilentLogin(lines[index - 1], line) : line)];
        var age = AgeAmong(lines);
        var over = lines.FindLastIndex(line => Recovered().IsMatch(line) || age(line) > within);

        // Patroni logs each etcd member that does not answer. That is over once it has read the cluster's keys again.
        var lastLoop = lines.FindLastIndex(PatroniLoop().IsMatch);
        var errors = lines.Where((line, index) => index > over && IsError(line)
            && !(index < lastLoop && OfSilentEtcd().IsMatch(line) && !IsOfKnownCause(line))).ToList();
        var ageOfError = AgeAmong(errors);
        errors.RemoveAll(line => ageOfError(line) > s_episode);

        // Each try of pgBackRest is a process of its own, and one that succeeds may log nothing. The last one counts.
        var lastTry = errors.FindLastIndex(line => line.Contains("ERROR: [", StringComparison.Ordinal));
        errors = [.. errors.Where((line, index) => index >= lastTry || !IsOfTry(line))];
        errors = [.. errors.Where(line => !IsEndOfWal(line, lines, errors))];
        errors.Reverse();
        var found = errors.Find(Permanent().IsMatch)
            ?? errors.Where(IsOfKnownCause).MinBy(FaultPatterns.KindOf)
            ?? errors.Find(line => new ServiceError(line, IsPermanent: false).IsOfStream)
            ?? errors.Find(Cause().IsMatch)
            ?? errors.Find(line => line.Contains("dial tcp", StringComparison.Ordinal))
            ?? errors.FirstOrDefault();
        return found is null ? null : Of(found, Permanent().IsMatch(found));
    }

    /// <summary>A line of a log as it may be shown.</summary>
    public static ServiceError Of(string line, bool isPermanent)
    {
        var text = SafeText.Of(Password().Replace(QuotedLine().Replace(line.Trim(), "$1***"), "$1***"));
        return new(text.Length > Longest ? $"{text[..Longest]}…" : text, isPermanent);
    }

    // A recycled segment ends in a record with a wrong link, which PostgreSQL logs once (emode_for_corrupt_record). It
    // repeats only what the archive or the primary sends. A standby that cannot stream has a more certain fault.
    private static bool IsEndOfWal(string line, List<string> log, List<string> errors) =>
        WrongLink().Match(line) is { Success: true } link
        && (log.Count(other => other.Contains(link.Value, StringComparison.Ordinal)) < LoopOfLinks
            || errors.Exists(other => new ServiceError(other, IsPermanent: false).IsOfStream));

    // In Patroni's log file, only the first line of a traceback has a time. Without it, a repeated error looks old.
    private static IEnumerable<string> Dated(IEnumerable<string> log)
    {
        var time = "";
        foreach (var line in log)
        {
            var own = Timestamp().Match(line);
            time = own.Success ? $"{own.Value} " : time;
            yield return !own.Success && OfServerProgram().IsMatch(line) ? time + line : line;
        }
    }

    // bbolt trusts the offsets in its pages. Damaged ones cause a panic of Go, whose place only the stack trace names.
    private static IEnumerable<string> WithPlaceOfPanic(IReadOnlyList<string> log) => log.Select((line, index) =>
        line.Contains("panic: runtime error", StringComparison.Ordinal)
        && log.Skip(index).Take(TopOfTrace).Any(frame => frame.Contains("go.etcd.io/bbolt", StringComparison.Ordinal))
            ? $"{line} (in bbolt, which reads etcd's database)"
            : line);

    // If etcd refuses Patroni's login while it asks for the members, Patroni logs no error (dcs/etcd.py).
    private static string WithSilentLogin(string before, string line) =>
        before.EndsWith("Trying to authenticate on Etcd...", StringComparison.Ordinal)
        && line.EndsWith("waiting on etcd", StringComparison.Ordinal)
            ? $"{line} (its authentication failed there)"
            : line;

    // pgBackRest names an info file in one line, and why each copy cannot be loaded in further ones (info/info.c).
    private static IEnumerable<string> WithInfoFiles(IEnumerable<string> log)
    {
        string? head = null;
        foreach (var line in log)
        {
            if (head is not null && Reason().Match(line) is { Success: true } reason)
            {
                yield return $"{head} {reason.Value}";
                continue;
            }

            head = line.Contains("unable to load info file", StringComparison.Ordinal) ? line.TrimEnd() : null;
            yield return line;
        }
    }

    // Patroni asks the leader whether it could rewind a standby (rewind.py), and the standby itself for its timeline.
    // It goes on if these logins fail, so their tracebacks are no cause.
    private static IEnumerable<string> WithoutOptionalLogins(IReadOnlyList<string> log)
    {
        // The lines that were read may begin within one.
        var isOfTrial = log.Any(OptionalLogin().IsMatch);
        foreach (var line in log)
        {
            isOfTrial = OfPatroni().IsMatch(line)
                ? OptionalLogin().IsMatch(line)
                : isOfTrial && !OfServer().IsMatch(line);
            if (!isOfTrial)
            {
                yield return line;
            }
        }
    }

    // The shell's line has no time, so it would otherwise count for ever.
    private static bool IsOfTry(string line) =>
        OfPgBackRest().IsMatch(line) || PgBackRestMissing().IsMatch(line);

    private static bool IsNoise(string line) => Harmless().IsMatch(line) || OfLostApiClient().IsMatch(line);

    private static bool IsError(string line) =>
        Permanent().IsMatch(line) || Cause().IsMatch(line) || Symptom().IsMatch(line) || IsOfKnownCause(line);

    private static bool IsOfKnownCause(string line) => FaultPatterns.KindOf(line) < FaultKind.Connection;

    // In one file, PostgreSQL has the times of log_timezone and pgBackRest those of the host. A new error could look
    // hours old, so a line is compared only with the newest one of the same program.
    private static Func<string, TimeSpan?> AgeAmong(IEnumerable<string> lines)
    {
        var newest = lines.GroupBy(line => PgBackRestTime().IsMatch(line))
            .ToDictionary(same => same.Key, same => same.Max(TimeOf));
        return line => newest[PgBackRestTime().IsMatch(line)] - TimeOf(line);
    }

    private static DateTime? TimeOf(string line) =>
        Timestamp().Match(line) is { Success: true } match
        && DateTime.TryParse(match.Value, CultureInfo.InvariantCulture, out var time)
            ? time
            : null;

    [GeneratedRegex(@"record with incorrect prev-link \S+ at \S+")]
    private static partial Regex WrongLink();

    [GeneratedRegex(@"(?<=^|\s)[A-Z]\w+Error: .*")]
    private static partial Regex Reason();

    [GeneratedRegex("""\[Z3005\] .*["_]history""")]
    private static partial Regex OfHistory();

    [GeneratedRegex(@"\b(INFO|WARNING|ERROR|CRITICAL): \S")]
    private static partial Regex OfPatroni();

    // Patroni has read the cluster's keys when it logs these (ha.py).
    [GeneratedRegex(@"INFO: (Lock owner: |no action\. |promoted self|following a different leader)")]
    private static partial Regex PatroniLoop();

    // dcs/etcd.py and dcs/etcd3.py.
    [GeneratedRegex(
        "Failed to get list of machines from|Request to server .* failed|watchprefix failed|KVCache.run |get_cluster"
        + "|Error communicating with DCS|Exceeded retry deadline|Etcd is not responding properly")]
    private static partial Regex OfSilentEtcd();

    [GeneratedRegex(@"ERROR: \[\d+\]|repo\d+: \[\w+Error\]")]
    private static partial Regex OfPgBackRest();

    [GeneratedRegex("pgbackrest: (command )?not found$")]
    private static partial Regex PgBackRestMissing();

    [GeneratedRegex("Exception when working with|Can not fetch local timeline")]
    private static partial Regex OptionalLogin();

    [GeneratedRegex(@"LOG:  |(?<!failed: )(FATAL|PANIC):  |systemd\[1\]: ")]
    private static partial Regex OfServer();

    [GeneratedRegex(@"\d{4}-\d\d-\d\d[T ]\d\d:\d\d:\d\d")]
    private static partial Regex Timestamp();

    [GeneratedRegex(@"^[\d-]+ [\d:.]+ P\d+ ")]
    private static partial Regex PgBackRestTime();

    // Every start and stop logs the first ones. A replication login from the host itself is Patroni's optional question
    // for the timeline.
    [GeneratedRegex(
        "the database system is (starting|shutting|not yet|in recovery)|due to administrator command"
        + "|connection to client lost"
        + "|^(?!.*(to the primary server|pg_basebackup)).*"
        + @"replication connection (from|for) host ""+(127\.0\.0\.1|::1|\[local\])"""
        + "|invalid authentication was requested|cannot find a user for permission check|failed to write status")]
    private static partial Regex Harmless();

    // A load balancer's health check drops its connection, or does not finish the TLS handshake. Patroni's REST API
    // then logs a traceback that ends in such a line (handle_error in api.py). A failure of Patroni's own connection
    // ends in an exception of urllib3 or psycopg instead, which only quotes these names.
    [GeneratedRegex(
        @"(^|\]: )((Connection(Reset|Aborted)|BrokenPipe)Error: |ssl\.SSL(EOF|ZeroReturn|Syscall)Error: "
        + @"|ssl\.SSLError: \[(SYS\]|SSL: (UNEXPECTED_EOF_WHILE_READING|BAD_LENGTH"
        + "|HTTP_REQUEST|WRONG_VERSION_NUMBER)))")]
    private static partial Regex OfLostApiClient();

    [GeneratedRegex("LOG:  (\\w{5}: )?(started streaming WAL|database system is ready)|ready to serve client requests")]
    private static partial Regex Recovered();

    [GeneratedRegex(
        "FATAL: .*(could not (access file|load )|files are incompatible|contains errors|invalid permissions"
        + "|wrong ownership|private key file|locale|listen tcp .*: bind: )"
        + "|(to the primary server|pg_basebackup: error).*(password authentication failed|no pg_hba.conf entry)"
        + "|system ID mismatch|cluster ID mismatch|has already been bootstrapped|permanently removed from the cluster|"
        + ServerProgram)]
    private static partial Regex Permanent();

    [GeneratedRegex(ServerProgram)]
    private static partial Regex OfServerProgram();

    [GeneratedRegex(
        @"(FATAL|PANIC|CRITICAL):? |ERROR: \[\d+\]|(?<!WARN: .*): error: |\w(Error|Exception)(: |\] )|Failed at step"
        + @"|""level"":""(error|fatal|panic)""|etcd\[\d+\]: ERROR: | [EC] \| |panic: |\[Z3001\]")]
    private static partial Regex Cause();

    [GeneratedRegex(
        @"ERROR:? |command failed|Failed with result|Assertion failed|WARN: .*: error: |pooler error|WARNING .*failed")]
    private static partial Regex Symptom();

    // pgBackRest quotes a line of its configuration that it cannot parse (common/ini.c).
    [GeneratedRegex(@"( at line \d+: ).*")]
    private static partial Regex QuotedLine();

    // Zabbix quotes a line of its configuration that it cannot parse.
    [GeneratedRegex(
        """((?:password|secret|cipher-pass)['"]?\s*[=:]\s*|invalid entry )(?:'[^']*'|"[^"]*"|\S+)""",
        RegexOptions.IgnoreCase)]
    private static partial Regex Password();
}
