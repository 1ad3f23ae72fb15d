using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using ZabbixDR.Engine.Checks.Readiness.Services;
using ZabbixDR.Engine.Nodes.Probes;
using ZabbixDR.Engine.Tests.Observation;

namespace ZabbixDR.Engine.Tests.Checks.Trials;

public sealed class CertificateTests
{
    [Theory]
    [InlineData(300, 300, CheckStatus.Pass, "served expires first")]
    [InlineData(2, 300, CheckStatus.Fail, "served expires in 2")]
    [InlineData(300, -1, CheckStatus.Fail, "file has expired")]
    public void The_served_certificate_and_the_file_of_the_next_start_must_both_be_valid(
        int served, int file, CheckStatus status, string finding)
    {
        var check = Assert.Single(Evaluate(new("served", [Life("db", served)]), new("file", [Life("db", file)])));

        Assert.Equal(status, check.Status);
        Assert.StartsWith(finding, check.Finding, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("other", 300, CheckStatus.Pass)]
    [InlineData("ca", 300, CheckStatus.Pass)]
    [InlineData("other", 2, CheckStatus.Fail)]
    public void Of_a_file_of_CAs_the_newest_certificate_of_the_issuer_counts(string old, int days, CheckStatus status)
    {
        CertificateLife[] bundle = [Life(old, -5), Life("ca", days), Life("unused", 900)];

        var checks = Evaluate(new("file", [Life("db", 300)]), new("bundle", bundle) { IsAuthority = true });

        Assert.Equal(status, Assert.Single(checks).Status);
    }

    [Fact]
    public void A_file_without_a_certificate_fails_and_a_closed_port_is_an_error()
    {
        var checks = Evaluate(CertificateReading.OfPem("file", "text"), new("served", []) { Unknown = "refused" });

        Assert.Equal([CheckStatus.Fail, CheckStatus.Error], checks.Select(check => check.Status));
    }

    [Fact]
    public void A_certificate_that_is_not_valid_yet_fails()
    {
        using var key = ECDsa.Create();
        using var certificate = new CertificateRequest("CN=db", key, HashAlgorithmName.SHA256)
            .CreateSelfSigned(SampleDeployment.Now.AddDays(1), SampleDeployment.Now.AddDays(300));

        var check = Assert.Single(Evaluate(CertificateReading.OfPem("file", certificate.ExportCertificatePem())));

        Assert.Equal("file is not valid before 2026-03-15 02:45:00Z", check.Finding);
    }

    private static CertificateLife Life(string subject, int days) =>
        new(subject, "ca", SampleDeployment.Now.AddYears(-1), SampleDeployment.Now.AddDays(days));

    private static List<DrCheck> Evaluate(params CertificateReading[] readings) =>
        [.. new ServiceCertificates().Evaluate(new SampleDeployment(), [new("a", "x", new(readings))], new())];
}
