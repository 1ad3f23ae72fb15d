using System.Text.RegularExpressions;

namespace ZabbixDR.Engine.Checks.Trials;

/// <summary>What PgBouncer refuses in its configuration (src/main.c, src/loader.c). It has no validator.</summary>
internal static partial class PoolerRules
{
    private static readonly string[] s_onlyOfDatabases =
    [
        "dbname", "host", "port", "password", "client_encoding", "datestyle", "timezone", "pool_size", "reserve_pool",
        "connect_query", "application_name", "load_balance_hosts",
    ];

    private static readonly Dictionary<string, string[]> s_ofEntries = new()
    {
        ["databases"] =
        [
            .. s_onlyOfDatabases, "user", "auth_user", "auth_dbname", "auth_query", "min_pool_size", "pool_mode",
            "reserve_pool_size", "max_db_connections", "max_db_client_connections", "server_lifetime",
            "query_wait_timeout",
        ],
        ["users"] =
        [
            "pool_mode", "pool_size", "reserve_pool_size", "max_user_connections", "max_user_client_connections",
            "transaction_timeout", "idle_transaction_timeout", "query_timeout", "query_wait_timeout",
            "client_idle_timeout",
        ],
        ["peers"] = ["host", "port", "pool_size"],
    };

    private static readonly string[] s_sslModes = ["disable", "allow", "prefer", "require", "verify-ca", "verify-full"];

    private static readonly Dictionary<string, string[]> s_choices = new()
    {
        ["pool_mode"] = ["session", "transaction", "statement"],
        ["auth_type"] = ["any", "trust", "plain", "md5", "scram-sha-256", "cert", "hba", "pam", "ldap"],
        ["load_balance_hosts"] = ["disable", "round-robin"],
        ["client_tls_sslmode"] = s_sslModes,
        ["server_tls_sslmode"] = s_sslModes,
    };

    public static IEnumerable<string> Faults(PoolerSettings topology, PgBouncerFile file) =>
    [
        .. file.SyntaxErrors,
        .. from line in file.Lines
           let fault = line.Section == "pgbouncer"
               ? OfSetting(line.Name, line.Value)
               : OfEntry(line.Section, line.Value)
           where fault is not null
           select $"{line.Place}: {fault}",
        .. int.TryParse(file["listen_port"], out var port) && port != topology.Port
            ? new[] { $"listen_port in {topology.ConfigFile} is {port}, and pooler.port is {topology.Port}" }
            : [],
    ];

    /// <summary>The names that the installed program must know. An older version lacks some of an entry's.</summary>
    public static IEnumerable<string> Names(PgBouncerFile file) => file.Names.Union(
        from line in file.Lines
        where s_ofEntries.ContainsKey(line.Section)
        from name in s_ofEntries[line.Section].Intersect(PgBouncerFile.Parameters(line.Value).Keys)
        select name);

    private static string? OfSetting(string name, string value)
    {
        if (s_onlyOfDatabases.Contains(name))
        {
            return $"{name} belongs to an entry of [databases], not to [pgbouncer]";
        }

        var isValid = IntegerName().IsMatch(name)
            ? Integer().IsMatch(value)
            : !TimeName().IsMatch(name) || Seconds().IsMatch(value);
        return isValid ? OfChoice(name, value) : $"{name} must be a number, without a unit or a comment";
    }

    private static string? OfEntry(string section, string entry)
    {
        if (!PgBouncerFile.IsWellFormed(entry))
        {
            return "the entry is not a list of name=value";
        }

        var faults = PgBouncerFile.Parameters(entry).Select(one => one switch
        {
            _ when s_ofEntries.GetValueOrDefault(section)?.Contains(one.Key) is false =>
                $"[{section}] has no parameter {one.Key}",
            ("port", var port) when port.TrimStart('+', '0') is not [>= '1' and <= '9', ..] => "port is not a number",
            _ => OfChoice(one.Key, one.Value),
        });
        return faults.OfType<string>().FirstOrDefault();
    }

    private static string? OfChoice(string name, string value) =>
        s_choices.GetValueOrDefault(name) is { } choices && !choices.Contains(value, StringComparer.OrdinalIgnoreCase)
            ? $"{name} is not one of {string.Join(", ", choices)}"
            : null;

    [GeneratedRegex(
        "^(max_.*|tcp_.*|.*_pool_size|log_((dis)?connections|pooler_errors|stats)|listen_(port|backlog)|peer_id|pkt_buf"
        + "|application_name_add_host|disable_pqexec|query_wait_notify|sbuf_loopcnt|scram_iterations|so_reuseport"
        + "|server_(fast_close|reset_query_always|round_robin)|stats_period|syslog|unix_socket_mode|verbose)$")]
    private static partial Regex IntegerName();

    [GeneratedRegex("_(timeout|ttl|period|delay|lifetime|retry)$")]
    private static partial Regex TimeName();

    // strtol(3), with the base taken from the prefix.
    [GeneratedRegex("^[+-]?(0[xX][0-9a-fA-F]+|0[0-7]*|[1-9][0-9]*)$")]
    private static partial Regex Integer();

    [GeneratedRegex(@"^\+?(0[xX][0-9a-fA-F]+|([0-9]+\.?[0-9]*|\.[0-9]+)([eE][+-]?[0-9]+)?)$")]
    private static partial Regex Seconds();
}
