using ZabbixDR.Engine.Etcd.Config;
using ZabbixDR.Engine.Nodes.Secrets;

namespace ZabbixDR.Engine.Etcd.Transport;

/// <summary>
/// How a member accepts clients, read from its node. It replaces the certificate files of the topology. The key is held
/// in memory only.
/// </summary>
internal sealed record EtcdListener
{
    /// <summary>The address at which the node reaches it; null if unknown.</summary>
    public string? Host { get; init; }

    /// <summary>The paths of the files.</summary>
    public EtcdCertificatesOnNode Files { get; init; } = new(null, null, null);

    /// <summary>The certificate that it presents, as PEM; null without TLS.</summary>
    public string? ServerCertificate { get; init; }

    /// <summary>The CA of its clients, as PEM; null if it asks for no certificate.</summary>
    public string? Authority { get; init; }

    /// <summary>A certificate that it accepts, and its key, as PEM; null if none is needed.</summary>
    public (string Certificate, Secret Key)? Client { get; init; }

    /// <summary>Why its settings could not be read; null if they were. Without TLS it is reached anyway.</summary>
    public DrException? Obstacle { get; init; }

    /// <summary>Reads the settings and the files.</summary>
    /// <exception cref="DrException">Those of <see cref="EtcdStartup"/> and <see cref="NodeFiles"/>.</exception>
    public static async Task<EtcdListener> ReadAsync(
        INode node, string unit, EtcdSettings settings, CancellationToken cancellation)
    {
        var startup = await EtcdStartup.ReadAsync(node, unit, cancellation).ConfigureAwait(false);

        // Where the loopback address has no TLS, the other addresses still have certificates to check.
        var url = startup.Urls("listen-client-urls")
            .Where(one => one.Port == settings.ClientPort).MaxBy(one => one.Scheme == Uri.UriSchemeHttps);
        var listener = new EtcdListener { Host = url?.IdnHost is "0.0.0.0" or "::" ? "127.0.0.1" : url?.IdnHost };
        if (url?.Scheme != Uri.UriSchemeHttps)
        {
            return listener;
        }

        // Without a file, auto-tls makes one (server/embed/config.go, ClientSelfCert).
        var served = startup.PathOf("cert-file") ?? $"{startup.DataDirectory}/fixtures/client/cert.pem";
        var files = startup.Certificates;
        var asks = files.CaFile is not null || startup.IsOn("client-cert-auth");
        var (certificate, key) = asks && settings.CertFile is null ? (files.CertFile, files.KeyFile) : (null, null);
        var paths = new[] { served, files.CaFile, certificate, key }.OfType<string>().Distinct();
        var texts = (await Task.WhenAll(paths.Select(ReadFileAsync)).ConfigureAwait(false)).ToDictionary();
        return listener with
        {
            Files = files,
            ServerCertificate = texts[served],
            Authority = texts.GetValueOrDefault(files.CaFile ?? ""),
            Client = certificate is null || key is null ? null : (texts[certificate], new Secret(texts[key])),
        };

        // As etcd's user, who may choose these paths.
        async Task<(string, string)> ReadFileAsync(string path) => (
            path,
            await NodeFiles.ReadTextAsync(node, path, cancellation, startup.Unit.User).ConfigureAwait(false)
                ?? throw NodeFileErrors.From(node.Name, $"Reading {path}", $"{path}: No such file or directory"));
    }
}
