namespace ZabbixDR.Engine.Zabbix;

/// <summary>
/// The software with which one server would run Zabbix's database. Replication copies the data, and not the packages.
/// </summary>
/// <param name="Extensions">The database's extensions.</param>
/// <param name="License">The edition of TimescaleDB; empty without it.</param>
internal sealed record DatabaseSoftware(IReadOnlyList<PgExtension> Extensions, string License)
{
    // TimescaleDB loads the library of the installed version with a session's first query, and fails without it.
    private const string Query =
        """
        SELECT extname::text, extversion, default_version, coalesce(current_setting('timescaledb.license', true), '')
        FROM pg_extension LEFT JOIN pg_available_extensions ON name = extname ORDER BY 1
        """;

    /// <summary>Reads it through a session in Zabbix's database.</summary>
    /// <exception cref="DrException">Those of <see cref="PostgresErrors.From"/>.</exception>
    public static async Task<DatabaseSoftware> ReadAsync(PostgresSession session, CancellationToken cancellation)
    {
        var rows = await session.QueryAsync(
            $"A query in database {session.Connection.Database}",
            Query,
            row => (
                Extension: new PgExtension(
                    row.SafeString(0), row.SafeString(1), row.IsDBNull(2) ? null : row.SafeString(2)),
                License: row.SafeString(3)),
            cancellation).ConfigureAwait(false);
        var license = rows.FirstOrDefault(row => row.Extension.Name == "timescaledb").License;
        return new DatabaseSoftware([.. rows.Select(row => row.Extension)], license ?? "");
    }

    /// <summary>Reads it on a node.</summary>
    /// <exception cref="DrException">Those of <see cref="PostgresClient"/>.</exception>
    public static Task<DatabaseSoftware> ReadAsync(
        PostgresClient postgres, INode node, CancellationToken cancellation) =>
        postgres.ReadInDatabaseAsync(node, session => ReadAsync(session, cancellation), cancellation);

    /// <summary>
    /// Why a standby could not serve Zabbix as the primary does, as a clause; null if nothing is known against it.
    /// </summary>
    public static string? Against(Fact<DatabaseSoftware> standby, DatabaseSoftware? primary)
    {
        if (standby.Unknown is { Id: "PostgresQueryFailed" } failure)
        {
            return failure.Finding;
        }

        if (standby.Value is not { } own || primary is null)
        {
            return null;
        }

        var differences =
            from theirs in primary.Extensions
            join ours in own.Extensions on theirs.Name equals ours.Name
            where theirs.Packaged is not null && ours.Packaged != theirs.Packaged && ours.Packaged != ours.Version
            select $"its package of {ours.Name} is {ours.Packaged ?? "missing"}, and the database has {ours.Version}";

        // The Apache edition shows compressed chunks as empty, without an error.
        var isLesser = primary.License == "timescale" && own.License == "apache";
        return differences.FirstOrDefault()
            ?? (isLesser ? "timescaledb.license is apache there, and timescale on the primary" : null);
    }
}

/// <summary>An extension of a database.</summary>
/// <param name="Version">The version that the database has.</param>
/// <param name="Packaged">The version of the package on this server; null if there is none.</param>
internal sealed record PgExtension(string Name, string Version, string? Packaged);
