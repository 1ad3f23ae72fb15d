using Npgsql;
using ZabbixDR.Engine.Configuration.References;

namespace ZabbixDR.Engine.Deployment;

/// <summary>The libraries that a replica needs: the preloaded ones, and those of the database's extensions.</summary>
internal static class UsedLibraries
{
    // TimescaleDB has a library for each version, which only its functions name. No function names that for
    // compressed chunks, which its Apache edition lacks. Such a chunk has columns of the type compressed_data.
    private const string Query = """
        SELECT pg_catalog.concat_ws(',', pg_catalog.current_setting('shared_preload_libraries'), (
            SELECT pg_catalog.string_agg(DISTINCT p.probin, ',')
            FROM pg_catalog.pg_proc p JOIN pg_catalog.pg_depend d ON d.objid = p.oid AND d.classid = p.tableoid
            WHERE d.deptype = 'e'), (
            SELECT pg_catalog.concat('timescaledb-tsl-', extversion) FROM pg_catalog.pg_extension
            WHERE extname = 'timescaledb' AND EXISTS (
                SELECT FROM pg_catalog.pg_attribute a JOIN pg_catalog.pg_type t ON t.oid = a.atttypid
                JOIN pg_catalog.pg_class c ON c.oid = a.attrelid
                WHERE t.typname = 'compressed_data' AND c.relname !~ '^_compressed_hypertable_')))
        WHERE pg_catalog.current_setting('dynamic_library_path') = '$libdir'
        """;

    // A policy compresses the first chunk days after compression was turned on, and every server then needs that
    // library. A primary that runs as the Apache edition compresses nothing, whatever its catalog says.
    private const string Compressor = """
        SELECT pg_catalog.concat('timescaledb-tsl-', extversion) FROM pg_catalog.pg_extension
        WHERE extname = 'timescaledb' AND extversion !~ '^[01][.]'
            AND pg_catalog.current_setting('timescaledb.license', true) = 'timescale'
            AND pg_catalog.current_setting('dynamic_library_path') = '$libdir'
        """;

    /// <summary>Whether a hypertable has compression on. The view hides that the catalog changed in 2.29.</summary>
    internal const string IsCompressionOn =
        "SELECT EXISTS (SELECT FROM timescaledb_information.hypertables WHERE compression_enabled)";

    /// <summary>Asks the primary. There are none if it searches other folders than PostgreSQL's own.</summary>
    /// <exception cref="DrException">Those of <see cref="PostgresErrors"/>.</exception>
    public static async Task<IReadOnlyList<string>> ReadAsync(
        PostgresClient postgres, INode primary, CancellationToken cancellation)
    {
        var session = await postgres.OpenAsync(primary, null, cancellation).ConfigureAwait(false);
        await using (session.ConfigureAwait(false))
        {
            try
            {
                var names = PreloadedLibraries.Split(await AskAsync(Query).ConfigureAwait(false) as string ?? "");
                return await AskAsync(Compressor).ConfigureAwait(false) is string library
                    && await AskAsync(IsCompressionOn).ConfigureAwait(false) is true
                    ? [.. names.Union([library])]
                    : names;
            }
            catch (Exception error) when (error is NpgsqlException or TimeoutException)
            {
                throw PostgresErrors.From(primary, "Reading which libraries PostgreSQL uses", error);
            }
        }

        async Task<object?> AskAsync(string query)
        {
            using var command = session.Connection.CreateCommand();
            command.CommandText = query;
            return await command.ExecuteScalarAsync(cancellation).ConfigureAwait(false);
        }
    }

    /// <summary>The libraries for compressed chunks, from the first server that answers. No file names them.</summary>
    public static async Task<IReadOnlyList<string>> FindForCompressionAsync(
        DeploymentSession deployment, INode server, CancellationToken cancellation)
    {
        foreach (var node in deployment.Nodes.With(NodeRole.Postgres).OrderBy(node => node.Name != server.Name))
        {
            // The files of a host are worth a backup also while the database is down.
            var reading = () => ReadAsync(deployment.Postgres, node, cancellation);
            if (await DrException.TryAsync(reading).ConfigureAwait(false) is ({ } names, _))
            {
                return [.. names.Where(name => name.StartsWith("timescaledb-tsl-", StringComparison.Ordinal))];
            }
        }

        return [];
    }
}
