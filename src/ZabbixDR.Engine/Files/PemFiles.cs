using System.Net.Security;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;

namespace ZabbixDR.Engine.Files;

/// <summary>
/// Certificates and keys in PEM files, for TLS with a deployment's own certificate authority. The members throw
/// IOException, UnauthorizedAccessException or CryptographicException; the caller adds what the file was for.
/// </summary>
internal static class PemFiles
{
    /// <summary>Trusts the certificate authorities in a file, and no others.</summary>
    public static X509ChainPolicy Trust(string caFile) => Trust(AllOf(caFile));

    /// <summary>Trusts the given certificate authorities, and no others.</summary>
    public static X509ChainPolicy Trust(X509Certificate2Collection authorities)
    {
        var policy = new X509ChainPolicy
        {
            TrustMode = X509ChainTrustMode.CustomRootTrust,
            RevocationMode = X509RevocationMode.NoCheck,
            DisableCertificateDownloads = true,
        };
        policy.CustomTrustStore.AddRange(authorities);
        return policy;
    }

    /// <summary>The certificates in a PEM text; at least one.</summary>
    public static X509Certificate2Collection AllIn(string text)
    {
        var all = new X509Certificate2Collection();
        all.ImportFromPem(text);
        return all.Count > 0 ? all : throw new CryptographicException("the file holds no certificate");
    }

    /// <summary>A certificate with its key. Only the owner of the key file may have access to it.</summary>
    public static X509Certificate2 Certificate(string certFile, string keyFile) => PrivateFile.IsExposed(keyFile)
        ? throw new UnauthorizedAccessException($"{PrivateFile.Finding} {keyFile}: chmod 600 {keyFile}")
        : X509Certificate2.CreateFromPem(SmallFile.ReadText(certFile), SmallFile.ReadText(keyFile));

    /// <summary>The client certificate for TLS, with the intermediate certificates in its file.</summary>
    public static SslStreamCertificateContext Context(X509Certificate2 certificate, string certFile) =>
        Context(certificate, AllOf(certFile));

    /// <summary>The client certificate for TLS, with its intermediate certificates.</summary>
    public static SslStreamCertificateContext Context(X509Certificate2 certificate, X509Certificate2Collection chain)
    {
        // TLS on Windows cannot use a key that was never in a key store.
        var usable = OperatingSystem.IsWindows()
            ? X509CertificateLoader.LoadPkcs12(certificate.Export(X509ContentType.Pkcs12), password: null)
            : certificate;
        return SslStreamCertificateContext.Create(usable, chain, offline: true);
    }

    /// <summary>Why a server's certificate is rejected; null if it is accepted.</summary>
    public static CertificateRefusal? Refusal(
        X509Certificate2? certificate, X509Chain? chain, SslPolicyErrors errors,
        string host, string? caFile) => errors switch
        {
            SslPolicyErrors.None => null,
            _ when certificate is null => new(CertificateFault.Untrusted, "it sent no certificate"),
            _ when IsExpired(certificate) => new(
                CertificateFault.Expired,
                $"its certificate ({certificate.Subject}) expired on {certificate.NotAfter.ToUniversalTime():u}"),
            _ when certificate.NotBefore.ToUniversalTime() is var start && start > Clock.Now.UtcDateTime => new(
                CertificateFault.NotYetValid, $"its certificate ({certificate.Subject}) is not valid before {start:u}"),
            SslPolicyErrors.RemoteCertificateNameMismatch =>
                new(CertificateFault.OtherName, $"its certificate ({certificate.Subject}) is not for {host}"),
            _ when chain?.ChainElements.Select(one => one.Certificate).FirstOrDefault(IsExpired) is { } ca => new(
                CertificateFault.CaExpired,
                $"the certificate of its CA ({ca.Subject}) expired on {ca.NotAfter.ToUniversalTime():u}"),
            _ => new(
                CertificateFault.Untrusted,
                $"its certificate ({certificate.Subject}, issued by {certificate.Issuer})"
                    + $" is not signed by the CA in {caFile}"
                    + $" ({string.Join(", ", chain?.ChainStatus.Select(status => status.Status) ?? [])})"),
        };

    private static bool IsExpired(X509Certificate2 certificate) =>
        certificate.NotAfter.ToUniversalTime() < Clock.Now.UtcDateTime;

    /// <summary>
    /// Why a strict verifier rejects the certificate authorities in a file. Strict means OpenSSL's
    /// X509_V_FLAG_X509_STRICT (crypto/x509/x509_vfy.c), which Python's ssl module sets since 3.13.
    /// </summary>
    public static IReadOnlyList<string> StrictFaults(string caFile) => StrictFaults(AllOf(caFile));

    /// <summary>Why a strict verifier rejects the given certificate authorities.</summary>
    public static IReadOnlyList<string> StrictFaults(X509Certificate2Collection authorities) =>
        [.. authorities.SelectMany(StrictFaults).Distinct()];

    private static IEnumerable<string> StrictFaults(X509Certificate2 authority)
    {
        if (authority.Extensions.OfType<X509KeyUsageExtension>().FirstOrDefault() is not { } usage)
        {
            yield return "it has no keyUsage";
        }
        else if (!usage.KeyUsages.HasFlag(X509KeyUsageFlags.KeyCertSign))
        {
            yield return "its keyUsage lacks keyCertSign";
        }

        var constraints = authority.Extensions.OfType<X509BasicConstraintsExtension>().FirstOrDefault();
        if (constraints is not { Critical: true, CertificateAuthority: true })
        {
            yield return "its basicConstraints are not critical, or do not say CA:TRUE";
        }

        if (!authority.Extensions.OfType<X509SubjectKeyIdentifierExtension>().Any())
        {
            yield return "it has no subjectKeyIdentifier";
        }
    }

    private static X509Certificate2Collection AllOf(string file) => AllIn(SmallFile.ReadText(file));
}
