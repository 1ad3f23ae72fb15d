using ZabbixDR.Engine.Nodes.Probes;

namespace ZabbixDR.Engine.Etcd.Config;

/// <summary>The certificates, keys and CAs in a member's configuration.</summary>
internal static class EtcdCertificateFiles
{
    /// <exception cref="DrException">Those of <see cref="INode"/>.</exception>
    public static Task<CertificateReading[]> ReadAsync(INode node, EtcdStartup own, CancellationToken cancellation)
    {
        CertificateFile[] files =
        [
            Pair("server", ""), Pair("client", "client-"), Pair("peer", "peer-"), Pair("peer client", "peer-client-"),
            CertificateFile.Authority(own.PathOf("trusted-ca-file")),
            CertificateFile.Authority(own.PathOf("peer-trusted-ca-file")),
        ];
        return CertificateReading.ReadAsync(node, "etcd", own.Unit.User, files, cancellation);

        CertificateFile Pair(string purpose, string prefix) =>
            new($"{purpose} certificate", own.PathOf($"{prefix}cert-file"), own.PathOf($"{prefix}key-file"));
    }
}
