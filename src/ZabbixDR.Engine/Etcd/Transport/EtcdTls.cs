using System.Net.Security;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;

namespace ZabbixDR.Engine.Etcd.Transport;

/// <summary>
/// The client's side of TLS for one connection: the deployment's own CA instead of the machine's, and the client
/// certificate. Keeps the reason why a server certificate was refused, which the HTTP stack does not report.
/// </summary>
internal sealed class EtcdTls
{
    private readonly EtcdTarget _target;

    private EtcdTls(EtcdTarget target, SslClientAuthenticationOptions options)
    {
        _target = target;
        Options = options;
        options.RemoteCertificateValidationCallback =
            (_, certificate, chain, errors) => Accept(certificate as X509Certificate2, chain, errors);
    }

    /// <summary>The options of the connection.</summary>
    public SslClientAuthenticationOptions Options { get; }

    /// <summary>Why the server's certificate was refused; null where it was not.</summary>
    public string? Refusal { get; private set; }

    /// <summary>The client certificate's CN; null where there is no certificate.</summary>
    public string? ClientName =>
        Options.ClientCertificateContext?.TargetCertificate.GetNameInfo(X509NameType.SimpleName, forIssuer: false);

    /// <summary>When the server's certificate expires, in UTC, accepted or not; null before a handshake.</summary>
    public DateTimeOffset? CertificateExpiresAt { get; private set; }

    /// <summary>The first failure of a read; null where there was none.</summary>
    public Exception? Failure { get; private set; }

    /// <summary>
    /// True from the end of the client's side of the handshake until the member's first byte. If the connection ends in
    /// between, the member has refused it. Its alert is lost where the client's first bytes reached a closed socket.
    /// </summary>
    public bool IsUnheard { get; private set; }

    /// <summary>Records that the client's side of the handshake is done.</summary>
    public void Shaken() => IsUnheard = true;

    /// <summary>Records the length of a read.</summary>
    public void Heard(int length) => IsUnheard &= length == 0;

    /// <summary>Records a failed read. The first failure is the cause; the others follow from it.</summary>
    public void Heard(Exception failure) => Failure ??= failure;

    /// <summary>Reads the files; null where the member is reached without TLS.</summary>
    /// <exception cref="DrException">
    /// <c>EtcdCertificateUnreadable</c>, <c>EtcdClientCertificateExpired</c>.
    /// </exception>
    public static EtcdTls? Load(EtcdTarget target)
    {
        if (!target.UsesTls)
        {
            return null;
        }

        var policy = Reading(target, AuthorityOf(target), () => target.Listener is { } own
            ? PemFiles.Trust(PemFiles.AllIn($"{own.Authority}\n{own.ServerCertificate}"))
            : PemFiles.Trust(target.Settings.CaFile!));
        return new EtcdTls(target, new SslClientAuthenticationOptions
        {
            ApplicationProtocols = [SslApplicationProtocol.Http2],
            TargetHost = target.Endpoint.IdnHost,
            CertificateChainPolicy = policy,
            ClientCertificateContext = ClientCertificate(target),
        });
    }

    private static string AuthorityOf(EtcdTarget target) =>
        target.Settings.CaFile ?? target.Listener?.Files.CaFile ?? "the member's cert-file";

    private static SslStreamCertificateContext? ClientCertificate(EtcdTarget target)
    {
        if (target.Listener is { Client: var (text, key), Files.CertFile: { } file })
        {
            return Reading(
                target,
                file,
                () => PemFiles.Context(X509Certificate2.CreateFromPem(text, key.Reveal()), PemFiles.AllIn(text)));
        }

        if (target.Settings is not { CertFile: { } certFile, KeyFile: { } keyFile })
        {
            return null;
        }

        var certificate = Reading(target, certFile, () => PemFiles.Certificate(certFile, keyFile));
        if (certificate.NotAfter.ToUniversalTime() < Clock.Now.UtcDateTime)
        {
            throw EtcdErrors.EtcdClientCertificateExpired(target, certFile, certificate.NotAfter.ToUniversalTime());
        }

        return PemFiles.Context(certificate, certFile);
    }

    private static T Reading<T>(EtcdTarget target, string file, Func<T> read)
    {
        try
        {
            return read();
        }
        catch (Exception error)
            when (error is IOException or UnauthorizedAccessException or CryptographicException or ArgumentException)
        {
            target.Tunnel?.Forget();
            throw EtcdErrors.EtcdCertificateUnreadable(target, file, error);
        }
    }

    private bool Accept(X509Certificate2? certificate, X509Chain? chain, SslPolicyErrors errors)
    {
        CertificateExpiresAt = certificate?.NotAfter.ToUniversalTime();
        if (_target.Listener?.ServerCertificate is { } own && CertificateExpiresAt > Clock.Now)
        {
            // SSH has verified the host, so the name need not match. The certificate in the member's own file needs no
            // CA: trusted-ca-file is for its clients, and may be another one.
            var file = new X509Certificate2Collection();
            file.ImportFromPem(own);
            errors = file.Any(one => one.RawDataMemory.Span.SequenceEqual(certificate!.RawDataMemory.Span))
                ? SslPolicyErrors.None
                : errors & ~SslPolicyErrors.RemoteCertificateNameMismatch;
        }

        Refusal = PemFiles.Refusal(certificate, chain, errors, _target.Endpoint.Host, AuthorityOf(_target))?.Reason;
        return Refusal is null;
    }
}
