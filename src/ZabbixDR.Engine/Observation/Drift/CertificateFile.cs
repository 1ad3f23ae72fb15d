using System.Security.Cryptography.X509Certificates;

namespace ZabbixDR.Engine.Observation.Drift;

/// <summary>The end of a connection to etcd that a certificate identifies.</summary>
internal enum CertificateUse
{
    EtcdServer,
    EtcdPeer,
    EtcdClient,
}

/// <summary>A certificate with its chain, or the CAs by which a service verifies such a certificate.</summary>
/// <param name="Use">The end that is identified or verified.</param>
/// <param name="IsAuthority">Whether the file has CAs.</param>
/// <param name="Files">The file, and then that of its key.</param>
/// <param name="Content">The certificates in the file; at least one.</param>
internal sealed record CertificateFile(
    CertificateUse Use, bool IsAuthority, IReadOnlyList<string> Files, X509Certificate2Collection Content)
{
    /// <summary>The CAs by which the topology verifies this certificate; null if it names none.</summary>
    public CertificateFile? Stated { get; init; }

    public string Name => $"the {(IsAuthority ? "CA" : "certificate")} {Files[0]}";

    /// <summary>A renewed CA often keeps its name, so the date tells the two apart.</summary>
    public string Text => SafeText.Of(
        $"issued by {Content[0].Issuer} on {Content[0].NotBefore.ToUniversalTime():u}");

    /// <summary>Whether the CAs in one of the two files have signed the certificate in the other.</summary>
    public bool Fits(CertificateFile other)
    {
        var (authorities, presented) = IsAuthority ? (Content, other.Content) : (other.Content, Content);
        return authorities.Any(authority => HasSigned(authority, presented));
    }

    // One CA at a time: among several with the same name, OpenSSL tries only the first.
    private static bool HasSigned(X509Certificate2 authority, X509Certificate2Collection presented)
    {
        using var chain = new X509Chain();
        chain.ChainPolicy.TrustMode = X509ChainTrustMode.CustomRootTrust;
        chain.ChainPolicy.RevocationMode = X509RevocationMode.NoCheck;
        chain.ChainPolicy.DisableCertificateDownloads = true;
        chain.ChainPolicy.CustomTrustStore.Add(authority);
        chain.ChainPolicy.ExtraStore.AddRange(presented);

        // etcd also trusts an intermediate CA without its root, which .NET does not. So the result of Build is too
        // strict, and the chain only has to reach the CA.
        chain.Build(presented[0]);
        return chain.ChainElements.Any(link => link.Certificate.Thumbprint == authority.Thumbprint)
            && !chain.ChainStatus.Any(status => status.Status.HasFlag(X509ChainStatusFlags.NotSignatureValid));
    }
}
