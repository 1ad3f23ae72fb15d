using ZabbixDR.Engine.Zabbix;

namespace ZabbixDR.Engine.Runs.Waits;

/// <summary>Finds in a Zabbix server's log why the server does not work.</summary>
internal static partial class ZabbixServerLog
{
    public const string ReadOnlyRemedy = "If it persists, point DBHost to the primary. Before Zabbix 8.0, a list of "
        + "hosts needs PGTARGETSESSIONATTRS=read-write in the server's unit. A load balancer must ask each server's "
        + "/primary, and default_transaction_read_only must be off.";

    private const string Start = "Starting Zabbix Server";

    private const string OtherPassword = "The recovered database may have a different password for this role: correct "
        + "DBPassword, or set it with ALTER ROLE … PASSWORD ….";

    /// <summary>For so long after an automatic restart, a server may be in a crash loop.</summary>
    public static readonly TimeSpan CrashLoop = TimeSpan.FromMinutes(2);

    /// <summary>The last error since the server has started or reconnected; null if there is none.</summary>
    /// <param name="log">The end of the file.</param>
    /// <param name="isRestarting">Whether systemd has restarted it, so that the last crash counts too.</param>
    public static ServiceError? ErrorIn(string log, bool isRestarting = false)
    {
        // libpq reports each host of DBHost on a line of its own. Other further lines have statements and values.
        var lines = Hint().Replace(NextHost().Replace(log, "; "), " ").Split('\n')
            .Select(line => Statement().Replace(line, ""))
            .Where(line => Time().IsMatch(line) && !OfMonitoredHost().IsMatch(line) && !OfResolver().IsMatch(line))
            .ToList();
        var errors = lines[(lines.FindLastIndex(Recovered().IsMatch) + 1)..].FindAll(Error().IsMatch);

        // An upgrade waits for a database that it has lost. That error is then the last line.
        var start = ZabbixStartLog.Of(log);
        var isUpgrading = start.State == ZabbixStartState.Upgrading;
        if (RemedyFor(start) is not null && !(isUpgrading && lines.TakeLast(2).Any(Reconnecting().IsMatch)))
        {
            return ServiceError.Of(start.Line, isPermanent: !isUpgrading) with { Start = start };
        }

        // A server that exits on a refusal may start as a standby, or fail as a duplicate node, before the next one.
        var over = lines.FindLastIndex(
            line => Recovered().IsMatch(line) && !(isRestarting && line.Contains(Start, StringComparison.Ordinal)));
        var refusal = LoggedRefusal.In([.. lines.Skip(over + 1).Select(line => (line, TimeOf(line)))]);

        // While a server exits, its other processes log the effects.
        var found = errors.FindLast(Exit().IsMatch) ?? (isRestarting ? RecentCrash(lines) : null)
            ?? errors.LastOrDefault() ?? refusal?.Line;
        if (found is null)
        {
            return null;
        }

        var error = ServiceError.Of(found, Permanent().IsMatch(found));
        return Exit().IsMatch(found) ? error : error with { Refusal = refusal };
    }

    /// <summary>Whether a server that had already reported to the database has ended with this error.</summary>
    public static bool IsCrash(ServiceError? error) => error is not null && Crash().IsMatch(error.Line);

    /// <summary>Whether an error is one of the server's database layer, and so can explain missing values.</summary>
    public static bool IsOfDatabase(ServiceError error) => error.Refusal is not null
        || error.Kind == FaultKind.ReadOnly || error.Line.Contains("[Z3", StringComparison.Ordinal);

    /// <summary>The addresses that libpq has rejected, because it looks for a server that accepts writes.</summary>
    public static IEnumerable<DatabaseAddress> ReadOnlyAddresses(ServiceError error) =>
        ReadOnlySession().Matches(error.Line).Select(found => new DatabaseAddress(
            found.Groups["host"].Value, int.Parse(found.Groups["port"].Value, CultureInfo.InvariantCulture)));

    /// <summary>What to do about an error after a recovery.</summary>
    public static string RemedyFor(ServiceError error, DrTopology topology) => error.Refusal switch
    {
        null => OtherRemedyFor(error, topology.Pooler),
        var refusal when refusal.Line == error.Line => refusal.Kind.RemedyIn(topology.Layout()),
        var refusal => $"Before that: {refusal.Line}. {refusal.Kind.RemedyIn(topology.Layout())}",
    };

