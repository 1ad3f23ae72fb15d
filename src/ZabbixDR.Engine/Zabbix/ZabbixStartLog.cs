namespace ZabbixDR.Engine.Zabbix;

internal enum ZabbixStartState
{
    /// <summary>The log shows neither an upgrade nor a refusal.</summary>
    Ordinary,

    /// <summary>An upgrade has begun, and has not ended. The server may have been stopped since.</summary>
    Upgrading,

    Upgraded,
    UpgradeFailed,

    /// <summary>The server is in HA mode, or another server still counts as running.</summary>
    UpgradeRefused,

    SchemaNewer,
    VersionRefused,
}

/// <summary>
/// What a Zabbix server has logged about its database at its last start (zbx_db_check_version_info,
/// zbx_db_check_extension, and zbx_db_check_version_and_upgrade in dbupgrade.c).
/// </summary>
/// <param name="State">The outcome.</param>
/// <param name="Line">The line that shows it, with its time, and with the error of a failed patch.</param>
internal sealed partial record ZabbixStartLog(ZabbixStartState State, string Line)
{
    /// <summary>The server's release, such as 7.0.22; null if the log begins later.</summary>
    public string? Release { get; init; }

    public int Percent { get; init; }

    /// <summary>Null if no patch has failed. Early releases of 6.0 do not name it.</summary>
    public int? FailedPatch { get; init; }

    /// <summary>PostgreSQL's error with its DETAIL and HINT on one line. The statement may have secrets.</summary>
    public string? SqlError { get; init; }

    public RefusedVersion? Refused { get; init; }

    /// <summary>Reads the end of a log file, or the output of a server with LogType=console.</summary>
    public static ZabbixStartLog Of(string log)
    {
        var records = Record().Split(SafeText.Of(log)).Select(record => record.Trim()).ToList();
        records = records[Math.Max(records.FindLastIndex(Starting().IsMatch), 0)..];
        var last = records.Select(record => Outcome().Match(record)).LastOrDefault(one => one.Success) ?? Match.Empty;
        var state = Enum.GetValues<ZabbixStartState>().FirstOrDefault(one => last.Groups[$"{one}"].Success);
        var sinceProgress = records[Math.Max(records.FindLastIndex(Progress().IsMatch), 0)..];
        var failed = state == ZabbixStartState.UpgradeFailed ? sinceProgress.FindLast(FailedQuery().IsMatch) : null;
        var error = failed is null ? null : string.Join(' ', FailedQuery().Match(failed).Groups[1].Value
            .Split('\n', StringSplitOptions.TrimEntries).Where(line => !Position().IsMatch(line)));
        return new(state, error is null ? last.Value : $"{last.Value}: {error}")
        {
            Release = Starting().Match(records[0]) is { Success: true } start ? start.Groups[1].Value : null,
            Percent = Number(Progress().Match(sinceProgress[0]).Groups[1]) ?? 0,
            FailedPatch = Number(last.Groups["patch"]),
            SqlError = error,
            Refused = state == ZabbixStartState.VersionRefused ? RefusalIn(string.Join('\n', records), last) : null,
        };
    }

    private static RefusedVersion RefusalIn(string log, Match refusal)
    {
        if (refusal.Groups["postgres"] is { Success: true } postgres)
        {
            var limit = Regex.Match(log, @"Must (not )?be [a-z ]+ \((.*)\)\.");
            var canBeAllowed = log.Contains("Override by setting", StringComparison.Ordinal);
            return new("PostgreSQL", postgres.Value, limit.Groups[2].Value, limit.Groups[1].Success, canBeAllowed);
        }

        var number = Number(TimescaleVersion().Match(log).Groups[1]) ?? 0;
        return new(
            "TimescaleDB",
            $"{number / 10_000}.{number / 100 % 100}.{number % 100}",
            refusal.Groups["limit"].Value,
            refusal.Groups["new"].Success,
            !refusal.Value.Contains("must be", StringComparison.Ordinal));
    }

    private static int? Number(Group digits) =>
        digits.Success ? int.Parse(digits.Value, CultureInfo.InvariantCulture) : null;

    [GeneratedRegex(@"\n(?= *\d+:\d{8}:\d{6}\.\d{3} )")]
    private static partial Regex Record();

    [GeneratedRegex(@"^\S+ Starting Zabbix Server\.(?: Zabbix (\S+))?")]
    private static partial Regex Starting();

    [GeneratedRegex(@"^\S+ completed ([0-9]{1,3})% of database upgrade")]
    private static partial Regex Progress();

    [GeneratedRegex(@"(?i)timescaledb version (?:is )?(\d{5,6})\b")]
    private static partial Regex TimescaleVersion();

    // Z3008 is a duplicate key.
    [GeneratedRegex(@"(?s)^\S+ \[Z300[58]\] query failed[a-z ]*: \[\w+\] (?:PGRES_\w+:)?(.*?)(?:\s+\[[A-Za-z]+ .*)?$")]
    private static partial Regex FailedQuery();

    [GeneratedRegex(@"^(LINE \d+: |\^$|$)")]
    private static partial Regex Position();

    // The groups are named after the states. The server also warns of a TimescaleDB that AllowUnsupportedDBVersions
    // permits, but then goes on to the schema's version.
    [GeneratedRegex(
        @"^\S+ (?:(?<Ordinary>current database version)|(?<Upgraded>database upgrade fully completed)"
        + @"|(?<Upgrading>starting automatic database upgrade|completed \d+% of database upgrade)"
        + "|(?<UpgradeFailed>database upgrade failed(?: on patch (?<patch>[0-9]{8}))?)"
        + "|(?<UpgradeRefused>cannot perform database upgrade(?: in HA mode|: node ).*)"
        + "|(?<SchemaNewer>The server does not match Zabbix database.*)"
        + @"|(?<VersionRefused>Unable to start Zabbix server due to unsupported .*\((?<postgres>.*)\)\."
        + @"|(?:TimescaleDB v|V|Recommended v)ersion .*?(?<new>(?:up to|higher than) )?TimescaleDB Community Edition "
        + @"(?<limit>\S+)\.))")]
    private static partial Regex Outcome();
}
