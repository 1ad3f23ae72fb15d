using System.Diagnostics.CodeAnalysis;
using System.Security.Cryptography;

namespace ZabbixDR.Engine.Postgres;

/// <summary>PgBouncer's auth_file. The running process keeps the users that it has loaded until a reload.</summary>
internal static partial class PgBouncerUsers
{
    public static bool IsMd5(string secret) => Md5().IsMatch(secret);

    public static bool IsScram(string secret) => Scram().IsMatch(secret);

    /// <summary>The password of a user, plain or hashed; null without the user.</summary>
    public static string? SecretOf(string text, string user) =>
        Entries(text).FirstOrDefault(entry => entry.User == user).Secret;

    /// <summary>Each user with the password of its last line, which is the one that counts.</summary>
    public static IEnumerable<(string User, string Secret)> Entries(string text)
    {
        return Entry().Matches(text).GroupBy(found => Field(found, 1), (user, lines) => (user, Field(lines.Last(), 2)));

        static string Field(Match found, int number) =>
            found.Groups[number].Value.Replace("\"\"", "\"", StringComparison.Ordinal);
    }

    [SuppressMessage("Security", "CA5351", Justification = "The file may have PostgreSQL's MD5 hashes.")]
    public static bool Matches(string secret, string user, string password)
    {
        if (Scram().Match(secret) is { Success: true } scram)
        {
            // RFC 5802, section 3: ServerKey.
            var salted = Rfc2898DeriveBytes.Pbkdf2(
                password.Normalize(NormalizationForm.FormKC),
                Convert.FromBase64String(scram.Groups["salt"].Value),
                int.Parse(scram.Groups["rounds"].Value, CultureInfo.InvariantCulture),
                HashAlgorithmName.SHA256,
                SHA256.HashSizeInBytes);
            return Convert.ToBase64String(HMACSHA256.HashData(salted, "Server Key"u8)) == scram.Groups["key"].Value;
        }

        var md5 = Convert.ToHexString(MD5.HashData(Encoding.UTF8.GetBytes(password + user)));
        return secret == password || secret.Equals($"md5{md5}", StringComparison.OrdinalIgnoreCase);
    }

    [GeneratedRegex("""^[ \t]*"((?:[^"\n]|"")*)"[ \t]+"((?:[^"\n]|"")*)["]""", RegexOptions.Multiline)]
    private static partial Regex Entry();

    [GeneratedRegex("^md5[0-9a-f]{32}$")]
    private static partial Regex Md5();

    [GeneratedRegex(@"^SCRAM-SHA-256\$(?<rounds>[1-9][0-9]{0,5}):(?<salt>[A-Za-z0-9+/=]+)\$[^:]+:(?<key>.+)$")]
    private static partial Regex Scram();
}
