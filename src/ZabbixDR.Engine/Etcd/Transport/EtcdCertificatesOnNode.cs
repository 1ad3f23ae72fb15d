namespace ZabbixDR.Engine.Etcd.Transport;

/// <summary>The files on a node for its TLS connections to etcd; null where it needs none.</summary>
/// <param name="CaFile">The certificate authority.</param>
/// <param name="CertFile">The client certificate.</param>
public sealed record EtcdCertificatesOnNode(string? CaFile, string? CertFile, string? KeyFile);
