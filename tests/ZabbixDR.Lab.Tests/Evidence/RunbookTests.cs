namespace ZabbixDR.Lab.Tests;

/// <summary>The runbook on paper.</summary>
[Collection(LabTestGroup.Name)]
public sealed class RunbookTests(LabFixture fixture) : IDisposable
{
    private readonly string _folder = Directory.CreateTempSubdirectory("zabbixdr-runbook-").FullName;

    public void Dispose() => Directory.Delete(_folder, recursive: true);

    [Fact]
    public async Task It_has_the_commands_of_this_deployment_but_no_secret()
    {
        var canaries = await Canaries.OfAsync(fixture.Lab);

        var run = fixture.Session.Run("param($d) Export-DrRunbook $d -WarningAction Stop", _folder).Require();

        Assert.Contains(run.As<FileInfo>(), file => file.Name == "runbook.html");
        var html = await File.ReadAllTextAsync(Path.Combine(_folder, "runbook.html"));
        Assert.DoesNotContain("No commands for", html, StringComparison.Ordinal);
        Assert.DoesNotContain("{{", html, StringComparison.Ordinal);
        Assert.Empty(canaries.In(html));
        foreach (var host in fixture.Lab.Hosts)
        {
            Assert.Contains(host.Name, html, StringComparison.Ordinal);
        }

        Assert.Contains(
            fixture.Lab.Plan.Generation.IsReference ? "force-new-cluster: true" : "ETCD_FORCE_NEW_CLUSTER",
            await File.ReadAllTextAsync(Path.Combine(_folder, "site-B-lost.md")),
            StringComparison.Ordinal);
        Assert.Equal(
            "RunbookExists",
            fixture.Session.Run("param($d) Export-DrRunbook $d", _folder).SingleError
                .FullyQualifiedErrorId.Split(',')[0]);
    }
}
