using System.Net;

namespace ZabbixDR.Lab.Tests;

/// <summary>The report to hand over.</summary>
[Collection(LabTestGroup.Name)]
public sealed class ReportTests(LabFixture fixture) : IDisposable
{
    private readonly string _folder = Directory.CreateTempSubdirectory("zabbixdr-report-").FullName;

    public void Dispose() => Directory.Delete(_folder, recursive: true);

    [Fact]
    public async Task It_shows_this_deployment_and_its_newest_backup_but_no_secret()
    {
        var canaries = await Canaries.OfAsync(fixture.Lab);
        var path = Path.Combine(_folder, "new", "report [1].html");
        var backup = fixture.Session.Run("Invoke-PgBackRestBackup -Type Incr").Require().As<PgBackRestBackup>()[0];

        var file = Assert.Single(fixture.Session.Run("param($p) Export-DrReport $p", path).Require().As<FileInfo>());

        var html = WebUtility.HtmlDecode(await File.ReadAllTextAsync(file.FullName));
        Assert.Empty(canaries.In(html));
        Assert.All(fixture.Lab.Hosts, host => Assert.Contains($"<b>{host.Name}</b>", html, StringComparison.Ordinal));
        Assert.Contains($"<title>{backup.Label}</title></circle>", html, StringComparison.Ordinal);
        Assert.Contains("<b>etcd</b> has a quorum", html, StringComparison.Ordinal);
        Assert.DoesNotContain("Not checked:", html, StringComparison.Ordinal);
        Assert.DoesNotContain("<b>Not known.</b>", html, StringComparison.Ordinal);
        Assert.All([path, _folder], taken => Assert.StartsWith(
            "ReportPathTaken,",
            fixture.Session.Run("param($p) Export-DrReport $p", taken).SingleError.FullyQualifiedErrorId,
            StringComparison.Ordinal));

        fixture.Session.Run("param($p) Test-DrReadiness etcd.endpoints | Export-DrReport $p -Force", path).Require();

        Assert.Contains("Partly checked", await File.ReadAllTextAsync(path), StringComparison.Ordinal);
    }
}
