using ZabbixDR.Engine.Nodes.Secrets;

namespace ZabbixDR.Engine.Postgres;

/// <summary>The password hashes of a running server, by which a password can be verified without a login.</summary>
internal static class RoleHashes
{
    private const string Query =
        "SELECT rolname::text, rolpassword FROM pg_catalog.pg_authid WHERE rolpassword IS NOT NULL";

    /// <exception cref="DrException">Those of <see cref="PostgresErrors"/>.</exception>
    public static async Task<IReadOnlyDictionary<string, Secret>> ReadAsync(
        PostgresClient postgres, INode server, CancellationToken cancellation)
    {
        var session = await postgres.OpenAsync(server, Psql.MaintenanceDatabase, cancellation).ConfigureAwait(false);
        await using (session.ConfigureAwait(false))
        {
            var roles = await session.QueryAsync(
                "Reading the roles", Query, row => (row.GetString(0), new Secret(row.GetString(1))), cancellation)
                .ConfigureAwait(false);
            return roles.ToDictionary();
        }
    }
}
