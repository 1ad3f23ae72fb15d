using System.Data.Common;

namespace ZabbixDR.Engine.Postgres;

/// <summary>The segments that a primary has closed without a stop in between, as far as pg_wal still shows.</summary>
/// <param name="StartedAt">The start of the server.</param>
/// <param name="From">The start of the count: that of the server, or later if segments have been recycled.</param>
/// <param name="Segments">The number of segments closed since then.</param>
internal sealed record WalSinceStart(DateTimeOffset StartedAt, DateTimeOffset From, long Segments)
{
    // Recycled segments have future names. After a promotion, one number has files of two timelines.
    private const string Query =
        """
        WITH closed AS (
            SELECT max(modification) AS at FROM pg_ls_waldir()
            WHERE name ~ '^[0-9A-F]{24}$'
              AND substr(name, 9) COLLATE "C" < substr(pg_walfile_name(pg_current_wal_lsn()), 9)
            GROUP BY substr(name, 9))
        SELECT pg_postmaster_start_time(), since, (SELECT count(*) FROM closed WHERE at > since)
        FROM (SELECT greatest(min(at), pg_postmaster_start_time()) AS since FROM closed) AS sample
        """;

    /// <summary>Reads it on the primary.</summary>
    /// <exception cref="DrException">Those of <see cref="PostgresClient"/>.</exception>
    public static Task<WalSinceStart> ReadAsync(
        PostgresClient postgres, INode node, CancellationToken cancellation) =>
        postgres.ReadOneAsync(node, "Listing pg_wal", Query, Of, cancellation);

    private static WalSinceStart Of(DbDataReader row) => new(
        new DateTimeOffset(row.GetDateTime(0), TimeSpan.Zero),
        new DateTimeOffset(row.GetDateTime(1), TimeSpan.Zero),
        row.GetInt64(2));
}
