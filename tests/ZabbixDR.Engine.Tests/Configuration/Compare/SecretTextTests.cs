using FsCheck;
using FsCheck.Fluent;
using FsCheck.Xunit;
using ZabbixDR.Engine.Configuration.Compare;

namespace ZabbixDR.Engine.Tests.Configuration.Compare;

public sealed class SecretTextTests
{
    // How the files that a backup covers, and the scripts among them, write secrets. § stands for the secret.
    private static readonly string[] s_syntaxes =
    [
        "DBPassword=§",
        "  password: §",
        "    password: '§'  # of the superuser",
        "repo1-cipher-pass=§",
        "repo1-s3-key-secret = §",
        "ETCD_ROOT_PASSWORD=\"§\"",
        "export PGPASSWORD='§'; psql",
        "$DB['PASSWORD'] = '§';",
        "{\"user\": \"zabbix\", \"password\": \"§\"}",
        "primary_conninfo = 'host=10.1.0.21 user=replicator password=§ sslmode=prefer'",
        "DBTLSConnect=postgresql://zabbix:§@10.1.0.21/zabbix",
        "etcdctl --user root:§ snapshot save x.db",
        "curl -u admin:§ https://10.1.0.100/",
        "sshpass -p § ssh host",
        "mysqldump --password=§ zabbix",
        "mount -o username=backup,password=§ //nas/backup /mnt",
        "stats auth admin:§ # the token of HAProxy: §",
        "VaultToken=§",
        "rocommunity §",
        "machine nas login backup password §",
        "#DBPassword=§",
        "# The old password was §",
        "- authorization: Bearer §",
        "password: |\n  §\nname: x",
        "password:\n  §\n  §\nname: x",
        "PASSWORD=\\\n  §\nname=x",
    ];

    [Property(MaxTest = 2000)]
    public Property No_secret_is_shown_in_any_syntax()
    {
        const string Letters = "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOP0123456789!$%&()*+,-.;<=>?@[]^_{|}~/";
        var secrets = Gen.Elements(Letters.ToCharArray()).ArrayOf().Where(letters => letters.Length > 5)
            .Select(letters => "Zq7" + new string(letters));
        var cases = Gen.Elements(s_syntaxes).Zip(secrets);
        return Prop.ForAll(cases.ToArbitrary(), one =>
        {
            var lines = one.Item1.Replace("§", one.Item2, StringComparison.Ordinal).Split('\n');
            var masked = SecretText.Of(lines);
            return (masked.Count == lines.Length && masked.All(line => !line.Contains("Zq7", StringComparison.Ordinal)))
                .Label(string.Join('\n', masked));
        });
    }

    [Theory]
    [InlineData("\"zabbix\" \"hunter2\"")]
    [InlineData("url=postgresql://zabbix:hunter2Key=x@db/zabbix")]
    [InlineData("url=postgresql://zabbix:hunter2Key=@db/zabbix")]
    [InlineData("url=postgresql://zabbix:hunter2pass@db:5432/zabbix")]
    [InlineData("url=postgresql://zabbix:hunter2@keyserver:5432/zabbix")]
    [InlineData("createUser -e 0x80 traps SHA hunter2 AES")]
    [InlineData("ETCDCTL_USER='root:hunter2' etcdctl snapshot save x")]
    public void A_password_after_a_user_name_is_masked(string line) =>
        Assert.DoesNotContain("hunter2", SecretText.Of([line])[0], StringComparison.Ordinal);

    [Theory]
    [InlineData("ttl: 30")]
    [InlineData("  bin_dir: /usr/lib/postgresql/17/bin")]
    [InlineData("  keyfile: /etc/patroni/pki/client.key")]
    [InlineData("TLSKeyFile=/etc/zabbix/agent.key")]
    [InlineData("ServerActive=10.1.0.31;10.2.0.32")]
    [InlineData("# Mode of the proxy: 0 active, 1 passive")]
    [InlineData("synchronous_mode: true")]
    [InlineData("StartPollersUnreachable=1")]
    [InlineData("0 1 * * 0 postgres pgbackrest --stanza=zabbix-cluster --type=full backup")]
    [InlineData("ETCD_INITIAL_CLUSTER=\"etcd-1=https://10.1.0.11:2380\"")]
    public void What_is_no_secret_stays(string line) => Assert.Equal([line], SecretText.Of([line]));

    [Theory]
    [InlineData("x=7f3kQ9dLm2Vb8sT1xYz0Aw==", "x=********")]
    [InlineData("7f3kQ9dLm2Vb8sT1xYz0Aw==", "********")]
    public void Random_text_is_hidden_without_its_name(string line, string shown) =>
        Assert.Equal([shown], SecretText.Of([line]));

    [Theory]
    [InlineData("/etc/zabbix/agent.psk", "1f2e")]
    [InlineData("/etc/etcd/pki/server.key", "x")]
    [InlineData("/var/lib/zabbix/.pgpass", "x")]
    [InlineData("/etc/patroni/all.pem", "x\n-----BEGIN RSA PRIVATE KEY-----\n")]
    [InlineData("/etc/patroni/pki/ca.crt", "-----BEGIN CERTIFICATE-----")]
    [InlineData("/home/x/.ssh/id_ed25519", "x")]
    public void Of_a_secret_or_encoded_file_no_line_is_shown(string path, string text) =>
        Assert.True(SecretText.IsHidden(path, text));

    [Theory]
    [InlineData("/etc/patroni/config.yml", "password: x")]
    [InlineData("/etc/zabbix/passive.conf", "x")]
    public void Others_are_shown(string path, string text) => Assert.False(SecretText.IsHidden(path, text));
}
