using System.Diagnostics;
using System.Text;
using FsCheck;
using FsCheck.Fluent;
using FsCheck.Xunit;
using ZabbixDR.Engine.Configuration.Compare;

namespace ZabbixDR.Engine.Tests.Configuration.Compare;

public sealed class TextDifferenceTests
{
    private const string Settings = "/etc/zabbix/zabbix_server.conf";

    [Property(MaxTest = 300)]
    public Property Applied_to_the_old_text_it_gives_the_new_one()
    {
        // Few different lines, so that many stay the same.
        var lines = Gen.Elements("a", "b", "c", "", "d e").ListOf().Select(list => list.Prepend("first").ToList());
        return Prop.ForAll(lines.Zip(lines).ToArbitrary(), pair =>
        {
            var (old, changed) = pair;
            var shown = TextDifference.Of("/etc/x", Bytes(Join(old)), Bytes(Join(changed)), showsAllLines: true);
            return old.SequenceEqual(changed) || Apply(old, shown!).SequenceEqual(changed);
        });
    }

    [Fact]
    public void A_changed_secret_is_a_changed_line_without_the_secret() =>
        Assert.Equal(
            "@@ -1,2 +1,2 @@\n-DBPassword=********\n+DBPassword=********\n DBName=zabbix",
            Of("DBPassword=old\nDBName=zabbix\n", "DBPassword=new\nDBName=zabbix\n"));

    [Theory]
    [InlineData("/usr/lib/zabbix/alertscripts/slack.sh", "#!/bin/sh\ncurl https://hooks.example.org/services/T/B/§")]
    [InlineData("/usr/lib/zabbix/alertscripts/notify", "ipmitool -P §")]
    [InlineData("/usr/lib/zabbix/alertscripts/bot.conf", "BOT=§")]
    [InlineData("/etc/zabbix/zabbix_agentd.d/redis.conf", "#!/bin/sh\nAUTH=§")]
    [InlineData("/etc/cron.d/report", "0 1 * * * root sqlplus scott/§")]
    [InlineData("/etc/snmp/snmpd.conf", "com2sec local localhost §")]
    public void Of_a_script_or_an_unknown_file_no_line_is_shown_unasked(string path, string text)
    {
        var (before, after) = (Bytes($"{text}\nA=1\n"), Bytes($"{text}\nA=2\n"));

        Assert.Null(TextDifference.Of(path, before, after));
        Assert.EndsWith("+A=2", TextDifference.Of(path, before, after, showsAllLines: true), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("UserParameter=redis.ping,redis-cli -a § ping")]
    [InlineData("UserParameter = one.word,/opt/check?§")]
    [InlineData("# UserParameter=old[*],snmpget -c § $1")]
    [InlineData("# log in with scott/§")]
    [InlineData("Alias=db:mysql.ping[root,§]")]
    [InlineData("HostMetadata=§")]
    [InlineData("Timeout=3 # was §")]
    [InlineData("ExportUrl=https://discord.example.org/api/webhooks/1/§")]
    [InlineData("Uri=https://api.example.org?id=§")]
    [InlineData("Uri=https://§@git.example.org")]
    [InlineData("Uri=postgresql://a:5432,b:5432/§")]
    [InlineData("archive_command = 'lftp -u backup,§ nas'")]
    [InlineData("ExecStartPre=/usr/bin/check \\\n--auth=§")]
    [InlineData("Environment=REDISCLI_AUTH=§")]
    [InlineData("  on_start: >\n    notify\n\n    AUTH=§")]
    [InlineData("  - §")]
    public void No_secret_of_a_command_or_a_URL_is_shown_beside_a_change_or_in_one(string lines)
    {
        var text = lines.Replace("§", "hunter", StringComparison.Ordinal);

        Assert.DoesNotContain("hunter", Of($"{text}\nA=1\n", $"{text}\nA=2\n")!, StringComparison.Ordinal);
        Assert.DoesNotContain("hunter", Of("A=1\n", $"{text}\n")!, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("/etc/zabbix/zabbix_server.conf", "# CacheSize=32M")]
    [InlineData("/etc/postgresql/17/main/conf.d/tuning.conf", "shared_preload_libraries = 'timescaledb, pgaudit'")]
    [InlineData("/var/lib/pgsql/17/data/pg_hba.conf", "host  all  zabbix  10.1.0.0/16  scram-sha-256")]
    [InlineData("/etc/patroni/config.yml", "  loop_wait: 10")]
    [InlineData("/etc/default/etcd", "ETCD_INITIAL_CLUSTER=\"a=https://10.1.0.11:2380,b=https://10.2.0.12:2380\"")]
    [InlineData("/etc/pgbackrest/pgbackrest.conf", "[global:archive-push]")]
    [InlineData("/etc/systemd/system/patroni.service.d/restart.conf", "Restart=on-failure")]
    public void A_plain_setting_of_a_service_is_shown(string path, string line) =>
        Assert.EndsWith($"\n+{line}", TextDifference.Of(path, Bytes("a=1"), Bytes(line)), StringComparison.Ordinal);

    [Fact]
    public void A_secret_or_binary_or_huge_file_shows_no_line()
    {
        Assert.Null(TextDifference.Of("/etc/zabbix/agent.psk", "1"u8.ToArray(), "2"u8.ToArray()));
        Assert.Null(TextDifference.Of(Settings, "1"u8.ToArray(), [0, 1]));
        Assert.Null(TextDifference.Of(Settings, "1"u8.ToArray(), new byte[TextDifference.Largest + 1]));
    }

    [Fact]
    public void Files_with_the_most_lines_without_a_common_line_take_a_moment()
    {
        static string Many(char letter) =>
            string.Concat(Enumerable.Range(0, TextDifference.MostLines).Select(number => $"{letter}{number:00000}\n"));
        var clock = Stopwatch.StartNew();

        Assert.NotNull(Of(Many('a'), Many('b')));

        Assert.True(clock.Elapsed < TimeSpan.FromSeconds(20), $"took {clock.Elapsed}");
    }

    [Fact]
    public void Control_characters_do_not_reach_the_terminal() =>
        Assert.Equal("@@ -1,1 +1,1 @@\n-a=x\n+a=?[31m", Of("a=x", "a=\u001b[31m"));

    private static string Join(IEnumerable<string> lines) => string.Concat(lines.Select(line => line + "\n"));

    private static string? Of(string before, string after) =>
        TextDifference.Of(Settings, Bytes(before), Bytes(after));

    private static byte[] Bytes(string text) => Encoding.UTF8.GetBytes(text);

    private static IEnumerable<string> Apply(List<string> old, string shown)
    {
        var (result, at) = (new List<string>(), 0);
        foreach (var line in shown.Split('\n'))
        {
            if (line.StartsWith("@@ -", StringComparison.Ordinal))
            {
                var from = int.Parse(line[4..line.IndexOf(',', StringComparison.Ordinal)]) - 1;
                result.AddRange(old[at..from]);
                at = from;
            }
            else if (line[0] == '+')
            {
                result.Add(line[1..]);
            }
            else
            {
                Assert.Equal(old[at++], line[1..]);
                if (line[0] == ' ')
                {
                    result.Add(line[1..]);
                }
            }
        }

        return result.Concat(old[at..]);
    }
}
