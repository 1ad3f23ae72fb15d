using ZabbixDR.Engine.Nodes;
using ZabbixDR.Engine.Setup;
using ZabbixDR.Engine.Topology;

namespace ZabbixDR.Engine.Tests.Setup;

public sealed class SingleServerDiscoveryTests
{
    private const string Debian = "/usr/lib/postgresql/17/bin\t/var/lib/postgresql/17/main";
    private const string Rocky = "/usr/pgsql-17/bin\t/var/lib/pgsql/17/data";

    [Theory]
    [InlineData($"postgresql@17-main.service\t{Debian}", "/etc/postgresql/17/main", "postgresql@17-main.service", null)]
    [InlineData($"\t{Debian}", "/etc/postgresql/17/zbx", "postgresql@17-zbx.service", null)]
    [InlineData($"\t{Rocky}", "/var/lib/pgsql/17/data", "postgresql-17.service", null)]
    [InlineData($"own.service\t{Debian}", "/etc/postgresql/17/main", "own.service", "/etc/postgresql/17/main")]
    public void The_unit_is_that_of_the_instance_and_a_derivable_directory_is_left_out(
        string line, string config, string unit, string? written)
    {
        var postgres = Instance(5432, line).ForTopology(PlatformLayout.Debian, config);

        Assert.Equal((unit, written), (postgres.Unit, postgres.ConfigDirectory));
        Assert.Equal(line.Contains("pgsql-17") ? "/usr/pgsql-17/bin" : null, postgres.BinDirectory);
    }

    [Fact]
    public void The_instance_with_the_newest_report_is_that_of_Zabbix()
    {
        var (empty, copy, live) = (Instance(1), Instance(2), Instance(3));

        Assert.Equal(live, FindZabbixInstance.Newest([(empty, null), (copy, At(1)), (live, At(2))]));
        Assert.Null(FindZabbixInstance.Newest([(empty, null)]));

        static DateTimeOffset? At(int second) => DateTimeOffset.FromUnixTimeSeconds(second);
    }

    [Theory]
    [InlineData("", "", "zabbix", null)]
    [InlineData("[main]\npg1-path=/var/lib/pgsql/10/data", "", "zabbix", null)]
    [InlineData("[global]\nrepo1-retention-full=5\n[zabbix]\npg1-path=/other", "", "zabbix-5432", 5)]
    [InlineData("[other]\npg1-path=/other\n[own]\npg1-path=/data/", "", "own", null)]
    [InlineData("[own]\npg1-path=/link", "pgbackrest --stanza=own archive-push %p", "own", null)]
    public async Task Only_a_stanza_of_this_instance_counts_and_else_one_is_proposed(
        string text, string command, string stanza, int? retention)
    {
        var request = new DiscoveryRequest("/t.yaml", "local", new AccessSettings());
        await using var ssh = new DiscoveredHosts(request, new SessionAccess());
        var found = new DiscoveredDeployment(request, ssh, PlatformLayout.Debian, new Progress<OperationMessage>());

        var settings = await new DiscoverPgBackRest(found, new() { Version = 17, DataDirectory = "/data" })
            .OfSingleServerAsync(text, command, CancellationToken.None);

        Assert.Equal((stanza, retention), (settings.Stanza, settings.RetentionFull));
        Assert.Equal(stanza != "own", found.Notes.ContainsKey("pgbackrest"));
    }

    private static RunningInstance Instance(int port, string rest = $"\t{Debian}") =>
        RunningInstance.Parse("postgres", ["a greeting", $"17\t{port}\t/run/postgresql\t{rest}"]).Single();
}
