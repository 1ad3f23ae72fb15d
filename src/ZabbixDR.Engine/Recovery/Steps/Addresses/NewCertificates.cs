using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using ZabbixDR.Engine.Configuration.Addresses;

namespace ZabbixDR.Engine.Recovery.Steps.Addresses;

/// <summary>Finds the certificates that name an old address, and the operator's replacements for them.</summary>
/// <param name="archived">The PEM files in the archive, by path.</param>
/// <param name="onHost">Those of them that the new host has.</param>
internal sealed class NewCertificates(
    IReadOnlyDictionary<string, string> archived, IReadOnlyDictionary<string, string> onHost)
{
    /// <summary>The moves whose old address a certificate names, and whose new one it does not.</summary>
    public List<AddressMove> Unfit(string path, IEnumerable<AddressMove> moves) =>
        [.. moves.Where(move => Names(archived[path], move.Old) && !Names(archived[path], move.New))];

    /// <summary>The files with the key of an archived certificate. Of several copies, only the nearest count.</summary>
    public List<string> KeysOf(string path) =>
    [
        .. archived.Keys.Where(key => Matches(archived[path], archived[key])
                || (IsEncrypted(archived[key])
                    && UnixPath.Stem(key).StartsWith(UnixPath.Stem(path), StringComparison.Ordinal)))
            .GroupBy(key => key.AsSpan().CommonPrefixLength(path)).MaxBy(keys => keys.Key)?.ToList() ?? [],
    ];

    /// <summary>The host's certificate with its new key; null if it has none that fits.</summary>
    public List<string>? Replacement(string path, IEnumerable<AddressMove> moves)
    {
        if (onHost.GetValueOrDefault(path) is not { } certificate || !moves.All(move => Names(certificate, move.New)))
        {
            return null;
        }

        // A certificate may have been issued for the old key. Whether it fits a key with a passphrase is not known.
        var keys = KeysOf(path).FindAll(key =>
            IsEncrypted(archived[key]) ? onHost.ContainsKey(key) : !Matches(certificate, archived[key]));
        var texts = keys.Select(key => onHost.GetValueOrDefault(key, ""));
        return texts.All(key => IsEncrypted(key) || Matches(certificate, key)) ? [path, .. keys] : null;
    }

    /// <summary>Why the host's own certificate is no replacement; empty if it has none.</summary>
    public string Fault(string path, IEnumerable<AddressMove> moves) => onHost.GetValueOrDefault(path) switch
    {
        null => "",
        var own when moves.All(move => Names(own, move.New)) =>
            ", which is missing or does not match the new certificate",
        _ => "; the certificate on the new host does not name it either",
    };

    private static bool Names(string pem, string address) => Try(() =>
    {
        using var certificate = PemFiles.AllIn(pem)[0];
        return certificate.MatchesHostname(address)
            || certificate.GetNameInfo(X509NameType.SimpleName, false) == address;
    });

    private static bool Matches(string certificate, string key) => key.Contains("PRIVATE KEY", StringComparison.Ordinal)
        && Try(() =>
        {
            using var pair = X509Certificate2.CreateFromPem(certificate, key);
            return pair.HasPrivateKey;
        });

    private static bool IsEncrypted(string key) => key.Contains("ENCRYPTED", StringComparison.Ordinal);

    private static bool Try(Func<bool> test)
    {
        try
        {
            return test();
        }
        catch (Exception error) when (error is CryptographicException or ArgumentException)
        {
            return false;
        }
    }
}
