using System.Diagnostics.CodeAnalysis;
using System.Net.Security;
using Amazon.Runtime;
using ZabbixDR.Engine.Nodes.Streams;
using ZabbixDR.Engine.PgBackRest.Repository;

namespace ZabbixDR.Engine.Backups.Buckets;

/// <summary>
/// The route to an object store: from a node, with the CAs that the node trusts. The management host may have neither.
/// </summary>
internal sealed class BucketRoute : HttpClientFactory, IDisposable
{
    /// <summary>Each connection is a channel of SSH, of which sshd allows ten by default.</summary>
    public const int Connections = 4;

    private static readonly string[] s_systemCas =
        ["/etc/ssl/certs/ca-certificates.crt", "/etc/pki/tls/certs/ca-bundle.crt"];

    private readonly SocketsHttpHandler _handler;

    private BucketRoute(INode node, SslClientAuthenticationOptions tls) => _handler = new SocketsHttpHandler
    {
        UseProxy = false,
        AllowAutoRedirect = false,
        MaxConnectionsPerServer = Connections,
        SslOptions = tls,
        ConnectCallback = async (to, stop) => await SocketRelay
            .ConnectTcpAsync(node, to.DnsEndPoint.Host, to.DnsEndPoint.Port, stop).ConfigureAwait(false),
    };

    /// <summary>Reads the node's CAs. Opens no connection yet.</summary>
    /// <exception cref="DrException"><c>BucketCaMissing</c>, and those of <see cref="NodeFiles"/>.</exception>
    [SuppressMessage("Security", "CA5359", Justification = "Only with verifyTls: false, as pgBackRest does.")]
    public static async Task<BucketRoute> OpenAsync(
        INode node, string? user, RepositorySettings repository, CancellationToken cancellation)
    {
        if (!S3Address.Of(repository).UsesTls)
        {
            return new BucketRoute(node, new());
        }

        if (repository.VerifyTls is false)
        {
            return new BucketRoute(node, new() { RemoteCertificateValidationCallback = (_, _, _, _) => true });
        }

        var files = repository.CaFile is { } named ? [named] : s_systemCas;
        foreach (var file in files)
        {
            if (await NodeFiles.ReadTextAsync(node, file, cancellation, user).ConfigureAwait(false) is { } text
                && text.Contains("BEGIN CERTIFICATE", StringComparison.Ordinal))
            {
                return new BucketRoute(node, new() { CertificateChainPolicy = PemFiles.Trust(PemFiles.AllIn(text)) });
            }
        }

        throw BucketCaMissing(node, files[0]);
    }

    public override HttpClient CreateHttpClient(IClientConfig clientConfig) =>
        new(_handler, disposeHandler: false) { Timeout = clientConfig.Timeout ?? Timeout.InfiniteTimeSpan };

    public override bool UseSDKHttpClientCaching(IClientConfig clientConfig) => false;

    public override bool DisposeHttpClientsAfterUse(IClientConfig clientConfig) => false;

    public void Dispose() => _handler.Dispose();

    /// <error>The CA file of the object store is missing or has no certificate.</error>
    private static DrException BucketCaMissing(INode node, string file) => DrException.Of(
        DrErrorKind.NotFound,
        node.Name,
        "Reading the CA of the object store",
        $"{file} does not exist, or has no certificate",
        "Copy the file to the node, or correct caFile in the topology file.");
}
