using System.Net.Security;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;

namespace ZabbixDR.Engine.Patroni.Rest;

/// <summary>
/// The TLS options for one node's REST interface: the deployment's own CA and the client certificate. Keeps the reason
/// why the server's certificate was refused.
/// </summary>
internal sealed class PatroniTls
{
    private readonly string _host;
    private readonly string _caFile;
    private readonly X509Certificate2Collection _pinned;

    private PatroniTls(
        string host, string caFile, X509Certificate2Collection pinned, SslClientAuthenticationOptions options)
    {
        _pinned = pinned;
        _host = host;
        _caFile = caFile;
        Options = options;
        options.RemoteCertificateValidationCallback =
            (_, certificate, chain, errors) => Accept(certificate as X509Certificate2, chain, errors);
    }

    /// <summary>The options of a connection.</summary>
    public SslClientAuthenticationOptions Options { get; }

    /// <summary>Why the server's certificate was refused; null where it was not.</summary>
    public CertificateRefusal? Refusal { get; private set; }

    /// <summary>Reads the files; null where the topology names no CA, which means no TLS.</summary>
    /// <param name="node">The node, for the error.</param>
    /// <param name="host">The name or address that the server's certificate must be for.</param>
    /// <param name="settings">The topology's settings for Patroni.</param>
    /// <exception cref="DrException"><c>PatroniCertificateUnreadable</c>.</exception>
    public static PatroniTls? Load(INode node, string host, PatroniSettings settings)
    {
        if (settings.RestCaFile is not { } caFile)
        {
            return null;
        }

        var options = new SslClientAuthenticationOptions
        {
            TargetHost = host,
            CertificateChainPolicy = Reading(node, caFile, () => PemFiles.Trust(caFile)),
        };
        if (settings is { RestCertFile: { } certFile, RestKeyFile: { } keyFile })
        {
            options.ClientCertificateContext = Reading(
                node, certFile, () => PemFiles.Context(PemFiles.Certificate(certFile, keyFile), certFile));
        }

        var pinned = settings.RestPinned ? options.CertificateChainPolicy.CustomTrustStore : [];
        return new PatroniTls(host, caFile, pinned, options);
    }

    private static T Reading<T>(INode node, string file, Func<T> read)
    {
        try
        {
            return read();
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException or CryptographicException)
        {
            throw PatroniCertificateUnreadable(node, file, error);
        }
    }

    private bool Accept(X509Certificate2? certificate, X509Chain? chain, SslPolicyErrors errors)
    {
        // A pin replaces the checks of the name and of the issuer, but not those of the dates.
        var refusal = PemFiles.Refusal(certificate, chain, errors, _host, _caFile);
        var isPinned = certificate is not null
            && _pinned.Any(one => one.RawDataMemory.Span.SequenceEqual(certificate.RawDataMemory.Span));
        Refusal = isPinned && refusal?.Fault is CertificateFault.OtherName or CertificateFault.Untrusted
            ? null
            : refusal;
        return Refusal is null;
    }

    /// <error>A certificate or key file for Patroni's REST API cannot be read.</error>
    private static DrException PatroniCertificateUnreadable(INode node, string file, Exception cause) => DrException.Of(
        DrErrorKind.Precondition,
        node.Name,
        $"Reading {file} for Patroni's REST API",
        cause.Message,
        "Correct patroni.rest.caFile, certFile and keyFile in the topology file: PEM files on the management host.",
        cause);
}
