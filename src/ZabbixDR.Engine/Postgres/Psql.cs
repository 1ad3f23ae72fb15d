using ZabbixDR.Engine.Nodes;

namespace ZabbixDR.Engine.Postgres;

/// <summary>
/// Runs psql on a node for statements that change something. The sessions of <see cref="PostgresClient"/> are
/// read-only.
/// </summary>
internal static class Psql
{
    /// <summary>
    /// The database for what concerns the whole cluster. Every cluster has it, and Zabbix's may be the one that was
    /// lost.
    /// </summary>
    public const string MaintenanceDatabase = "postgres";

    // The module has time limits of its own. A server refuses a login with a setting that it does not know.
    private static readonly (int Since, string Setting)[] s_settings =
    [
        (0, "default_transaction_read_only=off"), (0, "statement_timeout=0"), (0, "lock_timeout=0"),
        (14, "idle_session_timeout=0"), (17, "transaction_timeout=0"),
    ];

    /// <summary>
    /// The arguments with which psql prints only results and stops at the first error. Names are resolved only in the
    /// system schema: in any other, a database's owner can create functions with known names, and a superuser would run
    /// them.
    /// </summary>
    public static string[] Arguments(PostgresSettings postgres, string database, params string[] statements) =>
    [
        "-XAtq", "-v", "ON_ERROR_STOP=1",
        "-h", postgres.SocketDirectory, "-p", $"{postgres.Port}", "-d", Connection(postgres, database),
        .. statements.SelectMany(statement => new[] { "-c", statement }),
    ];

    /// <summary>The connection string for a database, for the -d of PostgreSQL's programs.</summary>
    public static string Connection(PostgresSettings postgres, string database)
    {
        var known = s_settings.Where(one => one.Since == 0 || postgres.Version >= one.Since).Select(one => one.Setting);
        return $"dbname='{Escape(database)}' options='{Escape(SessionSettings.With(known))}'";
    }

    /// <summary>The connection string for the topology's database, with the server's socket.</summary>
    public static string Address(PostgresSettings postgres) =>
        $"host='{Escape(postgres.SocketDirectory)}' port={postgres.Port} {Connection(postgres, postgres.Database)}";

    /// <summary>The psql command, as the user that owns the server.</summary>
    public static ChangingCommand Command(string user, params IEnumerable<string> arguments) =>
        new("psql", [.. arguments]) { User = user };

    private static string Escape(string value) =>
        value.Replace("\\", "\\\\", StringComparison.Ordinal).Replace("'", "\\'", StringComparison.Ordinal);
}
