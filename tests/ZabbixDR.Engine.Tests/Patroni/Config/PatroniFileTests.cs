using ZabbixDR.Engine.Nodes.Units;
using ZabbixDR.Engine.Patroni.Config;

namespace ZabbixDR.Engine.Tests.Patroni.Config;

/// <summary>
/// The recorded file is the lab's on pg-siteA, with its passwords replaced: cat /etc/patroni/config.yml.
/// </summary>
public sealed class PatroniFileTests
{
    private static string Recorded(string name) =>
        File.ReadAllText(Path.Combine(AppContext.BaseDirectory, "Patroni", "Recorded", name));

    [Fact]
    public void A_members_file_gives_its_facts_and_none_of_its_passwords()
    {
        var text = Recorded("config.debian-13.yml");
        var file = PatroniFile.Parse("pg-siteA", "/etc/patroni/config.yml", text);

        Assert.Contains("canary-patroni", text, StringComparison.Ordinal);
        Assert.DoesNotContain("canary", file.ToString(), StringComparison.Ordinal);
        Assert.Equal(
            ("zabbix-cluster", "/service", "pg-siteA", 8008),
            (file.Scope, file.Namespace, file.Name, file.RestPort!.Value));
        Assert.Equal(["10.77.1.11:2379", "10.77.2.12:2379", "10.77.2.13:2379"], file.EtcdHosts);
        Assert.Equal(
            (true, "/etc/patroni/pki/ca.crt", "/etc/patroni/pki/client.crt", "/etc/patroni/pki/client.key", "root"),
            (file.EtcdUsesTls, file.EtcdCaFile, file.EtcdCertFile, file.EtcdKeyFile, file.EtcdUser));
        Assert.Equal(
            ("/var/lib/postgresql/17/main", 5432, "/var/run/postgresql"),
            (file.DataDirectory, file.PostgresPort!.Value, file.SocketDirectory));
    }

    [Fact]
    public void Merged_mappings_count_as_they_do_for_Patroni()
    {
        const string Text = """
            x-tls: &tls {cacert: /ca, cert: /crt, key: /key, protocol: https}
            x-paths: &pg
              data_dir: /data
              listen: 0.0.0.0:1
            scope: zabbix-cluster
            etcd3:
              hosts: a:1
              <<: *tls
              key: /own
            postgresql:
              <<: [*pg, *tls]
              listen: 0.0.0.0:5433
            """;

        var file = PatroniFile.Parse("pg-siteA", "/etc/patroni/config.yml", Text);

        Assert.Equal(
            (true, "/ca", "/crt", "/own"), (file.EtcdUsesTls, file.EtcdCaFile, file.EtcdCertFile, file.EtcdKeyFile));
        Assert.Equal(("/data", 5433), (file.DataDirectory, file.PostgresPort));
    }

    [Fact]
    public void The_environment_goes_before_the_files_and_a_later_file_before_an_earlier_one()
    {
        (string, string)[] files =
        [
            (
                "/p/10.yml",
                "scope: first\nname: one\netcd3: {hosts: a:1, cacert: /ca, username: root}\n"
                    + "postgresql: {data_dir: /a}"),
            ("/p/20.yml", "name: two\netcd3: {hosts: [b:2, c:3], username: null}\npostgresql: {data_dir: /b}"),
        ];
        var variables = new Dictionary<string, string>
        {
            ["PATRONI_SCOPE"] = "zabbix",
            ["PATRONI_POSTGRESQL_DATA_DIR"] = "/c",
            ["PATRONI_NAME"] = "",
            ["PG_MALLOC_ARENA_MAX"] = "1",
        };

        var file = PatroniFile.Of(PatroniLayers.Of("pg-siteA", files, variables));

        Assert.Equal(
            ("zabbix", "two", "/ca", null, "/c"),
            (file.Scope, file.Name, file.EtcdCaFile, file.EtcdUser, file.DataDirectory));
        Assert.Equal(["b:2", "c:3"], file.EtcdHosts);
    }

    [Theory]
    [InlineData("")]
    [InlineData("~")]
    [InlineData("null")]
    [InlineData("Null")]
    [InlineData("NULL")]
    public void A_null_in_each_of_its_spellings_is_no_value(string spelling)
    {
        var file = PatroniFile.Parse("n", "/p", $"scope: x\n\"restapi\":\n  \"certfile\": {spelling}\n  listen: a:1");

        Assert.Equal((false, 1), (file.RestUsesTls, file.RestPort));
    }

