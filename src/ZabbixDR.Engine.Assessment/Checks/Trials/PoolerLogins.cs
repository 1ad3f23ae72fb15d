using ZabbixDR.Engine.Nodes.Secrets;
using ZabbixDR.Engine.Zabbix;

namespace ZabbixDR.Engine.Checks.Trials;

/// <summary>
/// What a pooler does for Zabbix after its next start. The running one has its old files, and keeps its connections to
/// the server for minutes.
/// </summary>
internal static class PoolerLogins
{
    public const string CopySecret = "If auth_file has hashes, copy the role's rolpassword from pg_authid to it on "
        + "each server, and reload PgBouncer. ALTER ROLE changes that secret even for the same password.";

    /// <summary>Checks the files, and then logs in, unless PostgreSQL has just rejected Zabbix's password.</summary>
    public static async Task<LoginTrial> TryAsync(
        DeploymentSession deployment,
        DeploymentState state,
        INode node,
        ZabbixStartup zabbix,
        string? rejection,
        CancellationToken stop)
    {
        var pooler = state.Topology.Pooler!;
        var trial = new LoginTrial(
            $"PgBouncer's next login for Zabbix to PostgreSQL on {node.Name}",
            $"Correct {pooler.ConfigFile}, the files that it names, or pg_hba.conf on {node.Name}. {CopySecret}")
        {
            Down = NodeTrials.WhyDown(state, state.Server(node.Name)),
            IsOptional = zabbix.Databases.All(used => used.Port == state.Topology.Postgres!.Port),
            Obstacle = zabbix["DBName"] is null ? "Zabbix's configuration has no DBName" : null,
            Verifies = new(CapabilityKind.ZabbixLogin, node.Name),
        };
        if (trial.Down is not null || zabbix["DBName"] is not { } database)
        {
            return trial;
        }

        try
        {
            var (user, password) = (zabbix.DatabaseUser, zabbix["DBPassword"]);
            var files = await PoolerFiles.ReadAsync(deployment, node, stop).ConfigureAwait(false);
            if (files.Obstacle(database, user, password) is { } obstacle)
            {
                return trial with { Result = new(LoginOutcome.Refused, obstacle) };
            }

            var digests = await SharedReads.ReadAsync(
                (node, nameof(PoolerCredentials)),
                token => deployment.Postgres.GetPairsAsync(node, [PoolerCredentials.DigestQuery], token),
                stop).ConfigureAwait(false);
            foreach (var credentials in PoolerCredentials.For(files, database, user, password, digests.ToDictionary()))
            {
                trial = trial with { Result = null, Down = credentials.Password is null ? null : rejection };
                trial = await LogInAsync(trial, node, files, credentials, stop).ConfigureAwait(false);
                if (!trial.IsAccepted)
                {
                    break;
                }
            }

            return trial;
        }
        catch (DrException failure)
        {
            return trial with { Result = null, Down = NotTried.Of(failure), IsUnread = true };
        }
    }

    /// <summary>The login as PgBouncer makes it; null if [databases] has no entry for it.</summary>
    internal static PsqlLogin? Login(PoolerFiles files, PoolerCredentials credentials)
    {
        var file = files.Settings;
        if (file.Database(credentials.Database) is not { } entry)
        {
            return null;
        }

        var variables = new Dictionary<string, string?>
        {
            ["PGPASSWORD"] = credentials.Password?.Reveal(),

            // Unlike libpq, PgBouncer does not read ~/.pgpass.
            ["PGPASSFILE"] = "/nonexistent",
            ["PGDATABASE"] = entry.GetValueOrDefault("dbname", credentials.Database),
            ["PGSSLMODE"] = file["server_tls_sslmode"]?.ToLowerInvariant(),
            ["PGSSLROOTCERT"] = file["server_tls_ca_file"],
            ["PGSSLCERT"] = file["server_tls_cert_file"],
            ["PGSSLKEY"] = file["server_tls_key_file"],
        };

        // Without a host, PgBouncer looks for the server's socket beside its own (src/objects.c).
        var host = entry.GetValueOrDefault("host") ?? file["unix_socket_dir"] ?? "/tmp";
        var port = ushort.TryParse(entry.GetValueOrDefault("port"), out var set) ? set : 5432;
        return new PsqlLogin(files.Account, host, port, credentials.User, "")
        {
            Variables = variables.Where(one => one.Value is not null)
                .ToDictionary(one => one.Key, one => new Secret(one.Value!)),
        };
    }

    internal static async Task<LoginTrial> LogInAsync(
        LoginTrial trial, INode node, PoolerFiles files, PoolerCredentials credentials, CancellationToken stop)
    {
        if (Login(files, credentials) is not { } login)
        {
            return Refused($"[databases] has no entry for {credentials.Database}");
        }

        trial = await trial.RunAsync(() => login.TryAsync(node, "SELECT 1", stop)).ConfigureAwait(false);
        if (trial.Result is not { LacksPassword: true })
        {
            return trial;
        }

        if (credentials.HasValidHash)
        {
            return trial with { Result = new(LoginOutcome.Accepted, "") };
        }

        return credentials.Fault is { } fault
            ? Refused(fault)
            : trial with { Obstacle = $"neither DBPassword nor its files have the password of {credentials.User}" };

        LoginTrial Refused(string why) => trial with { Result = new(LoginOutcome.Refused, why) };
    }
}
