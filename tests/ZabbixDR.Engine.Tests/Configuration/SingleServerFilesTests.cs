using ZabbixDR.Engine.Configuration.Paths;
using ZabbixDR.Engine.Configuration.References;
using ZabbixDR.Engine.Recovery.Steps.Configuration;
using ZabbixDR.Engine.Topology;

namespace ZabbixDR.Engine.Tests.Configuration;

public sealed class SingleServerFilesTests
{
    private const string Debian = "postgresql@17-main.service";
    private const string Rocky = "postgresql-17.service";
    private const string Config = "/etc/postgresql/17/main";
    private const string Data = "/var/lib/pgsql/17/data";

    [Theory]
    [InlineData(Debian, $"{Config}/conf.d/own.conf", true)]
    [InlineData(Debian, "/etc/postgresql-common/createcluster.conf", true)]
    [InlineData(Debian, "/etc/systemd/system/postgresql@17-main.service.d/own.conf", true)]
    [InlineData(Debian, "/etc/systemd/system/postgresql@.service.d/own.conf", true)]
    [InlineData(Debian, "/etc/postgresql/17/other/postgresql.conf", false)]
    [InlineData(Debian, "/etc/patroni/config.yml", false)]
    [InlineData(Rocky, $"{Data}/pg_hba.conf", true)]
    [InlineData(Rocky, "/etc/systemd/system/postgresql-17.service.d/override.conf", true)]
    [InlineData(Rocky, $"{Data}/base/1/1259", false)]
    public void The_archive_has_the_files_of_this_instance_and_none_of_its_data(string unit, string path, bool has)
    {
        var topology = With(unit);
        var paths = ConfigurationPaths.For(topology.Nodes[0], topology);

        Assert.Equal(has, new PathPatterns(paths.Select(one => one.Path)).Include(path));
        Assert.DoesNotMatch("(?i)patroni|etcd", string.Join('\n', paths));
    }

    [Theory]
    [InlineData(Debian, $"{Config}/postgresql.conf", "Postgres")]
    [InlineData(Debian, $"{Config}/pg_hba.conf /etc/zabbix/zabbix_server.conf", "PostgresReload")]
    [InlineData(Debian, $"{Config}/pg_hba.conf /etc/systemd/system/postgresql@.service.d/own.conf", "Postgres")]
    [InlineData(Rocky, $"{Data}/postgresql.auto.conf", "Postgres")]
    [InlineData(Rocky, $"{Data}/pg_ident.conf", "PostgresReload")]
    [InlineData(Rocky, $"{Data}/pg_hosts.conf", "PostgresReload")]
    public void The_server_restarts_for_its_files_unless_a_reload_is_enough(string unit, string files, string kind)
    {
        var (topology, paths) = (With(unit), files.Split(' '));
        var platform = unit == Debian ? PlatformLayout.Debian : PlatformLayout.RedHat;

        var units = ServiceToRestart.Of(topology.Nodes[0], topology, platform, paths);

        Assert.Equal([unit], units.Where(name => name != platform.ZabbixServerUnit));
        Assert.Equal(kind, $"{ServiceToRestart.KindOfDatabase(topology, platform, paths)}");
    }

    [Fact]
    public void A_file_in_conf_d_overrides_the_libraries_of_postgresql_conf()
    {
        (string, string)[] lines =
        [
            ($"{Config}/postgresql.conf", "shared_preload_libraries = 'pg_stat_statements'"),
            ($"{Config}/conf.d/own.conf", "shared_preload_libraries = 'timescaledb'"),
        ];

        Assert.Equal(["timescaledb"], PreloadedLibraries.In(lines, ServerFiles.Of(With(Debian)).IncludesFirst));
    }

    private static DrTopology With(string unit) => TopologyReader.Parse(
        "/t.yaml",
        $$"""
        version: 1
        name: one
        access: { becomeMethod: sudo }
        nodes:
          zabbix: { address: local, roles: [postgres, zabbix-server] }
        postgres: { version: 17, unit: "{{unit}}" }
        """).Require();
}
