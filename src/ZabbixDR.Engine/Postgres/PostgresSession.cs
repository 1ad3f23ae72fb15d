using System.Data;
using System.Data.Common;
using Npgsql;

namespace ZabbixDR.Engine.Postgres;

/// <summary>
/// A connection to one database of the server on a node, with its resources. Disposing it leaves nothing behind, on
/// this machine or on the node.
/// </summary>
public sealed class PostgresSession : IAsyncDisposable
{
    private readonly RelayedSocket _socket;
    private readonly NpgsqlDataSource _source;
    private readonly NpgsqlConnection _connection;

    private PostgresSession(INode node, RelayedSocket socket, NpgsqlDataSource source, NpgsqlConnection connection)
    {
        Node = node;
        _socket = socket;
        _source = source;
        _connection = connection;
    }

    /// <summary>The open connection.</summary>
    public DbConnection Connection => _connection;

    /// <summary>The node of the server.</summary>
    internal INode Node { get; }

    /// <summary>Opens a read-only session.</summary>
    internal static async Task<PostgresSession> OpenAsync(
        INode node,
        PostgresSettings settings,
        string database,
        CancellationToken cancellation,
        BorrowedLogin? login = null)
    {
        var socket = await RelayedSocket.OpenAsync(node, settings, cancellation, login?.Host).ConfigureAwait(false);
        var source = DataSource(ConnectionString(socket.Directory, settings, database, node.Limits), login);
        try
        {
            var connection = await source.OpenConnectionAsync(cancellation).ConfigureAwait(false);
            return new PostgresSession(node, socket, source, connection);
        }
        catch (Exception error)
        {
            await source.DisposeAsync().ConfigureAwait(false);
            await socket.DisposeAsync().ConfigureAwait(false);
            cancellation.ThrowIfCancellationRequested();
            if (error is NpgsqlException or TimeoutException)
            {
                var role = login?.Role ?? settings.Reader;
                throw PostgresErrors.From(node, $"Opening database {database} as {role}", error);
            }

            throw;
        }
    }

    /// <summary>
    /// Reads a table that may belong to any role. With SELECT, a superuser would run functions that the owner put into
    /// an index or a view. COPY plans no query and refuses views.
    /// </summary>
    /// <param name="table">The table with its schema.</param>
    /// <param name="columns">The columns, in the order in which <paramref name="read"/> reads them.</param>
    /// <param name="read">Reads one row.</param>
    /// <exception cref="DrException">Those of <see cref="PostgresErrors.From"/>.</exception>
    internal async Task<IReadOnlyList<T>> CopyAsync<T>(
        string table, string columns, Func<NpgsqlBinaryExporter, T> read, CancellationToken cancellation)
    {
        try
        {
            var rows = new List<T>();
            var copy = $"COPY {table} ({columns}) TO STDOUT (FORMAT binary)";
            var exporter = await _connection.BeginBinaryExportAsync(copy, cancellation).ConfigureAwait(false);
            await using (exporter.ConfigureAwait(false))
            {
                while (await exporter.StartRowAsync(cancellation).ConfigureAwait(false) >= 0)
                {
                    rows.Add(read(exporter));
                }
            }

            return rows;
        }
        catch (Exception error) when (IsFailure(error))
        {
            cancellation.ThrowIfCancellationRequested();
            throw PostgresErrors.From(Node, $"Reading table {SafeText.Of(table)}", error);
        }
    }

    /// <summary>Runs a query.</summary>
    /// <param name="tried">Its purpose, for errors.</param>
    /// <param name="read">Reads one row.</param>
    /// <param name="values">The values of $1, $2 and so on.</param>
    /// <exception cref="DrException">Those of <see cref="PostgresErrors.From"/>.</exception>
    internal async Task<IReadOnlyList<T>> QueryAsync<T>(
        string tried, string query, Func<DbDataReader, T> read, CancellationToken cancellation, params string[] values)
    {
        try
        {
            using var command = _connection.CreateCommand();
            command.CommandText = query;
            command.Parameters.AddRange(Array.ConvertAll(values, value => new NpgsqlParameter { Value = value }));
            var rows = new List<T>();
            var reader = await command.ExecuteReaderAsync(cancellation).ConfigureAwait(false);
            await using (reader.ConfigureAwait(false))
            {
                while (await reader.ReadAsync(cancellation).ConfigureAwait(false))
                {
                    rows.Add(read(reader));
                }
            }

            return rows;
        }
        catch (Exception error) when (IsFailure(error))
        {
            cancellation.ThrowIfCancellationRequested();
            throw PostgresErrors.From(Node, tried, error);
        }
    }

    /// <inheritdoc/>
    public async ValueTask DisposeAsync()
    {
        await _connection.DisposeAsync().ConfigureAwait(false);
        await _source.DisposeAsync().ConfigureAwait(false);
        await _socket.DisposeAsync().ConfigureAwait(false);
    }

    // Npgsql closes a connection that has broken, and then reports each use of it as a programming error.
    private bool IsFailure(Exception error) => error is NpgsqlException or TimeoutException
        || (error is InvalidOperationException or IOException && _connection.State != ConnectionState.Open);

    private static NpgsqlDataSource DataSource(string connection, BorrowedLogin? login)
    {
        var builder = new NpgsqlDataSourceBuilder(connection);
        // Only built-in types are read, so the driver need not query the server for other types first.
        builder.ConfigureTypeLoading(types => types.EnableTypeLoading(false));
        if (login is not null)
        {
            Borrow(builder, login);
        }

        return builder.Build();
    }

    // A hostssl rule needs TLS. SSH already protects the connection, which never leaves the server's node.
    private static void Borrow(NpgsqlDataSourceBuilder builder, BorrowedLogin login)
    {
        var connection = builder.ConnectionStringBuilder;
        connection.Username = login.Role;
        if (login.Password?.Reveal() is [_, ..] password)
        {
            (connection.Password, connection.RequireAuth) = (password, "None,Password,MD5,ScramSHA256");
        }

        if (login.Host is not null)
        {
            connection.SslMode = SslMode.Prefer;
            builder.UseSslClientAuthenticationOptionsCallback(tls =>
                (tls.TargetHost, tls.ClientCertificates, tls.ClientCertificateContext) = (login.Host, null, null));
        }
    }

    // The client's limits are higher than the server's, so that the server's own message is shown.
    // The server gets no password: Npgsql would otherwise send the operator's from PGPASSWORD or .pgpass.
    private static string ConnectionString(
        string directory, PostgresSettings settings, string database, AnswerLimits limits)
    {
        const int NpgsqlMaximum = 1024;
        var builder = new NpgsqlConnectionStringBuilder
        {
            Host = directory,
            Port = settings.Port,
            Username = settings.Reader,
            Database = database,
            ApplicationName = "zabbixdr",
            Options = SessionSettings.With(
                "default_transaction_read_only=on", "statement_timeout=30s", "lock_timeout=10s"),
            Timezone = "UTC",
            ClientEncoding = "UTF8",
            RequireAuth = "None",
            SslMode = SslMode.Disable,
            GssEncryptionMode = GssEncryptionMode.Disable,
            Pooling = false,
            Enlist = false,
            Timeout = Math.Min((int)limits.Client.TotalSeconds, NpgsqlMaximum),
            CommandTimeout = (int)limits.Scale(TimeSpan.FromSeconds(40)).TotalSeconds,
        };
        return builder.ConnectionString;
    }
}
