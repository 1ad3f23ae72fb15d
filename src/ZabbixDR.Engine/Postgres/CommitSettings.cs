namespace ZabbixDR.Engine.Postgres;

/// <summary>The places where a server sets synchronous_commit for one database.</summary>
/// <param name="OfServer">The value of the configuration files.</param>
/// <param name="Overrides">Those of ALTER ROLE and ALTER DATABASE, the one that wins first.</param>
/// <param name="Connected">The roles that are connected to the database now.</param>
internal sealed record CommitSettings(
    string OfServer, IReadOnlyList<CommitOverride> Overrides, IReadOnlyList<string> Connected)
{
    private const string Tried = "Reading synchronous_commit";

    // A setting of our own role or database hides the server's value.
    private const string ServerQuery =
        """
        SELECT setting FROM pg_settings
        WHERE name = 'synchronous_commit' AND source NOT IN ('database', 'user', 'database user')
        """;

    private const string FilesQuery =
        "SELECT setting FROM pg_file_settings WHERE lower(name) = 'synchronous_commit' ORDER BY seqno DESC";

    // The order of src/backend/utils/init/postinit.c, process_settings.
    private const string OverridesQuery =
        """
        SELECT coalesce(rolname::text, ''), setdatabase <> 0, split_part(setting, '=', 2)
        FROM pg_db_role_setting LEFT JOIN pg_roles ON pg_roles.oid = setrole, unnest(setconfig) setting
        WHERE split_part(lower(setting), '=', 1) = 'synchronous_commit'
            AND (setdatabase = 0 OR setdatabase = (SELECT oid FROM pg_database WHERE datname::text = $1))
        ORDER BY setrole = 0, setdatabase = 0, 1
        """;

    private const string ConnectedQuery =
        """
        SELECT DISTINCT usename::text FROM pg_stat_activity
        WHERE datname::text = $1 AND backend_type = 'client backend' AND application_name <> 'zabbixdr' ORDER BY 1
        """;

    /// <summary>Whether a commit waits for the synchronous standbys with this value.</summary>
    public static bool Waits(string value) =>
        value.ToLowerInvariant() is "on" or "true" or "yes" or "1" or "remote_write" or "remote_apply";

    /// <summary>Reads the settings through a session in any database.</summary>
    /// <exception cref="DrException">Those of <see cref="PostgresErrors.From"/>.</exception>
    public static async Task<CommitSettings> ReadAsync(
        PostgresSession session, string database, CancellationToken cancellation)
    {
        var server = await TextsAsync(ServerQuery).ConfigureAwait(false);
        server = server.Count > 0 ? server : await TextsAsync(FilesQuery).ConfigureAwait(false);
        var overrides = await session.QueryAsync(
            Tried,
            OverridesQuery,
            row => new CommitOverride(row.SafeString(0), row.GetBoolean(1), row.SafeString(2)),
            cancellation,
            database).ConfigureAwait(false);
        var connected = await TextsAsync(ConnectedQuery, database).ConfigureAwait(false);
        return new CommitSettings(server is [var value, ..] ? value : "on", overrides, connected);

        Task<IReadOnlyList<string>> TextsAsync(string query, params string[] values) =>
            session.QueryAsync(Tried, query, row => row.SafeString(0), cancellation, values);
    }

    /// <summary>The value with which a role's connections begin, and where it is set.</summary>
    public (string Value, string Place) For(string role) =>
        Overrides.FirstOrDefault(one => one.Role.Length == 0 || one.Role == role) switch
        {
            null => (OfServer, "in the server's configuration"),
            { Role: "", IsOfDatabase: true } one => (one.Value, "for the database (ALTER DATABASE)"),
            { Role: "" } one => (one.Value, "for all roles (ALTER ROLE ALL)"),
            var one => (one.Value, $"for the role {role} (ALTER ROLE)"),
        };
}

/// <summary>A value of synchronous_commit in pg_db_role_setting.</summary>
/// <param name="Role">The role; empty for all.</param>
/// <param name="IsOfDatabase">Whether it applies to this database only.</param>
internal sealed record CommitOverride(string Role, bool IsOfDatabase, string Value);
