namespace ZabbixDR.Engine.PgBackRest;

/// <summary>Recognises the causes in pgBackRest's messages, and makes these messages safe to show.</summary>
internal static partial class PgBackRestText
{
    private const string KeyElement = "AWSAccessKeyId";

    // ssh begins its warning of a changed key with a line of @.
    public static bool IsOfHostKey(string text) => Has(text, "Host key verification failed") || Has(text, "@@@@");

    public static bool IsNotGranted(string text) => Has(text, "tls protocol") && Has(text, "access denied");

    /// <summary>
    /// Whether files are missing that every repository has. Then its storage is missing, or another storage is mounted.
    /// </summary>
    public static bool IsGone(string text) =>
        Has(text, "unable to load info file") || Has(text, "unable to open missing file");

    // With a wrong passphrase, decryption mostly fails at the padding. If the padding fits by chance, the result is not
    // a valid configuration file.
    public static bool IsUndeciphered(string text) =>
        Has(text, "CryptoError") || Has(text, "key/value found outside of section") || Has(text, "cipher header");

    // pgBackRest reports these as CryptoError too (src/common/io/tls).
    public static bool IsOfTls(string text) => Has(text, "CA certificate location")
        || Has(text, "unable to verify certificate") || Has(text, "in certificate common name");

    public static bool IsRefused(string text) =>
        Has(text, "HTTP request failed with 401") || Has(text, "HTTP request failed with 403");

    public static bool IsSilent(string text) =>
        Has(text, "timeout after") || Has(text, "HostConnectError") || Has(text, "ServiceError");

    public static bool Has(string text, string part) => text.Contains(part, StringComparison.OrdinalIgnoreCase);

    // src/postgres/interface.c. Error 046 has other causes too.
    public static bool IsOfPostgresVersion(string text) =>
        Has(text, "unexpected control version") || Has(text, "unexpected WAL magic");

    /// <summary>
    /// The text as <see cref="Legible"/>, and without the headers of HTTP, the undecrypted lines that pgBackRest
    /// quotes after a wrong passphrase, and the access key that an object store repeats when it rejects a request
    /// (Amazon S3 API reference, InvalidAccessKeyId).
    /// </summary>
    public static string Printable(string text)
    {
        var shown = Undeciphered().Replace(Headers().Replace(text, ""), "$1");
        var hasKey = shown.Contains(KeyElement, StringComparison.Ordinal);
        return Legible(hasKey ? RepeatedKey().Replace(shown, "$1(secret)") : shown);
    }

    /// <summary>The text without characters that break a terminal or a JSON reader.</summary>
    public static string Legible(string text) => SafeText.Of(text).Replace('\uFFFD', '?');

    // httpRequestError in src/common/io/http/request.c.
    [GeneratedRegex(@"\*\*\* (Request|Response) Headers \*\*\*:(\s+[a-z0-9-]+: .*)*\s*")]
    private static partial Regex Headers();

    [GeneratedRegex($"(<{KeyElement}>)[^<]*")]
    private static partial Regex RepeatedKey();

    // pgBackRest's src/common/ini.c quotes the line. The next message begins on a new line with an error name or a
    // hint.
    [GeneratedRegex(
        @"(key/value found outside of section at line [0-9]+): .*?(?=\n[A-Z][A-Za-z]+Error: |\nHINT: |$)",
        RegexOptions.Singleline)]
    private static partial Regex Undeciphered();
}
