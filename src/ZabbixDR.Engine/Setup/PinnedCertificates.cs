using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;

namespace ZabbixDR.Engine.Setup;

/// <summary>Chooses the certificates of Patroni's REST API that the topology must pin.</summary>
internal static class PinnedCertificates
{
    /// <summary>The certificates that the CA does not verify for each address of their host, as PEM.</summary>
    /// <param name="authority">The text of the CA file.</param>
    /// <param name="servers">The text of restapi.certfile on each host, and the addresses of that host.</param>
    public static List<string> Of(
        string authority, IEnumerable<(string Text, IEnumerable<string> Addresses)> servers) =>
    [
        .. servers.Where(server => !IsVerified(authority, server.Text, server.Addresses))
            .SelectMany(server => Parse(server.Text).Take(1)).Select(Pem).Distinct(),
    ];

    /// <summary>The certificates in PEM texts, each once. A private key in the same text is left out.</summary>
    public static string Join(params IEnumerable<string> texts) =>
        string.Concat(texts.SelectMany(Parse).Select(Pem).Distinct());

    /// <summary>A file name that changes with the content, because discovery never replaces a certificate.</summary>
    public static string FileName(string text) =>
        $"pinned-{Convert.ToHexString(SHA256.HashData(Encoding.UTF8.GetBytes(text)))[..8].ToLowerInvariant()}.crt";

    private static bool IsVerified(string authority, string text, IEnumerable<string> addresses)
    {
        if (Parse(text) is not [var own, ..] sent)
        {
            return false;
        }

        using var chain = new X509Chain { ChainPolicy = PemFiles.Trust(Parse(authority)) };
        chain.ChainPolicy.ExtraStore.AddRange(sent);
        return chain.Build(own) && addresses.All(
            address => Uri.CheckHostName(address) != UriHostNameType.Unknown && own.MatchesHostname(address));
    }

    private static X509Certificate2Collection Parse(string text)
    {
        try
        {
            return PemFiles.AllIn(text);
        }
        catch (CryptographicException)
        {
            // The first request to Patroni reports a file without a certificate.
            return [];
        }
    }

    private static string Pem(X509Certificate2 certificate) => certificate.ExportCertificatePem() + "\n";
}
