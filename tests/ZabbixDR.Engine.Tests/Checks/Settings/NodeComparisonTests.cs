using ZabbixDR.Engine.Checks.Settings;
using ZabbixDR.Engine.Tests.Nodes;
using ZabbixDR.Engine.Tests.Recovery.Simulation;

namespace ZabbixDR.Engine.Tests.Checks.Settings;

public sealed class NodeComparisonTests
{
    [Fact]
    public async Task A_repository_in_a_folder_has_no_bucket_to_compare()
    {
        var topology = SimulatedTopology.Of;
        var node = new TextNode(
            topology.Nodes.First(node => node.Name == "pg-a"),
            ("/etc/os-release", "ID=debian\n"),
            ("/etc/pgbackrest/pgbackrest.conf", "[global]\nrepo1-path=/mnt/backup\n[zabbix-cluster]\n"));

        var checks = await new NodeComparison(topology).RunAsync(node, CancellationToken.None);

        Assert.Contains(checks, check => check.Id == "pgbackrest.repository");
        Assert.DoesNotContain(checks, check => check.Id == "pgbackrest.repository.bucket");
    }

    [Theory]
    [InlineData("/elsewhere", "pgbackrest.configFile")]
    [InlineData("/etc/pgbackrest/pgbackrest.conf", "pgbackrest.stanza")]
    public async Task A_missing_file_or_stanza_of_pgBackRest_names_the_command_that_writes_it(string file, string id)
    {
        var topology = SimulatedTopology.Of;
        var node = new TextNode(
            topology.Nodes.First(node => node.Name == "pg-a"),
            ("/etc/os-release", "ID=debian\n"),
            (file, "[global]\nrepo1-path=/var/lib/pgbackrest\n"));

        var checks = await new NodeComparison(topology).RunAsync(node, CancellationToken.None);

        var check = Assert.Single(checks, check => check.Id == id);
        Assert.Equal((CheckStatus.Fail, "absent"), (check.Status, check.Actual));
        Assert.StartsWith("pgBackRest is not set up", check.Finding, StringComparison.Ordinal);
        Assert.Contains("Install-PgBackRestConfiguration", check.Remediation, StringComparison.Ordinal);
    }
}
