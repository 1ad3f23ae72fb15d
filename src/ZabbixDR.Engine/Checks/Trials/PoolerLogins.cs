using ZabbixDR.Engine.Nodes;
using ZabbixDR.Engine.Nodes.Files;
using ZabbixDR.Engine.Nodes.Secrets;
using ZabbixDR.Engine.Observation;
using ZabbixDR.Engine.Postgres;
using ZabbixDR.Engine.Zabbix;

namespace ZabbixDR.Engine.Checks.Trials;

/// <summary>
/// What a pooler does for Zabbix after its next start. The running one has its old files, and keeps its connections to
/// the server for minutes.
/// </summary>
internal static class PoolerLogins
{
    public static async Task<LoginTrial> TryAsync(
        DeploymentState state, INode node, ServerReading server, ZabbixStartup zabbix, CancellationToken stop)
    {
        var pooler = state.Topology.Pooler!;
        var trial = new LoginTrial(
            $"PgBouncer's next login for Zabbix to PostgreSQL on {node.Name}",
            $"Correct the role's password, {pooler.ConfigFile}, its auth_file, or pg_hba.conf on {node.Name}.")
        {
            Down = NodeTrials.WhyDown(state, server),
            IsOptional = zabbix.Databases.All(used => used.Port == state.Topology.Postgres!.Port),
        };
        if (trial.Down is not null)
        {
            return trial;
        }

        try
        {
            var (file, unit, account) = await ServiceFiles.PoolerAsync(pooler, node, stop).ConfigureAwait(false);
            var users = file["auth_file"] is ['/', ..] path
                ? await NodeFiles.ReadTextAsync(node, path, stop, unit.User).ConfigureAwait(false) ?? ""
                : null;
            if (Obstacle(file, users, zabbix["DBName"], zabbix["DBUser"], zabbix["DBPassword"]) is { } obstacle)
            {
                return trial with { Result = new(LoginOutcome.Refused, obstacle) };
            }

            if (Login(file, account, zabbix) is not { } login)
            {
                return trial with { Obstacle = "Zabbix's configuration has no DBName" };
            }

            // The server may ask for no password. If it does, the pooler has one that is not known here.
            trial = await trial.RunAsync(() => login.TryAsync(node, "SELECT 1", stop)).ConfigureAwait(false);
            return trial.Result!.Text.Contains("no password supplied", StringComparison.Ordinal)
                ? trial with { Obstacle = "its password is neither DBPassword nor in [databases]" }
                : trial;
        }
        catch (DrException failure)
        {
            return trial with { Down = failure.Finding };
        }
    }

    /// <summary>Why a pooler with these files would refuse a client; null if nothing is known against it.</summary>
    internal static string? Obstacle(
        PgBouncerFile file, string? users, string? database, string? user, string? password)
    {
        var entry = database is null ? null : file.Database(database);
        if (database is not null && entry is null)
        {
            return $"[databases] has no entry for {database}";
        }

        if (users is null || user is null || password is null || !ChecksPasswords(file))
        {
            return null;
        }

        if (file["auth_type"] == "scram-sha-256" && PgBouncerUsers.HasMd5Hash(users, user))
        {
            return $"{file["auth_file"]} has an MD5 hash for {user}, which auth_type scram-sha-256 cannot use";
        }

        var asksServer = file["auth_user"] is not null || entry?.ContainsKey("auth_user") is true;
        return PgBouncerUsers.HasPassword(users, user, password) switch
        {
            false => $"{file["auth_file"]} has another password for {user} than DBPassword",
            null when !asksServer => $"{file["auth_file"]} has no password for {user}",
            _ => null,
        };
    }

    private static bool ChecksPasswords(PgBouncerFile file) =>
        file["auth_type"] is null or "md5" or "scram-sha-256" or "plain";

    private static PsqlLogin? Login(PgBouncerFile file, string account, ZabbixStartup zabbix)
    {
        if (zabbix["DBName"] is not { } name || file.Database(name) is not { } entry)
        {
            return null;
        }

        var passesOn = !entry.ContainsKey("user") && ChecksPasswords(file);
        var variables = new Dictionary<string, string?>
        {
            ["PGPASSWORD"] = entry.GetValueOrDefault("password") ?? (passesOn ? zabbix["DBPassword"] : null),

            // Unlike libpq, PgBouncer does not read ~/.pgpass.
            ["PGPASSFILE"] = "/nonexistent",
            ["PGDATABASE"] = entry.GetValueOrDefault("dbname", name),
            ["PGSSLMODE"] = file["server_tls_sslmode"],
            ["PGSSLROOTCERT"] = file["server_tls_ca_file"],
            ["PGSSLCERT"] = file["server_tls_cert_file"],
            ["PGSSLKEY"] = file["server_tls_key_file"],
        };
        var port = ushort.TryParse(entry.GetValueOrDefault("port"), out var set) ? set : 5432;
        var user = entry.GetValueOrDefault("user") ?? zabbix["DBUser"];
        return new PsqlLogin(account, entry.GetValueOrDefault("host"), port, user, "")
        {
            Variables = variables.Where(one => one.Value is not null)
                .ToDictionary(one => one.Key, one => new Secret(one.Value!)),
        };
    }
}
