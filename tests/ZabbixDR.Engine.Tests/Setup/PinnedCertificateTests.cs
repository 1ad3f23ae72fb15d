using System.Net;
using System.Net.Security;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using ZabbixDR.Engine.Files;
using ZabbixDR.Engine.Patroni.Rest;
using ZabbixDR.Engine.Setup;
using ZabbixDR.Engine.Tests.Nodes;

namespace ZabbixDR.Engine.Tests.Setup;

public sealed class PinnedCertificateTests : IDisposable
{
    private const string Address = "10.1.0.11";
    private readonly string _file = Path.GetTempFileName();
    private readonly X509Certificate2 _ca = Make(name: "CN=ca");

    public void Dispose()
    {
        File.Delete(_file);
        _ca.Dispose();
    }

    [Fact]
    public void A_certificate_that_the_CA_verifies_for_its_host_is_not_pinned() =>
        Assert.Empty(Pins(_ca, Make(_ca, Address)));

    [Fact]
    public void A_shared_certificate_is_pinned_once_and_without_its_key()
    {
        using var shared = Make();

        Assert.Equal([shared.ExportCertificatePem() + "\n"], Pins(shared, shared, shared));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Each_certificate_that_was_read_is_accepted_and_a_renewed_one_is_not(bool isSigned)
    {
        var issuer = isSigned ? _ca : null;
        X509Certificate2[] servers = [Make(issuer), Make(issuer)];
        var authority = issuer ?? servers[0];
        File.WriteAllText(_file, PinnedCertificates.Join([Text(authority), .. Pins(authority, servers)]));

        Assert.All(servers, server => Assert.Null(Refusal(server, isPinned: true)));
        Assert.Contains($"Add the output to {_file}", Refusal(Make(issuer), isPinned: true), StringComparison.Ordinal);
    }

    [Fact]
    public void Without_the_key_pinned_a_certificate_in_the_file_must_name_its_host()
    {
        File.WriteAllText(_file, Text(_ca));

        Assert.Contains($"is not for {Address}", Refusal(_ca, isPinned: false), StringComparison.Ordinal);
    }

    [Fact]
    public void An_expired_certificate_is_refused_although_it_is_pinned()
    {
        using var expired = Make(days: -1);
        File.WriteAllText(_file, Text(expired));

        Assert.Matches("expired on .* Renew .* Add the output to", Refusal(expired, isPinned: true));
    }

    private static List<string> Pins(X509Certificate2 authority, params X509Certificate2[] servers) =>
        PinnedCertificates.Of(Text(authority), servers.Select(one => (Text(one), new[] { Address }.AsEnumerable())));

    private static string Text(X509Certificate2 certificate) =>
        $"{certificate.GetECDsaPrivateKey()?.ExportPkcs8PrivateKeyPem()}\n{certificate.ExportCertificatePem()}\n";

    private string? Refusal(X509Certificate2 server, bool isPinned)
    {
        var node = new TextNode(new DrTopologyNode("pg-a", "A", Address, 22, [NodeRole.Postgres]));
        var settings = new PatroniSettings { Scope = "zabbix", RestCaFile = _file, RestPinned = isPinned };
        var tls = PatroniTls.Load(node, Address, settings)!;
        using var chain = new X509Chain { ChainPolicy = PemFiles.Trust(_file) };
        var errors = SslPolicyErrors.RemoteCertificateNameMismatch
            | (chain.Build(server) ? SslPolicyErrors.None : SslPolicyErrors.RemoteCertificateChainErrors);
        return tls.Options.RemoteCertificateValidationCallback!(this, server, chain, errors)
            ? null
            : new PatroniRestErrors(node, settings).PatroniCertificateRefused("Asking", tls.Refusal!, new IOException())
                .Message;
    }

    private static X509Certificate2 Make(
        X509Certificate2? issuer = null, string? address = null, int days = 9, string name = "O=Example")
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var request = new CertificateRequest(name, key, HashAlgorithmName.SHA256);
        request.CertificateExtensions.Add(new X509BasicConstraintsExtension(issuer is null, false, 0, true));
        if (address is not null)
        {
            var names = new SubjectAlternativeNameBuilder();
            names.AddIpAddress(IPAddress.Parse(address));
            request.CertificateExtensions.Add(names.Build());
        }

        var now = DateTimeOffset.UtcNow;
        return issuer is null
            ? request.CreateSelfSigned(now.AddDays(-9), now.AddDays(days))
            : request.Create(issuer, now.AddDays(-1), now.AddDays(1), RandomNumberGenerator.GetBytes(8));
    }
}
