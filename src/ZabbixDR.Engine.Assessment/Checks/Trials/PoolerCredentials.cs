using System.Security.Cryptography;
using System.Text;
using ZabbixDR.Engine.Nodes.Secrets;

namespace ZabbixDR.Engine.Checks.Trials;

/// <summary>
/// What PgBouncer has for one login to its server (src/proto.c). It can use a hash only if the server has the identical
/// one, and ALTER ROLE makes a new salt even for the same password. So a trial with the plain password would pass where
/// PgBouncer fails. Such a trial gets no password: it then passes only if the server asks for none.
/// </summary>
internal sealed record PoolerCredentials(string Database, string User)
{
    /// <summary>Lists each role with a digest of its secret. The secrets themselves stay on the server.</summary>
    public const string DigestQuery =
        "SELECT rolname::text, upper(encode(sha256(convert_to(coalesce(rolpassword, ''), 'UTF8')), 'hex')) "
        + "FROM pg_authid WHERE rolcanlogin";

    /// <summary>The password for the trial; null if there is none, or if it is not known.</summary>
    public Secret? Password { get; init; }

    /// <summary>Why PgBouncer cannot answer a request for a password; null if it may.</summary>
    public string? Fault { get; init; }

    /// <summary>Whether PgBouncer has the server's own MD5 hash. It can log in with that, and psql cannot.</summary>
    public bool HasValidHash { get; init; }

    /// <summary>The logins that PgBouncer makes for a client, in their order.</summary>
    public static IEnumerable<PoolerCredentials> For(
        PoolerFiles files, string database, string user, string? password, IReadOnlyDictionary<string, string> digests)
    {
        var (entry, methods) = (files.Settings.Database(database)!, files.Methods(database, user));
        if (files.AuthUser(database, user) is { } authUser)
        {
            var name = entry.GetValueOrDefault("auth_dbname") ?? files.Settings["auth_dbname"] ?? database;
            yield return Of(name, authUser, files.SecretOf(authUser), hasKeys: false);
        }

        if (entry.GetValueOrDefault("user") is { } forced)
        {
            var secret = entry.GetValueOrDefault("password") ?? files.SecretOf(forced);
            yield return Of(database, forced, secret, hasKeys: forced == user);
            yield break;
        }

        var stored = methods.Any(method => method is "pam" or "ldap") ? null : files.SecretOf(user);
        var sendsPassword = methods.Any(method => method is not ("trust" or "cert"));
        var usesScram = methods.Any(method => method is "md5" or "scram-sha-256" or "unknown");
        yield return Of(database, user, stored ?? (sendsPassword ? password : null), usesScram);

        PoolerCredentials Of(string name, string role, string? secret, bool hasKeys)
        {
            var login = new PoolerCredentials(name, role);
            if (secret is null || !(PgBouncerUsers.IsMd5(secret) || PgBouncerUsers.IsScram(secret)))
            {
                return login with { Password = secret is [_, ..] ? new Secret(secret) : null };
            }

            if (PgBouncerUsers.IsScram(secret) && !hasKeys)
            {
                return login with { Fault = $"it needs {role}'s plain-text password, and has only a SCRAM secret" };
            }

            if (digests.GetValueOrDefault(role) != Convert.ToHexString(SHA256.HashData(Encoding.UTF8.GetBytes(secret))))
            {
                return login with { Fault = $"its hashed password for {role} differs from rolpassword in pg_authid" };
            }

            var fits = password is not null && PgBouncerUsers.Matches(secret, role, password);
            return fits
                ? login with { Password = new Secret(password!) }
                : login with { HasValidHash = role != user && PgBouncerUsers.IsMd5(secret) };
        }
    }
}
