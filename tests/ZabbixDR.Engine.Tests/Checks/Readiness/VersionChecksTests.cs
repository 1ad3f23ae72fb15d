using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using ZabbixDR.Engine.Checks.Readiness.Etcd;
using ZabbixDR.Engine.Checks.Readiness.Patroni;
using ZabbixDR.Engine.Files;

namespace ZabbixDR.Engine.Tests.Checks.Readiness;

/// <summary>What newer versions of the systems want, told before the upgrade.</summary>
public sealed class VersionChecksTests
{
    [Theory]
    [InlineData("3.4.23", CheckStatus.Pass)]
    [InlineData("3.5.0", CheckStatus.Pass)]
    [InlineData("3.5.1", CheckStatus.Warn)]
    [InlineData("3.5.16+git", CheckStatus.Warn)]
    [InlineData("3.5.19", CheckStatus.Warn)]
    [InlineData("3.5.20", CheckStatus.Pass)]
    [InlineData("3.6.9", CheckStatus.Pass)]
    public void A_version_that_forgets_promotions_is_reported(string version, CheckStatus status) =>
        Assert.Equal(status, EtcdUpgrade.Evaluate(["3.5.30", version]).Status);

    [Theory]
    [InlineData("on-failure", false, CheckStatus.Pass)]
    [InlineData("always", false, CheckStatus.Pass)]
    [InlineData("no", true, CheckStatus.Pass)]
    [InlineData("no", false, CheckStatus.Fail)]
    [InlineData("on-success", false, CheckStatus.Fail)]
    [InlineData("on-watchdog", false, CheckStatus.Fail)]
    public void Patroni_must_be_started_again_or_watched(string restart, bool isWatched, CheckStatus status)
    {
        var finding = PatroniAfterCrash.Evaluate("pg-a", "patroni.service", restart, isWatched);

        Assert.Equal(status, finding.Status);
        Assert.Equal(
            status == CheckStatus.Fail,
            finding.Remediation?.Contains(
                "/etc/systemd/system/patroni.service.d/restart.conf", StringComparison.Ordinal)
                ?? false);
    }

    [Fact]
    public void A_CA_without_keyUsage_is_reported_and_a_strict_one_passes()
    {
        var key = new X509KeyUsageExtension(X509KeyUsageFlags.KeyCertSign, critical: true);
        var constraints = new X509BasicConstraintsExtension(true, false, 0, critical: true);

        Assert.Equal(["it has no keyUsage"], Faults(constraints));
        Assert.Equal(
            ["its keyUsage lacks keyCertSign"],
            Faults(constraints, new X509KeyUsageExtension(X509KeyUsageFlags.CrlSign, critical: true)));
        Assert.Equal(
            ["its basicConstraints are not critical, or do not say CA:TRUE"],
            Faults(key, new X509BasicConstraintsExtension(true, false, 0, critical: false)));
        Assert.Empty(Faults(key, constraints));
    }

    private static IReadOnlyList<string> Faults(params X509Extension[] extensions)
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var request = new CertificateRequest("CN=authority", key, HashAlgorithmName.SHA256);
        request.CertificateExtensions.Add(new X509SubjectKeyIdentifierExtension(request.PublicKey, critical: false));
        Array.ForEach(extensions, request.CertificateExtensions.Add);
        using var certificate = request.CreateSelfSigned(DateTimeOffset.UtcNow, DateTimeOffset.UtcNow.AddDays(1));
        var file = Path.GetTempFileName();
        File.WriteAllText(file, certificate.ExportCertificatePem());
        try
        {
            return PemFiles.StrictFaults(file);
        }
        finally
        {
            File.Delete(file);
        }
    }
}
