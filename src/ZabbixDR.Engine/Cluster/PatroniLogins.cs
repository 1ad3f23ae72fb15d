using ZabbixDR.Engine.Nodes.Secrets;
using ZabbixDR.Engine.Patroni.Config;

namespace ZabbixDR.Engine.Cluster;

/// <summary>
/// Patroni's logins to PostgreSQL, with the settings that its next start reads (patroni/postgresql/config.py). An open
/// connection outlives a changed password or rule, so only a new one shows that they work.
/// </summary>
internal static class PatroniLogins
{
    private static readonly string[] s_options =
    [
        "password", "sslmode", "sslcert", "sslkey", "sslpassword", "sslrootcert", "sslcrl", "sslcrldir",
        "sslnegotiation", "gssencmode", "channel_binding",
    ];

    /// <summary>Opens a replication connection from a node to another server, as its standby would.</summary>
    /// <exception cref="DrException">Those of <see cref="ReadAsync"/>.</exception>
    public static async Task<LoginResult> TryReplicationAsync(
        DrTopology topology, INode node, DatabaseAddress source, CancellationToken cancellation)
    {
        var own = await ReadAsync(topology, node, cancellation).ConfigureAwait(false);
        return await TryReplicationAsync(own, node, source, cancellation).ConfigureAwait(false);
    }

    /// <summary>The same, with a configuration that is already read.</summary>
    public static Task<LoginResult> TryReplicationAsync(
        PatroniOnNode own, INode node, DatabaseAddress source, CancellationToken cancellation) =>
        Of(own, "replication", source, "dbname=replication replication=true")
            .TryAsync(node, "IDENTIFY_SYSTEM", cancellation);

    /// <summary>The login of one user in postgresql.authentication: superuser, replication or rewind.</summary>
    public static PsqlLogin Of(PatroniOnNode own, string user, DatabaseAddress server, string connection)
    {
        // Without a password in the configuration, libpq takes it from the unit's variables or from ~/.pgpass.
        var variables = PsqlLogin.OfLibpq(own.Variables);
        foreach (var key in s_options)
        {
            if (Setting(own, user, key) is { Length: > 0 } value)
            {
                variables[$"PG{key.Replace("_", "", StringComparison.Ordinal).ToUpperInvariant()}"] =
                    new Secret(value.Split('\n')[0]);
            }
        }

        return new PsqlLogin(own.User, server.Address, server.Port, Setting(own, user, "username"), connection)
        {
            Variables = variables,
        };
    }

    /// <summary>The address that Patroni takes for its own server, from postgresql.listen.</summary>
    public static string LocalHost(string? listen)
    {
        var colon = listen?.LastIndexOf(':') ?? -1;
        var hosts = (colon > 0 ? listen![..colon] : listen ?? "localhost").Split(',').Select(
            host => host.Trim(' ', '[', ']')).ToList();
        return hosts.Exists(host => host is "*" or "0.0.0.0" or "::" or "127.0.0.1" or "localhost")
            ? "localhost"
            : hosts[0];
    }

    /// <summary>A setting of one user. Variables such as PATRONI_REWIND_USERNAME come first.</summary>
    public static string? Setting(PatroniOnNode own, string user, string key) =>
        own.Text(user, key) ?? own.Text("postgresql", "authentication", user, key) ?? own.Text("postgresql", user, key);

    /// <summary>The connection string for the database that Patroni uses.</summary>
    public static string Database(PostgresSettings postgres, PatroniOnNode own) =>
        Psql.Connection(postgres, own.Text("postgresql", "database") ?? Psql.MaintenanceDatabase);

    /// <summary>Reads Patroni's configuration, which must exist.</summary>
    /// <exception cref="DrException"><c>PatroniFileNotFound</c>, and those of <see cref="PatroniOnNode"/>.</exception>
    public static async Task<PatroniOnNode> ReadAsync(
        DrTopology topology, INode node, CancellationToken cancellation) =>
        await new SettingsReader(topology, node, cancellation).PatroniAsync().ConfigureAwait(false)
            ?? throw PatroniFileNotFound(node);

    /// <error>Patroni's configuration file does not exist on a node.</error>
    private static DrException PatroniFileNotFound(INode node) => DrException.Of(
        DrErrorKind.Precondition,
        node.Name,
        "Reading Patroni's configuration",
        "Patroni's configuration file was not found",
        "Restore it with Restore-DrConfiguration, or correct patroni.configFile in the topology file.");
}
