using Org.BouncyCastle.Tls;
using Org.BouncyCastle.Tls.Crypto.Impl.BC;

namespace ZabbixDR.Engine.Zabbix;

/// <summary>
/// TLS with a pre-shared key, which .NET lacks. It is TLS 1.2: Zabbix has that version with every TLS library
/// (Zabbix manual, "Encryption").
/// </summary>
internal sealed class PskClient(string identity, byte[] key)
    : PskTlsClient(new BcTlsCrypto(), new BasicTlsPskIdentity(Encoding.UTF8.GetBytes(identity), key))
{
    // Those with forward secrecy first. Zabbix's defaults have only AES-128; TLSCipherPSK may ask for the others.
    private static readonly int[] s_suites =
    [
        CipherSuite.TLS_ECDHE_PSK_WITH_CHACHA20_POLY1305_SHA256,
        CipherSuite.TLS_ECDHE_PSK_WITH_AES_256_CBC_SHA384,
        CipherSuite.TLS_ECDHE_PSK_WITH_AES_128_CBC_SHA256,
        CipherSuite.TLS_ECDHE_PSK_WITH_AES_128_CBC_SHA,
        CipherSuite.TLS_PSK_WITH_AES_256_GCM_SHA384,
        CipherSuite.TLS_PSK_WITH_AES_128_GCM_SHA256,
        CipherSuite.TLS_PSK_WITH_AES_128_CBC_SHA256,
        CipherSuite.TLS_PSK_WITH_AES_128_CBC_SHA,
    ];

    /// <summary>Makes the handshake. It blocks a thread until it ends, or until the connection is disposed.</summary>
    /// <exception cref="IOException">The server refused the key.</exception>
    public Task<Stream> SecureAsync(Stream connection, CancellationToken cancellation) => Task.Run(
        () =>
        {
            var protocol = new TlsClientProtocol(connection);
            protocol.Connect(this);
            return protocol.Stream;
        },
        cancellation);

    protected override ProtocolVersion[] GetSupportedVersions() => ProtocolVersion.TLSv12.Only();

    protected override int[] GetSupportedCipherSuites() => TlsUtilities.GetSupportedCipherSuites(Crypto, s_suites);
}
