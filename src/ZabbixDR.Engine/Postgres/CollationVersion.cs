using System.Data.Common;
using Npgsql;

namespace ZabbixDR.Engine.Postgres;

/// <summary>The version of glibc or ICU by which text was sorted into indexes, and the one on the host.</summary>
/// <param name="Collation">A collation in it, quoted for SQL; null for the database's default.</param>
/// <param name="Recorded">The version in the catalog; null where the order depends on no library, as with C.</param>
/// <param name="Actual">The version of the host's library.</param>
internal sealed record CollationVersion(string Database, string? Collation, string? Recorded, string? Actual)
{
    private const string Reading = "Reading the versions of PostgreSQL's collations";

    // initdb imports hundreds of collations. Only those that something uses can have sorted an index.
    private const string InUse =
        """
        SELECT current_database()::text, oid::regcollation::text, collversion, pg_collation_actual_version(oid)
        FROM pg_collation
        WHERE collversion IS NOT NULL
          AND oid IN (SELECT unnest(indcollation) FROM pg_index
                      UNION SELECT refobjid FROM pg_depend WHERE refclassid = 'pg_collation'::regclass)
        """;

    private const string Defaults =
        "SELECT datname::text, NULL, datcollversion, pg_database_collation_actual_version(oid) "
        + "FROM pg_database WHERE datallowconn";

    public bool Differs => Recorded is not null && Recorded != Actual;

    /// <summary>
    /// Reads the collations that the session's database uses, and from PostgreSQL 15 on the default of each database.
    /// </summary>
    public static Task<IReadOnlyList<CollationVersion>> ReadAsync(
        PostgresSession session, CancellationToken cancellation)
    {
        var hasDefaults = ((NpgsqlConnection)session.Connection).PostgreSqlVersion.Major >= 15;
        return session.QueryAsync(
            Reading,
            hasDefaults ? $"{Defaults} UNION ALL {InUse}" : InUse,
            row => new CollationVersion(row.SafeString(0), Text(row, 1), Text(row, 2), Text(row, 3)),
            cancellation);
    }

    private static string? Text(DbDataReader row, int column) => row.IsDBNull(column) ? null : row.SafeString(column);
}