    [Fact]
    public void Hosts_may_stand_in_the_environment_as_a_list() => Assert.Equal(
        ["a:1", "b:2"],
        PatroniFile.Of(PatroniLayers.Of(
            "n",
            [("/p", "scope: x")],
            new Dictionary<string, string> { ["PATRONI_ETCD3_HOSTS"] = "'a:1','b:2'" })).EtcdHosts);

    [Theory]
    [InlineData("scope: x\nname: [unclosed\n  password: canary")]
    [InlineData("canary")]
    [InlineData("a: b\n\tpassword: canary")]
    public void A_file_that_cannot_be_read_is_reported_by_its_place_and_not_quoted(string text)
    {
        var error = Assert.Throws<DrException>(() => PatroniFile.Parse("pg-siteA", "/etc/patroni/config.yml", text));

        Assert.Equal(("PatroniFileUnreadable", "pg-siteA"), (error.Id, error.Node));
        Assert.DoesNotContain("canary", error.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void Hosts_of_etcd_may_be_a_list() =>
        Assert.Equal(["a:1", "b:2"], PatroniFile.Parse("n", "/p", "etcd:\n  hosts: [a:1, b:2]").EtcdHosts);

    [Theory]
    [InlineData("10.0.0.1:2379", "10.0.0.1", 2379)]
    [InlineData("https://etcd-1.example:2379", "etcd-1.example", 2379)]
    [InlineData("[fd00::1]:2379", "fd00::1", 2379)]
    [InlineData("etcd-1", "etcd-1", null)]
    [InlineData(null, null, null)]
    public void An_address_is_taken_apart(string? text, string? host, int? port) =>
        Assert.Equal((host, port), PatroniFile.HostAndPort(text));

    [Fact]
    public void A_unit_tells_its_user_and_its_file() =>
        Assert.Equal(("postgres", "/etc/patroni/config.yml"), Parse(Recorded("unit.debian-13.txt")));

    // In the form of systemctl show --property=User,ExecStart,Environment,EnvironmentFiles patroni;
    // PATRONI_NAME was added by hand.
    [Fact]
    public void A_unit_may_name_a_folder_and_set_variables()
    {
        var unit = PatroniUnit.Of(new(
        [
            "ExecStart={ path=/usr/bin/patroni ; argv[]=/usr/bin/patroni /etc/patroni/conf.d ; ignore_errors=no ; "
                + "start_time=[n/a] ; stop_time=[n/a] ; pid=0 ; code=(null) ; status=0/0 }",
            "Environment=MALLOC_ARENA_MAX=1 PG_MALLOC_ARENA_MAX= \"PATRONI_NAME=pg one\"",
            "EnvironmentFiles=/etc/patroni_env.conf (ignore_errors=yes)",
            "User=postgres",
        ]));

        Assert.Equal("/etc/patroni/conf.d", unit.ConfigFile);
        Assert.Equal("pg one", unit.Variables["PATRONI_NAME"]);
        Assert.Equal(["/etc/patroni_env.conf"], unit.VariableFiles);
        Assert.Equal(
            new Dictionary<string, string> { ["A"] = "b c", ["D"] = "" },
            UnitVariables.OfFile("# x\nA=1\nA='b c'\n\nD=\n"));
    }

    [Theory]
    [InlineData("/usr/bin/patroni /etc/patroni", "/etc/patroni")]
    [InlineData("/usr/bin/python3 /usr/bin/patroni /srv/p.yaml", "/srv/p.yaml")]
    [InlineData("/usr/bin/patroni", null)]
    public void The_program_is_not_taken_for_its_configuration(string command, string? file) =>
        Assert.Equal(("postgres", file), Parse($"ExecStart={{ path=/x ; argv[]={command} ; ignore_errors=no }}"));

    [Fact]
    public void An_unknown_unit_tells_no_file() => Assert.Equal(("postgres", null), Parse("User="));

    private static (string User, string? ConfigFile) Parse(string text) =>
        PatroniUnit.Of(new(text.Split('\n'))) is var unit ? (unit.User, unit.ConfigFile) : default;
}
