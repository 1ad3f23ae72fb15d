using System.Net.Security;
using System.Security.Authentication;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using ZabbixDR.Engine.Nodes.Secrets;

namespace ZabbixDR.Engine.Zabbix;

/// <summary>The encryption of connections to a Zabbix server: none, a pre-shared key, or certificates.</summary>
internal sealed class SenderTls
{
    private const int ShortestKey = 32;
    private const int LongestKey = 512;
    private readonly ZabbixReceiverSettings _settings;
    private readonly (X509ChainPolicy Trust, SslStreamCertificateContext Own)? _certificates;

    /// <summary>Reads the key or the certificates.</summary>
    /// <exception cref="DrException">
    /// <c>SenderKeyInvalid</c>, <c>SenderCertificateUnreadable</c>, and those of reading a secret.
    /// </exception>
    public SenderTls(ZabbixReceiverSettings settings, SecretReader secrets, CancellationToken cancellation)
    {
        _settings = settings;
        if (settings.Psk is { } place)
        {
            var key = secrets.Read(place, "the pre-shared key for Zabbix", cancellation).Reveal().Trim();
            var isKey = key.Length is >= ShortestKey and <= LongestKey && key.Length % 2 == 0
                && key.All(char.IsAsciiHexDigit);
            Key = isKey ? new Secret(key) : throw SenderKeyInvalid(place);
        }

        try
        {
            if (settings is { CaFile: { } authority, CertFile: { } file, KeyFile: { } keyFile })
            {
                var own = PemFiles.Context(PemFiles.Certificate(file, keyFile), file);
                _certificates = (PemFiles.Trust(authority), own);
            }
        }
        catch (Exception error) when (FileErrors.Knows(error) || error is CryptographicException or ArgumentException)
        {
            throw SenderCertificateUnreadable(error);
        }
    }

    /// <summary>The pre-shared key in hexadecimal digits; null without one.</summary>
    public Secret? Key { get; }

    /// <summary>The kind of encryption, with its number in a host's <c>tls_accept</c>.</summary>
    public (string Name, int Accept) Kind => (Key, _certificates) switch
    {
        (not null, _) => ("PSK", 2),
        (_, not null) => ("certificate", 4),
        _ => ("none", 1),
    };

    /// <summary>Makes the handshake, if there is one.</summary>
    /// <exception cref="IOException">The server refused it.</exception>
    /// <exception cref="AuthenticationException">One side refused the certificate of the other.</exception>
    public async Task<Stream> SecureAsync(Stream connection, CancellationToken cancellation)
    {
        if (Key is not null)
        {
            return await new PskClient(_settings.PskIdentity!, Convert.FromHexString(Key.Reveal()))
                .SecureAsync(connection, cancellation).ConfigureAwait(false);
        }

        if (_certificates is not var (trust, own))
        {
            return connection;
        }

        var secured = new SslStream(connection);
        var options = new SslClientAuthenticationOptions
        {
            TargetHost = "",
            CertificateChainPolicy = trust,
            ClientCertificateContext = own,
            RemoteCertificateValidationCallback = Verify,
        };
        await secured.AuthenticateAsClientAsync(options, cancellation).ConfigureAwait(false);
        return secured;
    }

    // Zabbix's own programs verify the CA and no host name, so the certificate of a server often has none.
    private bool Verify(object sender, X509Certificate? certificate, X509Chain? chain, SslPolicyErrors errors)
    {
        var others = errors & ~SslPolicyErrors.RemoteCertificateNameMismatch;
        return PemFiles.Refusal(certificate as X509Certificate2, chain, others, "", _settings.CaFile) is { } refusal
            ? throw new AuthenticationException(refusal.Reason)
            : true;
    }

    /// <error>The pre-shared key for Zabbix is not 32 to 512 hexadecimal digits.</error>
    private static DrException SenderKeyInvalid(SecretReference place) => DrException.Of(
        DrErrorKind.Precondition,
        null,
        $"Reading the pre-shared key for Zabbix from {place}",
        $"it is not an even number of {ShortestKey} to {LongestKey} hexadecimal digits",
        "Make one with: openssl rand -hex 32");

    /// <error>A certificate or key of monitoring.zabbix cannot be used.</error>
    private static DrException SenderCertificateUnreadable(Exception cause) => DrException.Of(
        DrErrorKind.Precondition,
        null,
        "Reading the certificates for Zabbix",
        cause.Message,
        "Correct monitoring.zabbix.caFile, certFile and keyFile of the topology. They are PEM files.",
        cause);
}
