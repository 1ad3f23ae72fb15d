using ZabbixDR.Engine.Topology;

namespace ZabbixDR.Engine.Tests.Topology;

public sealed class SingleServerTopologyTests
{
    private const string Unit = "unit: postgresql@17-main.service";

    [Theory]
    [InlineData(Unit, "/etc/postgresql/17/main")]
    [InlineData("unit: postgresql@17-main", "/etc/postgresql/17/main")]
    [InlineData("unit: postgresql@17-zbx-2.service, dataDirectory: /srv/pg", "/etc/postgresql/17/zbx-2")]
    [InlineData("unit: postgresql-17.service", "/var/lib/pgsql/17/data")]
    [InlineData("unit: postgresql-17.service, dataDirectory: /srv/pg", "/srv/pg")]
    [InlineData("unit: postgresql-17.service, configDirectory: /etc/pg", "/etc/pg")]
    public void The_configuration_is_where_the_unit_keeps_it(string keys, string directory)
    {
        var topology = Read(TopologySamples.SingleServer.Replace(Unit, keys)).Topology!;

        Assert.Equal(directory, new NodePaths(topology, PlatformLayout.RedHat).PostgresConfigDirectory);
    }

    [Theory]
    [InlineData($", {Unit}", "", "sites")]
    [InlineData("zabbix: { frontend", "patroni: { scope: a }\nzabbix: { frontend", "has a section patroni")]
    [InlineData("zabbix: { frontend", "sites: { A: {} }\nzabbix: { frontend", "sites is for a cluster")]
    [InlineData("[postgres, zabbix-server]", "[postgres, etcd]", "which has no etcd")]
    [InlineData("[postgres, zabbix-server]", "[zabbix-server]", "no node has the role postgres")]
    [InlineData("nodes:\n", "nodes:\n  second: { address: b, roles: [postgres] }\n", "have the role postgres")]
    [InlineData("version: 17", "version: 18", "runs PostgreSQL 17, but postgres.version is 18")]
    [InlineData("17-main", "17-zabbix", "postgres.dataDirectory is missing")]
    public void A_file_that_is_not_one_server_is_refused(string right, string wrong, string error) =>
        Assert.Contains(error, Errors(TopologySamples.SingleServer.Replace(right, wrong)));

    [Fact]
    public void A_wrong_site_of_the_repository_is_not_answered_with_a_site_that_the_file_lacks()
    {
        var text = TopologySamples.SingleServer
            + "pgbackrest: { stanza: zabbix, repository: { type: posix, path: /backup, site: A } }\n";

        Assert.Equal("The site of repository 1 is A. It must be external, or be left out.", Errors(text));
    }

    [Fact]
    public void A_cluster_without_its_patroni_section_is_still_an_error()
    {
        var text = TopologySamples.SingleServer.Replace($", {Unit}", "").Replace("{ address", "{ site: A, address")
            .Replace("zabbix: { frontend: https://zabbix.example.org }", "sites: { A: {} }");

        Assert.Equal("patroni is missing, but zabbix has the role postgres.", Errors(text));
    }

    [Fact]
    public void The_file_is_written_without_a_word_of_a_cluster_and_reads_back_the_same()
    {
        var topology = Read(TopologySamples.SingleServer).Topology!;

        var text = TopologyText.Of(new TopologyDraft(topology, new Dictionary<string, string>()));

        Assert.DoesNotMatch("(?i)patroni|etcd|site", text);
        var again = Read(text).Topology!;
        Assert.Equal((topology.Postgres, topology.Sites[0]), (again.Postgres, again.Sites[0]));
    }

    private static string Errors(string text) => string.Join(
        '\n', Read(text).Findings.Where(one => one.Severity == DiagnosticSeverity.Error).Select(one => one.Message));

    private static (DrTopology? Topology, IEnumerable<TopologyDiagnostic> Findings) Read(string text)
    {
        var file = Path.Combine(Directory.CreateTempSubdirectory().FullName, "zabbixdr.yaml");
        File.WriteAllText(file, text);
        var read = TopologyReader.Read(file);
        Directory.Delete(Path.GetDirectoryName(file)!, recursive: true);
        return (read.Topology, read.Diagnostics);
    }
}
