using ZabbixDR.Tests.Hosting;

namespace ZabbixDR.Tests;

public sealed class ConnectionTests
{
    [Theory]
    [InlineData("A: {}, B: {}", 0)]
    [InlineData("A: {}, B: {}, C: {}", 1)]
    public void A_site_with_the_majority_of_etcd_is_a_warning_only_if_there_is_a_third_site(string sites, int warnings)
    {
        using var file = new TopologyFile();
        File.WriteAllText(file.Path, $$"""
            version: 1
            name: here
            access: { user: nobody, identityFile: none }
            sites: { {{sites}} }
            etcd: {}
            nodes:
              a: { site: A, address: 127.0.0.1, roles: [etcd] }
              b: { site: A, address: 127.0.0.2, roles: [etcd] }
              c: { site: B, address: 127.0.0.3, roles: [etcd] }
            """);
        using var session = ModuleSession.Open();

        var run = session.Run("param($p) (Connect-DrDeployment $p).Warnings.Message", file.Path).Require();

        Assert.Equal(warnings, run.Warnings.Count);
        Assert.StartsWith("Site A has 2 of 3", Assert.Single(run.As<string>()), StringComparison.Ordinal);
    }

    [Fact]
    public void A_command_without_a_deployment_says_how_to_get_one()
    {
        using var session = ModuleSession.Open();

        var run = session.Run("try { Get-DrTopology } catch { $_ }");
        var error = Assert.Single(run.As<System.Management.Automation.ErrorRecord>());

        Assert.Equal("NotConnected,ZabbixDR.Commands.Setup.GetDrTopologyCommand", error.FullyQualifiedErrorId);
        Assert.Contains("Connect-DrDeployment", error.Exception.Message, StringComparison.Ordinal);
    }
}
