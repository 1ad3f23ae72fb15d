namespace ZabbixDR.Engine.Postgres;

/// <summary>
/// The settings of every session, through psql or Npgsql. They are sent with the login, so they override those of the
/// cluster, the database and the role. Any role may set them.
/// </summary>
internal static class SessionSettings
{
    private static readonly string[] s_common =
    [
        // In any other schema, a database's owner can create functions with known names, and a superuser would run
        // them. A role would take the superuser's privileges away.
        "search_path=pg_catalog", "role=none",

        // The meaning of statements.
        "standard_conforming_strings=on", "array_nulls=on", "transform_null_equals=off", "xmloption=content",

        // The text of answers.
        "client_encoding=UTF8", "TimeZone=UTC", "DateStyle=ISO,MDY", "IntervalStyle=postgres", "extra_float_digits=3",
        "bytea_output=hex", "lc_monetary=C", "quote_all_identifiers=off", "client_min_messages=warning",

        // A standby refuses serializable transactions.
        @"default_transaction_isolation=read\ committed", "default_transaction_deferrable=off",
        "idle_in_transaction_session_timeout=0", "exit_on_error=off",
    ];

    /// <summary>The value of the connection parameter <c>options</c>, with further settings.</summary>
    public static string With(params IEnumerable<string> settings) =>
        string.Join(' ', s_common.Concat(settings).Select(setting => $"-c{setting}"));
}
