using System.Text;
using ZabbixDR.Engine.Configuration.Addresses;

namespace ZabbixDR.Engine.Tests.Configuration.Addresses;

public sealed class AddressChangeTests
{
    private static readonly AddressChange s_change = new(
        [
            new("a", "10.0.0.1", "10.9.0.7", true), new("a", "fd00::1", "fd09::7", true),
            new("a", "a.old.example", "a.new.example", true),
        ],
        Admits: false);

    private static readonly AddressChange s_admitting = s_change with { Admits = true };

    [Theory]
    [InlineData("hosts: 10.0.0.1:2379,10.0.0.11:2379", "hosts: 10.9.0.7:2379,10.0.0.11:2379")]
    [InlineData("CLUSTER=10.0.0.1=https://10.0.0.1:2380", "CLUSTER=10.0.0.1=https://10.9.0.7:2380")]
    [InlineData("Server=::ffff:10.0.0.1,A.old.example\r\n", "Server=::ffff:10.9.0.7,a.new.example\r\n")]
    [InlineData("listen: '[FD00:0::1]:8008' # é", "listen: '[fd09::7]:8008' # é")]
    [InlineData("host all all 10.0.0.1/32 md5", "host all all 10.9.0.7/32 md5")]
    [InlineData("host all all 10.0.0.1 255.255.255.255 md5", "host all all 10.9.0.7 255.255.255.255 md5")]
    [InlineData("    10.0.0.1/24 dev eth0", "    10.9.0.7/24 dev eth0")]
    [InlineData("10.0.0.1:5432:*:postgres:x", "10.9.0.7:5432:*:postgres:x")]
    [InlineData("z = password=x host=10.0.0.1", "z = password=x host=10.9.0.7")]
    [InlineData("$DB['SERVER'] = '10.0.0.1';", "$DB['SERVER'] = '10.9.0.7';")]
    public void A_whole_address_is_replaced(string before, string after) =>
        Assert.Equal(after, Apply(s_change, before));

    [Theory]
    [InlineData("110.0.0.1 10.0.0.10 1.10.0.0.1 10.0.0.1.nip.io node-10.0.0.1 fd00::10 fd00::1:2 b.a.old.example")]
    [InlineData("cert: /etc/ssl/10.0.0.1/server.crt")]
    [InlineData("# 10.0.0.1")]
    [InlineData("name: 10.0.0.1\nHostname=a.old.example\nETCD_NAME=\"10.0.0.1\"\nDBPassword=10.0.0.1")]
    [InlineData("host all all 10.0.0.1/24 md5")]
    public void Parts_names_paths_passwords_and_networks_stay(string text) => Assert.Equal(text, Apply(s_change, text));

    [Fact]
    public void Two_hosts_can_swap_their_addresses() => Assert.Equal(
        "10.0.0.2,10.0.0.1",
        Apply(
            new([new("a", "10.0.0.1", "10.0.0.2", true), new("b", "10.0.0.2", "10.0.0.1", true)], false),
            "10.0.0.1,10.0.0.2"));

    [Theory]
    [InlineData("", true)]
    [InlineData("host all all 0.0.0.0/0 md5", true)]
    [InlineData("host replication all 0.0.0.0/0 reject\nhost replication all 10.9.0.0/16 md5", true)]
    [InlineData("host replication all 10.9.0.0/16 scram-sha-256", false)]
    [InlineData("host replication r 10.0.0.1/32 md5", false)]
    public void A_network_is_named_unless_another_rule_admits_the_same_logins(string further, bool isNamed) =>
        Assert.Equal(isNamed, s_change.Unadmitted($"hostssl replication r 10.0.0.0/24 md5\n{further}").Any());

    [Fact]
    public void An_admitted_address_gets_the_privileges_of_the_old_one_once()
    {
        var once =
            Apply(s_admitting, "- host all postgres 10.0.0.0/16 reject\n- 'host all all 10.0.0.0/16 cert map=m'");

        Assert.Equal(
            """
            - host all postgres 10.9.0.7/32 reject
            - host all postgres 10.0.0.0/16 reject
            - 'host all all 10.9.0.7/32 cert map=m'
            - 'host all all 10.0.0.0/16 cert map=m'
            """,
            once);
        Assert.Equal(once, Apply(s_admitting, once));
    }

    [Fact]
    public void The_dynamic_configuration_stays_JSON() => Assert.Equal(
        """{"ttl":30,"p":{"host":"10.9.0.7","pg_hba":["host a b 10.9.0.7/32 md5","host a b 10.0.0.0/24 md5"]}}""",
        s_admitting.ApplyToJson("""{"ttl": 30, "p": {"host": "10.0.0.1", "pg_hba": ["host a b 10.0.0.0/24 md5"]}}"""));

    [Theory]
    [InlineData("/root/.pgpass", "10.0.0.1:5432:*:postgres:hunter2")]
    [InlineData("/etc/zabbix/zabbix_agentd.conf", "UserParameter=r,redis-cli -h 10.0.0.1 -a hunter2")]
    [InlineData("/etc/pgbouncer/pgbouncer.ini", "z = password=hunter2 host=10.0.0.1")]
    public void A_plan_shows_the_addresses_of_a_line_and_not_its_password(string path, string line)
    {
        var shown = string.Join('\n', s_change.Describe(path, line));

        Assert.Matches(@"^- .*10\.0\.0\.1.*\n\+ .*10\.9\.0\.7", shown);
        Assert.DoesNotContain("hunter2", shown);
    }

    private static string Apply(AddressChange change, string text) =>
        Encoding.Latin1.GetString(change.Apply("/etc/x.conf", Encoding.Latin1.GetBytes(text)));
}
