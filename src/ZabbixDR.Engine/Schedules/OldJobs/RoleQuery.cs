namespace ZabbixDR.Engine.Schedules.OldJobs;

/// <summary>
/// Recognizes the commands with which a backup job finds out whether it runs on the primary. The scheduled jobs ask
/// that themselves, so such a guard is no work of its own.
/// </summary>
internal static partial class RoleQuery
{
    /// <summary>Whether a command only asks for the role or the state of the server.</summary>
    public static bool Is(string program, string[] arguments) => program switch
    {
        "pg_isready" => true,
        "psql" => Statements(arguments) is [_, ..] statements && statements.TrueForAll(Sql().IsMatch)
            && !arguments.Any(PsqlFile().IsMatch),
        "patronictl" => arguments.Contains("list"),
        "systemctl" => arguments.Contains("is-active"),
        "curl" => arguments.Where(word => Url().IsMatch(word)).ToList() is [var url] && HealthCheck().IsMatch(url)
            && !arguments.Any(CurlUpload().IsMatch),
        _ => false,
    };

    private static List<string> Statements(string[] arguments) =>
    [
        .. arguments.Skip(1).Where((_, before) => PsqlCommand().IsMatch(arguments[before])),
        .. arguments.Where(word => word.StartsWith("--command=", StringComparison.Ordinal))
            .Select(word => word["--command=".Length..]),
    ];

    [GeneratedRegex(
        """
        ^\s*(select\s+(not\s+)?(pg_catalog\.)?pg_is_in_recovery\s*\(\s*\)(::\w+)?(\s*(=|is)\s*'?\w+'?)?(\s+as\s+\w+)?
            | show\s+(transaction_read_only|in_hot_standby))[\s;]*$
        """,
        RegexOptions.IgnoreCase | RegexOptions.IgnorePatternWhitespace)]
    private static partial Regex Sql();

    [GeneratedRegex("^(-[AtXqw]*c|--command)$")]
    private static partial Regex PsqlCommand();

    [GeneratedRegex("^(-[AtXqw]*f|--file)")]
    private static partial Regex PsqlFile();

    [GeneratedRegex(@"://|^[\w.$-]+:[0-9]+/")]
    private static partial Regex Url();

    // The endpoints of Patroni's REST API that tell the role (docs/rest_api.rst).
    [GeneratedRegex(":[0-9]+/(primary|master|leader|read-write|replica|patroni)$")]
    private static partial Regex HealthCheck();

    [GeneratedRegex("^(-[sSfkL]*[dFT]|--(data|form|json|upload-file))")]
    private static partial Regex CurlUpload();
}
