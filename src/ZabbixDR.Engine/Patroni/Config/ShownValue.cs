namespace ZabbixDR.Engine.Patroni.Config;

/// <summary>
/// A configuration value that is safe to show: <c>***</c> replaces everything that looks like a secret.
/// </summary>
internal static partial class ShownValue
{
    private const string Hidden = "***";

    public static string Of(string key, string value)
    {
        var name = key[(key.LastIndexOf('.') + 1)..];
        return IsSecret().IsMatch(name) ? Hidden : InUrl().Replace(Assigned().Replace(value, $"$1{Hidden}"), Hidden);
    }

    [GeneratedRegex("pass|secret|token|key", RegexOptions.IgnoreCase)]
    private static partial Regex IsSecret();

    [GeneratedRegex(@"(?<=://[^/\s:@]*:)\S+(?=@)")]
    private static partial Regex InUrl();

    // PGBACKREST_REPO1_CIPHER_PASS=…, --repo1-s3-key-secret=…, password='…'
    [GeneratedRegex(
        """([\w-]*(?:pass|secret|token|key)[\w-]*\s*[=:]\s*)("[^"]*"|'[^']*'|\S+)""", RegexOptions.IgnoreCase)]
    private static partial Regex Assigned();
}
