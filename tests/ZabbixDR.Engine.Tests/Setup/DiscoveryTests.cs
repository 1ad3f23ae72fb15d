using System.Net;
using System.Net.Sockets;
using ZabbixDR.Engine.Nodes;
using ZabbixDR.Engine.Setup;
using ZabbixDR.Engine.Tests.Nodes;
using ZabbixDR.Engine.Topology;

namespace ZabbixDR.Engine.Tests.Setup;

public sealed class DiscoveryTests
{
    [Fact]
    public void Names_decide_on_sites_before_networks_and_any_name_becomes_a_valid_one()
    {
        var (sites, nodes) = DiscoveredLayout.Of(
        [
            new("pg-siteA", "10.9.0.1", NodeRole.Postgres),
            new("pg-siteB", "10.2.0.1", NodeRole.Postgres),
            new("main server", "z.example.org", NodeRole.ZabbixServer) { Ip = "10.9.0.3", Database = new("db", 6432) },
            new("main/server", "10.2.0.3", NodeRole.ZabbixServer),
            new("beside", "10.2.0.3", NodeRole.Proxy),
            new("-branch", "10.1.0.1", NodeRole.Proxy),
        ]);

        Assert.Equal(
            ["pg-siteA A", "pg-siteB B", "main_server A", "main_server-2 B", "_branch C"],
            nodes.Select(node => $"{node.Name} {node.Site}"));
        Assert.Equal([NodeRole.ZabbixServer, NodeRole.Proxy], nodes[3].Roles);
        Assert.Equal(["db:6432", "", ""], sites.Select(site => $"{site.Database}"));
    }

    [Fact]
    public void One_host_is_one_node_whatever_its_services_call_themselves()
    {
        var (_, nodes) = DiscoveredLayout.Of(
        [
            new("db1", "db1.example", NodeRole.Postgres) { Ip = "10.1.0.1" },
            new("db2", "10.1.0.2", NodeRole.Postgres),
            new("etcd1", "10.1.0.1", NodeRole.Etcd),
            new("db2", "10.9.0.2", NodeRole.Etcd),
            new("etcd3", "10.1.0.3", NodeRole.Etcd),
            new("zabbix", "z.example", NodeRole.ZabbixServer) { Ip = "10.1.0.3" },
            new("behind", "10.1.0.2", NodeRole.ZabbixServer) { SshPort = 2222 },
        ]);

        Assert.Equal(
            [
                "db1 10.1.0.1 Postgres,Etcd", "db2 10.1.0.2 Postgres,Etcd", "etcd3 10.1.0.3 Etcd,ZabbixServer",
                "behind 10.1.0.2 ZabbixServer",
            ],
            nodes.Select(node => $"{node.Name} {node.Address} {string.Join(',', node.Roles)}"));
    }

    [Fact]
    public void Rows_that_Zabbix_keeps_of_former_names_are_no_servers()
    {
        ZabbixHaNode[] rows =
        [
            Row("", "localhost", ZabbixHaStatus.Stopped, 1),
            Row("old", "a", ZabbixHaStatus.Stopped, 2),
            Row("new", "a", ZabbixHaStatus.Active, 3),
            Row("down", "b", ZabbixHaStatus.Stopped, 2),
        ];

        Assert.Equal(["new", "down"], DiscoverZabbix.Current(rows).Select(row => row.Name));

        static ZabbixHaNode Row(string name, string address, ZabbixHaStatus status, int seen) => new()
        {
            Name = name,
            Address = address,
            Port = 10051,
            Status = status,
            LastAccess = DateTimeOffset.FromUnixTimeSeconds(seen),
            Age = default,
            FailoverDelay = null,
            ReadFrom = "",
        };
    }

    [Fact]
    public async Task A_port_that_refuses_is_closed()
    {
        using var socket = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
        socket.Bind(new IPEndPoint(IPAddress.Loopback, 0));
        var port = ((IPEndPoint)socket.LocalEndPoint!).Port;

        Assert.False(await DiscoverEtcd.AreOpenAsync(["127.0.0.1"], port, CancellationToken.None));
        socket.Listen();
        Assert.True(await DiscoverEtcd.AreOpenAsync(["127.0.0.1"], port, CancellationToken.None));
    }

    [Fact]
    public async Task The_poolers_port_may_be_in_an_included_file()
    {
        var node = new TextNode(
            new("n", "A", "local", null, []),
            ("/a.ini", "listen_port=1\n%include /b.ini\n;listen_port=2"),
            ("/b.ini", "listen_port = 6543\n%include /a.ini"));

        Assert.Equal(6543, await DiscoverPooler.ReadPortAsync(node, ["/a.ini"], CancellationToken.None));
    }

    [Fact]
    public async Task The_stanza_is_that_of_the_data_directory_and_has_all_its_repositories()
    {
        const string Text = "[other]\npg1-path=/o\nrepo1-path=/no\n[ours]\npg1-path=/data\n"
            + "[global]\nrepo1-path=/one\nrepo2-path=/two\nrepo2-cipher-type=aes-256-cbc\n"
            + "repo1-retention-full=30\nrepo1-retention-full-type=time\n[ours:backup]\nrepo2-retention-full=4\n";
        var request = new DiscoveryRequest("/t.yaml", "local", new AccessSettings()) { SecretDirectory = "/s" };
        await using var ssh = new DiscoveredHosts(request, new SessionAccess());
        var found = new DiscoveredDeployment(request, ssh, PlatformLayout.Debian, new Progress<OperationMessage>());

        var settings = await new DiscoverPgBackRest(found, new() { Version = 17, DataDirectory = "/data" })
            .OfAsync(Text, CancellationToken.None);

        Assert.Equal("ours", settings.Stanza);
        Assert.Equal(
            ["/one ", "/two file:/s/BACKUP_ENCRYPTION_KEY_2"],
            settings.Repositories.Select(one => $"{one.Path} {one.CipherPass}"));
        Assert.Equal(
            [(null, 30), (4, null)], settings.Repositories.Select(one => (one.RetentionFull, one.RetentionDays)));
    }

    [Theory]
    [InlineData("posix", RepositoryType.Posix)]
    [InlineData("cifs", RepositoryType.Cifs)]
    [InlineData("azure", RepositoryType.Azure)]
    [InlineData("gcs", RepositoryType.Gcs)]
    [InlineData("sftp", RepositoryType.Sftp)]
    public async Task A_repository_keeps_its_type(string type, RepositoryType expected)
    {
        var request = new DiscoveryRequest("/t.yaml", "local", new AccessSettings());
        await using var ssh = new DiscoveredHosts(request, new SessionAccess());
        var found = new DiscoveredDeployment(request, ssh, PlatformLayout.Debian, new Progress<OperationMessage>());

        var settings = await new DiscoverPgBackRest(found, new() { Version = 17 })
            .OfAsync($"[global]\nrepo1-type={type}\nrepo1-path=/one\n", CancellationToken.None);

        Assert.Equal((expected, "/one"), (settings.Repository.Type, settings.Repository.Path));
    }
}