    /// <summary>The same for a start; null if the server has got past its database.</summary>
    public static string? RemedyFor(ZabbixStartLog? start) => start?.State switch
    {
        ZabbixStartState.Upgrading => "Zabbix has begun to upgrade its database. While it runs, wait. If it has "
            + "stopped, a start continues the upgrade.",
        ZabbixStartState.UpgradeFailed => "The upgrade has stopped halfway. Correct the error, and start the new "
            + "version again, which continues the upgrade. Or roll back: see zabbix-upgrade.md.",
        ZabbixStartState.UpgradeRefused => "The database's schema is older than Zabbix's packages. Install the old "
            + "version again. Or take a backup, stop all servers, and start one without HANodeName, which upgrades "
            + "the schema: see zabbix-upgrade.md.",
        ZabbixStartState.SchemaNewer => "The database's schema is newer than Zabbix's packages. Install the version "
            + "that has upgraded it, or recover the database to before that upgrade: see zabbix-upgrade.md.",
        ZabbixStartState.VersionRefused => $"{start.Refused!.Finding}. {start.Refused.Remedy}",
        _ => null,
    };

    /// <summary>The same for an error that is no refusal of a statement.</summary>
    internal static string OtherRemedyFor(ServiceError error, PoolerSettings? pooler) => error switch
    {
        { Start: { } start } => RemedyFor(start)!,
        { Kind: FaultKind.LoginRefused } when pooler is null => OtherPassword,
        { Kind: FaultKind.LoginRefused } =>
            $"{OtherPassword} If PgBouncer's auth_file has a hash, then copy rolpassword from pg_authid into that file "
            + "on each server, and reload PgBouncer: ALTER ROLE makes a new secret even for the same password.",
        _ when pooler is not null && ReadOnlyAddresses(error).Any() =>
            "If the primary's address is reported as read-only, PgBouncer there still reports the state of a standby: "
            + $"run systemctl restart {pooler.Unit} on the primary.",
        { Kind: FaultKind.ReadOnly } => ReadOnlyRemedy,
        _ => "If it persists, correct the cause on that node. The server then starts by itself; if not, start it.",
    };

    private static string? RecentCrash(List<string> lines) =>
        lines.FindLast(Crash().IsMatch) is { } crash && lines.Max(TimeOf) - TimeOf(crash) < CrashLoop ? crash : null;

    private static DateTime? TimeOf(string line) => DateTime.TryParseExact(
        Time().Match(line).Value, "yyyyMMdd:HHmmss", CultureInfo.InvariantCulture, DateTimeStyles.None, out var time)
        ? time
        : null;

    [GeneratedRegex(@"(?<=^\s*\d+:)\d{8}:\d{6}")]
    private static partial Regex Time();

    [GeneratedRegex(@"^\s*\d+:\d{8}:\d{6}\.\d{3} (\[file:\S+ \S+ please increase |Got signal .*Crashing)")]
    private static partial Regex Crash();

    [GeneratedRegex(
        """server at "(?<host>[^"]+)"[^;,]*, port (?<port>[0-9]{1,5}) failed: """
        + "(session is read-only|server is in hot standby mode)")]
    private static partial Regex ReadOnlySession();

    [GeneratedRegex(@"(?<=\[Z300\d\] .*) \[(select|insert|update|delete|begin)\b.*")]
    private static partial Regex Statement();

    [GeneratedRegex(@"\n((\t| {8}).*\n)*?\t?(?=connection to server )")]
    private static partial Regex NextHost();

    // libpq prints the position and the detail between an error and its hint (pqBuildErrorMessage3).
    [GeneratedRegex(@"\n(?<=\[Z300\d\] .*\n)((LINE \d+: .*|[\t ]*\^|\t?DETAIL:  .*)\n)*\t?(?=HINT:  )")]
    private static partial Regex Hint();

    [GeneratedRegex(Start + @"|database connection re-established|upgrade fully completed|Got signal \[signal:15")]
    private static partial Regex Recovered();

    // These are about one monitored object, and quote its values.
    [GeneratedRegex(
        @" on host ""| item ""|active checks|agent data|proxy ""|slow query: |error reason for |discovery rule """
        + "|became not supported|[Ff]ailed to execute command|cannot evaluate ")]
    private static partial Regex OfMonitoredHost();

    // Each asynchronous poller logs this at its start, and then works with a default resolver.
    [GeneratedRegex(@"cannot .*resolv\.conf")]
    private static partial Regex OfResolver();

    [GeneratedRegex(@"\[Z3001\]|database is down")]
    private static partial Regex Reconnecting();

    [GeneratedRegex("authentication failed|no pg_hba.conf entry|does not match")]
    private static partial Regex Permanent();

    [GeneratedRegex("please increase|listener failed")]
    private static partial Regex Exit();

    // Matches after the process id, date and time: an error number of the database layer (Z3001), or a reason to exit.
    [GeneratedRegex(
        @"^\s*\d+:\d{8}:\d{6}\.\d{3} (\[Z\d{4}\] |.*(?:cannot |does not match|failed"
        + "|please increase|HA manager error|database is read-only))")]
    private static partial Regex Error();
}
