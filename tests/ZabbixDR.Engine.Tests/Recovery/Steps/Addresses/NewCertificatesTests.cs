using System.Net;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using ZabbixDR.Engine.Configuration.Addresses;
using ZabbixDR.Engine.Recovery.Steps.Addresses;

namespace ZabbixDR.Engine.Tests.Recovery.Steps.Addresses;

public sealed class NewCertificatesTests
{
    private const string Certificate = "/pki/a.crt";
    private const string Key = "/pki/a.key";

    private static readonly AddressMove[] s_moves = [new("a", "10.0.0.1", "10.9.0.7", true)];

    [Fact]
    public void A_replacement_names_the_new_address_and_has_its_key()
    {
        using ECDsa oldKey = ECDsa.Create(), newKey = ECDsa.Create();
        var (archived, renewed) = (Files("10.0.0.1", oldKey), Files("10.9.0.7", newKey));

        Assert.Equal(s_moves, new NewCertificates(archived, archived).Unfit(Certificate, s_moves));
        Assert.Equal([Certificate, Key], Replacement(renewed));
        Assert.Equal([Certificate], Replacement(Files("10.9.0.7", oldKey)));
        Assert.Null(Replacement(Files("10.9.0.70", newKey)));
        Assert.Null(Replacement(new(renewed) { [Key] = archived[Key] }));
        Assert.Null(Replacement(new(renewed) { [Certificate] = "-----BEGIN CERTIFICATE-----" }));

        var encryption = new PbeParameters(PbeEncryptionAlgorithm.Aes128Cbc, HashAlgorithmName.SHA256, 1);
        archived[Key] = oldKey.ExportEncryptedPkcs8PrivateKeyPem("phrase", encryption);
        renewed[Key] = newKey.ExportEncryptedPkcs8PrivateKeyPem("phrase", encryption);
        Assert.Equal([Certificate, Key], Replacement(renewed));

        List<string>? Replacement(Dictionary<string, string> onHost) =>
            new NewCertificates(archived, onHost).Replacement(Certificate, s_moves);
    }

    [Fact]
    public void One_refusal_names_the_certificates_the_networks_and_the_other_files()
    {
        var move = new HostMove(new(s_moves, Admits: false)) { UnfitCertificates = [Certificate], Others = ["/etc/fw"] }
            .With([("/pg_hba.conf", "host all all 10.0.0.0/24 ldap ldapbindpasswd=hunter2")]);

        var error = Assert.Throws<DrException>(() => AddressRules.Require([("a", move with { IsAdvertised = true })]));

        Assert.Equal("NewAddressNotAccepted", error.Id);
        Assert.Matches("a.crt.*'host all all 10.0.0.0/24 ldap' does not admit 10.9.0.7.*/etc/fw on a", error.Message);
    }

    [Fact]
    public void Where_the_services_use_names_a_network_for_other_clients_is_only_listed()
    {
        var move = new HostMove(new(s_moves, Admits: false))
            .With(
                [("/pg_hba.conf", "host all dba 10.0.0.0/24 ldap"), ("/agent.conf", "Server=10.0.0.0/16,10.0.0.0/8")]);

        AddressRules.Require([("a", move)]);

        Assert.Equal(
            "/agent.conf (the network 10.0.0.0/16), /pg_hba.conf ('host all dba 10.0.0.0/24 ldap') on a",
            AddressRules.Observed([("a", move)]).Last().Value);
    }

    private static Dictionary<string, string> Files(string address, ECDsa key)
    {
        var (request, names) =
            (new CertificateRequest("CN=a", key, HashAlgorithmName.SHA256), new SubjectAlternativeNameBuilder());
        names.AddIpAddress(IPAddress.Parse(address));
        request.CertificateExtensions.Add(names.Build());
        using var certificate = request.CreateSelfSigned(DateTimeOffset.UtcNow, DateTimeOffset.UtcNow.AddDays(1));
        return new() { [Certificate] = certificate.ExportCertificatePem(), [Key] = key.ExportPkcs8PrivateKeyPem() };
    }
}
