using ZabbixDR.Engine.Nodes.Files;

namespace ZabbixDR.Engine.Checks.Trials;

/// <summary>How a PgBouncer with these files authenticates a client (src/client.c).</summary>
/// <param name="settings">pgbouncer.ini.</param>
/// <param name="users">The text of auth_file; null if that is not known.</param>
/// <param name="rules">The text of auth_hba_file; null if that is not known.</param>
internal sealed class PoolerFiles(PgBouncerFile settings, string? users, string? rules)
{
    public PgBouncerFile Settings => settings;

    public string Account { get; private init; } = "";

    /// <exception cref="DrException">Those of <see cref="SettingsReader.PoolerAsync"/>.</exception>
    public static Task<PoolerFiles> ReadAsync(DeploymentSession deployment, INode node, CancellationToken end) =>
        SharedReads.ReadAsync(
            (node, nameof(PoolerFiles)),
            async stop =>
            {
                var (file, unit, account) = await deployment.SettingsOf(node, stop).PoolerAsync().ConfigureAwait(false);
                var hba = AuthType(file) == "hba" ? file["auth_hba_file"] : null;
                var texts = await Task.WhenAll(TextAsync(file["auth_file"]), TextAsync(hba)).ConfigureAwait(false);
                return new PoolerFiles(file, texts[0], texts[1]) { Account = account };

                async Task<string?> TextAsync(string? path) => path is ['/', ..]
                    ? await NodeFiles.ReadTextAsync(node, path, stop, unit.User).ConfigureAwait(false) ?? ""
                    : null;
            },
            end);

    public string? SecretOf(string user) => PgBouncerUsers.SecretOf(users ?? "", user);

    /// <summary>The user with which the pooler asks its server for a client's secret; null if it does not.</summary>
    public string? AuthUser(string database, string user) =>
        SecretOf(user) is null && AuthType(settings) is not ("any" or "pam" or "ldap")
            ? settings.Database(database)?.GetValueOrDefault("auth_user") ?? settings["auth_user"]
            : null;

    public IReadOnlyList<string> Methods(string database, string user) => AuthType(settings) switch
    {
        "hba" => rules is null ? ["unknown"] : PgBouncerHba.Methods(rules, database, user),
        var method => [method],
    };

    /// <summary>Whether the pooler is certain to ask for a password before it connects to its server.</summary>
    public bool AuthenticatesAlone(string database, string user) =>
        Methods(database, user).All(ComparesPassword) && AuthUser(database, user) is null;

    /// <summary>Why the pooler would refuse a client; null if nothing is known against it.</summary>
    public string? Obstacle(string database, string user, string? password)
    {
        if (settings.Database(database) is null)
        {
            return $"[databases] has no entry for {database}";
        }

        var methods = Methods(database, user);
        if (methods.Count == 0)
        {
            return $"{settings["auth_hba_file"]} has no rule that admits {user} to {database} over TCP";
        }

        return SecretOf(user) switch
        {
            _ when users is null || !AuthenticatesAlone(database, user) => null,
            null => $"{settings["auth_file"]} has no password for {user}",
            var secret when PgBouncerUsers.IsMd5(secret) && methods.All(method => method == "scram-sha-256") =>
                $"{settings["auth_file"]} has an MD5 hash for {user}, which auth_type scram-sha-256 cannot use",
            var secret when password is not null && !PgBouncerUsers.Matches(secret, user, password) =>
                $"{settings["auth_file"]} has a password for {user} that differs from DBPassword",
            _ => null,
        };
    }

    private static string AuthType(PgBouncerFile file) => file["auth_type"]?.ToLowerInvariant() ?? "md5";

    private static bool ComparesPassword(string method) => method is "md5" or "scram-sha-256" or "plain" or "password";
}
