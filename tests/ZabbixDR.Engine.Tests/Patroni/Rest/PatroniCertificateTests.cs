using System.Net.Security;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using ZabbixDR.Engine.Files;
using ZabbixDR.Engine.Patroni.Rest;

namespace ZabbixDR.Engine.Tests.Patroni.Rest;

public sealed class PatroniCertificateTests
{
    private const SslPolicyErrors Chain = SslPolicyErrors.RemoteCertificateChainErrors;
    private const SslPolicyErrors Name = SslPolicyErrors.RemoteCertificateNameMismatch;

    [Theory]
    [InlineData(-9, -2, 9, Chain, "(CN=pg-a) expired on", "Renew the certificate in restapi.certfile")]
    [InlineData(2, 9, 9, Chain, "is not valid before", "Correct the clock")]
    [InlineData(-9, 9, -2, Chain, "its CA (CN=ca) expired on", "Renew the CA's certificate")]
    [InlineData(-9, 9, 9, Name, "is not for 10.1.0.11", "Give Patroni on that node a certificate")]
    [InlineData(-9, 9, 9, Chain, "is not signed by the CA in ca.crt", "Set patroni.rest.caFile to the right CA")]
    public void The_remedy_fits_the_fault_of_the_certificate(
        int fromDay, int untilDay, int caUntilDay, SslPolicyErrors errors, string reason, string remedy)
    {
        var now = DateTimeOffset.UtcNow;
        using var caKey = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var request = new CertificateRequest("CN=ca", caKey, HashAlgorithmName.SHA256);
        request.CertificateExtensions.Add(new X509BasicConstraintsExtension(true, false, 0, true));
        using var ca = request.CreateSelfSigned(now.AddDays(-10), now.AddDays(caUntilDay));
        using var server = new CertificateRequest("CN=pg-a", key, HashAlgorithmName.SHA256).Create(
            ca.SubjectName, X509SignatureGenerator.CreateForECDsa(caKey), now.AddDays(fromDay), now.AddDays(untilDay),
            [1]);
        using var chain = new X509Chain { ChainPolicy = PemFiles.Trust(new X509Certificate2Collection(ca)) };
        _ = chain.Build(server);

        var refusal = PemFiles.Refusal(server, chain, errors, "10.1.0.11", "ca.crt")!;

        Assert.Contains(reason, refusal.Reason, StringComparison.Ordinal);
        Assert.StartsWith(remedy, PatroniRestErrors.RemedyFor(refusal.Fault), StringComparison.Ordinal);
    }
}
