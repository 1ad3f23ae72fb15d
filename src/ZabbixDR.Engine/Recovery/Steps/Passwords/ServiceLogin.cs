using ZabbixDR.Engine.Cluster;
using ZabbixDR.Engine.Nodes.Secrets;
using ZabbixDR.Engine.Zabbix;

namespace ZabbixDR.Engine.Recovery.Steps.Passwords;

/// <summary>A login to PostgreSQL, as the configuration of a service has it.</summary>
/// <param name="Source">The service and its node.</param>
/// <param name="Role">The database role.</param>
/// <param name="Password">Plain, or a hash from a pooler's auth_file; null if the configuration has none.</param>
/// <param name="IsRequired">Whether the service certainly fails without the role.</param>
internal sealed record ServiceLogin(string Source, string Role, Secret? Password, bool IsRequired)
{
    private static readonly string[] s_patroniUsers = ["superuser", "replication", "rewind"];

    public static async Task<ServiceLogin[]> OfPatroniAsync(DrTopology topology, INode node, CancellationToken stop)
    {
        var own = await PatroniLogins.ReadAsync(topology, node, stop).ConfigureAwait(false);
        return
        [
            .. from user in s_patroniUsers
               let role = PatroniLogins.Setting(own, user, "username")
               where role is not null
               let password = SecretOf(PatroniLogins.Setting(own, user, "password"))
               select new ServiceLogin($"Patroni on {node.Name}", role, password, IsRequired: user != "rewind"),
        ];
    }

    /// <summary>The login of a Zabbix server, and those that the pooler of a database server makes for it.</summary>
    public static async Task<ServiceLogin[]> OfZabbixAsync(
        DrTopology topology, INode node, INode server, CancellationToken stop)
    {
        var zabbix = await new SettingsReader(topology, node, stop).ZabbixAsync().ConfigureAwait(false);
        if (zabbix.UsesVault)
        {
            throw PasswordInVault(node);
        }

        var password = SecretOf(zabbix["DBPassword"] ?? zabbix.Unit.Variables.GetValueOrDefault("PGPASSWORD"));
        var own = new ServiceLogin($"Zabbix on {node.Name}", zabbix.DatabaseUser, password, IsRequired: true);
        return topology.Pooler is not null && zabbix.Databases.Any(used => used.Port != topology.Postgres!.Port)
            ? await own.ThroughAsync(topology, server, zabbix, stop).ConfigureAwait(false)
            : [own];
    }

    /// <summary>Whether the login works if the role has this password or hash.</summary>
    public bool WorksWith(string stored) => PgBouncerUsers.Matches(stored, Role, Password!.Reveal())
        || stored == Password.Reveal();

    // An entry of [databases] may have a user and a password of its own. PostgreSQL then never sees those of Zabbix.
    private async Task<ServiceLogin[]> ThroughAsync(
        DrTopology topology, INode node, ZabbixStartup zabbix, CancellationToken stop)
    {
        var (file, unit, _) = await new SettingsReader(topology, node, stop).PoolerAsync().ConfigureAwait(false);
        var users = file["auth_file"] is ['/', ..] path
            ? await NodeFiles.ReadTextAsync(node, path, stop, unit.User).ConfigureAwait(false) ?? ""
            : "";
        var entry = file.Database(zabbix["DBName"] ?? Role) ?? new Dictionary<string, string>();
        ServiceLogin[] logins = entry.TryGetValue("user", out var forced)
            ? [Of(forced, entry.GetValueOrDefault("password"))]
            : [this, Of(Role)];
        return (entry.GetValueOrDefault("auth_user") ?? file["auth_user"]) is { } asking
            ? [.. logins, Of(asking) with { IsRequired = false }]
            : logins;

        ServiceLogin Of(string role, string? password = null) => new(
            $"PgBouncer on {node.Name}",
            role,
            SecretOf(password ?? PgBouncerUsers.SecretOf(users, role)),
            IsRequired: true);
    }

    private static Secret? SecretOf(string? text) => text is { Length: > 0 } ? new(text) : null;

    /// <error>Zabbix takes its database login from a vault, which the module does not read.</error>
    private static DrException PasswordInVault(INode node) => DrException.Of(
        DrErrorKind.Precondition,
        node.Name,
        "Reading Zabbix's database login",
        "it is in a vault (VaultDBPath)",
        "Set the role's password with ALTER ROLE.");
}
