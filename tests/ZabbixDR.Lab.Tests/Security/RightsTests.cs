using System.Text.RegularExpressions;

namespace ZabbixDR.Lab.Tests;

/// <summary>The two profiles of rights, on hosts whose login user has nothing else.</summary>
[Collection(LabTestGroup.Name)]
public sealed class RightsTests(LabFixture fixture, WatcherRights rights) : IClassFixture<WatcherRights>
{
    private const string Watcher = WatcherRights.User;
    private readonly string _topology = rights.Topology;

    // What the commands that look need beside a deployment; a new one without arguments needs no line here.
    private static readonly Dictionary<string, string?> Arguments = new()
    {
        ["Get-PgKeptData"] = null, // gives nothing where nothing was kept
        ["Test-DrConfigurationBackup"] = null, // reads private keys
        ["Test-EtcdSnapshot"] = null, // reads a file of the management host alone
        ["Test-PgBackRestRepository"] = "-Full",
        ["Test-PgRecoveryTarget"] = "'2026-01-01 00:00:00+00'",
        ["Test-ZabbixFrontend"] = null, // asks a web server, and no node
    };

    [Fact]
    public async Task Both_files_are_what_visudo_takes()
    {
        foreach (var rule in fixture.Session.Run("New-DrSudoRule").Require().As<DrSudoRule>())
        {
            var check = await fixture.Lab.ExecAsync(
                "pg-siteA", "sh", "-c",
                "printf %s \"$1\" >/run/check.sudoers; chmod 440 /run/check.sudoers; visudo -csf /run/check.sudoers",
                "sh", rule.Content);

            Assert.True(check.Succeeded, check.Output + check.Error);
            Assert.Equal("/etc/sudoers.d/zabbixdr", rule.Path);
        }
    }

    [Fact]
    public async Task With_observe_alone_every_read_only_command_does_its_work()
    {
        // As a run of another management host leaves it on a node.
        const string Journal =
            """{"run":"20260101T000000Z-cafe","number":1,"at":"2026-01-01T00:00:00+00:00","event":"Planned","operator":"alice@elsewhere","plan":{"id":"20260101T000000Z-cafe","runbook":"EtcdRestore","title":"A run","deployment":"lab","createdAt":"2026-01-01T00:00:00+00:00","createdBy":"alice@elsewhere","moduleVersion":"0","steps":[]}}""";
        const string JournalFile = "/var/lib/zabbixdr/runs/20260101T000000Z-cafe.jsonl";
        await fixture.Lab.ExecCheckedAsync(
            "etcd-1", "sh", "-c", $"install -d /var/lib/zabbixdr/runs; echo '{Journal}' >{JournalFile}");
        try
        {
            var names = fixture.Session.Run("(Get-Command -Module ZabbixDR | Where-Object Verb -in Get, Test).Name")
                .Require().As<string>();
            Assert.Contains("Get-PgBackRestBackup", names);

            // The scheduled job of another test may have left its record.
            await Task.WhenAll(fixture.Lab.Hosts.Select(
                host => fixture.Lab.ExecCheckedAsync(host.Name, "rm", "-f", PipelineHosts.Record)));
            var operate = fixture.TopologyWith(WatcherRights.Copies);
            fixture.Session.Run("param($t) Save-EtcdSnapshot -Topology $t", operate).Require();
            fixture.Session.Run("param($t) Backup-DrConfiguration -Topology $t", operate).Require();
            foreach (var name in names.Where(
                name => !Arguments.TryGetValue(name, out var arguments) || arguments is not null))
            {
                var run = fixture.Session
                    .Run($"param($t) {name} {Arguments.GetValueOrDefault(name)} -Topology $t", _topology)
                    .Require();

                Assert.NotEmpty(run.Output);
                // Test-DrTopology says of files that hold passwords that they may not be read.
                // DBHost stands in such a file, and only the reference deployment's topology has it too.
                // A check that needs privileges is an Error until the management host has left its record.
                Assert.All(
                    run.Output.Select(item => item.BaseObject).OfType<DrCheck>().Where(check =>
                        name != "Test-DrTopology"
                        && !check.Finding.Contains("it has left no record", StringComparison.Ordinal)
                        && !check.Finding.Contains("(the topology has no sites.", StringComparison.Ordinal)),
                    check => Assert.True(check.Status != CheckStatus.Error, $"{check.Id}: {check.Finding}"));
            }

            var copies = fixture.Session.Run("param($t) Get-EtcdSnapshot -Verify -Topology $t", _topology)
                .Require().As<EtcdSnapshotFile>().Where(file => file.Node == "etcd-2");
            Assert.All(copies, copy => Assert.Equal(EtcdSnapshotStatus.Valid, copy.Status));
            Assert.NotEmpty(copies);
            Assert.Equal(
                "alice@elsewhere",
                Assert.Single(fixture.Session.Run("param($t) Get-DrRun 20260101* -Topology $t", _topology)
                    .Require().As<DrRun>()).Operator);
        }
        finally
        {
            await fixture.Lab.ExecCheckedAsync("etcd-1", "rm", JournalFile);
        }

        var latest = fixture.Session.Run("param($t) Get-PgBackRestBackup -Latest -Topology $t", _topology)
            .Require().As<PgBackRestBackup>().Single();
        fixture.Session
            .Run("param($t, $r) Get-PgBackRestBackup -Repository $r -Topology $t", _topology, latest.Repository)
            .Require();
        fixture.Session.Run("param($t) Get-PgBackRestBackup -Stanza * -Topology $t", _topology).Require();
        Assert.NotNull(
            fixture.Session.Run("param($t, $l) Get-PgBackRestBackup $l -Topology $t", _topology, latest.Label)
                .Require().As<PgBackRestBackup>().Single().Options);
        Assert.All(
            fixture.Session.Run("param($t) Get-PgRecoveryWindow -Topology $t", _topology)
                .Require().As<PgRecoveryWindow>(),
            window => Assert.Equal(PgWindowEdge.Exact, window.UpperEdgeIs));
    }

    [Fact]
    public async Task With_observe_nothing_can_be_changed_by_the_commands_that_would()
    {
        var backup = fixture.Session.Run(
            "param($t) Invoke-PgBackRestBackup -Type Incr -Topology $t -Confirm:$false", _topology).SingleError;
        Assert.StartsWith("BecomeRefused,", backup.FullyQualifiedErrorId, StringComparison.Ordinal);
        Assert.Contains("profile Operate", backup.Exception.Message, StringComparison.Ordinal);

        foreach (var node in rights.Rule.Nodes)
        {
            var writable = await fixture.Lab.ExecAsync(
                node, "runuser", "-u", Watcher, "--", "find", "/etc", "/usr", "/var", "/mnt", "/root", "/boot",
                "-xdev", "-not", "-type", "l", "-writable", "-not", "-path", "/var/tmp", "-not", "-path", "/var/lock",
                "-not", "-path", "/var/lib/php/sessions");
            Assert.Equal("", writable.Output);
        }
    }

    // sudo joins a command's arguments with blanks before it compares them, so "a b" c is a "b c" to it.
    [Fact]
    public async Task No_other_division_of_a_rules_text_into_arguments_is_allowed()
    {
        // Of each pattern the first character that it stands for.
        var rules = rights.Rule.Content.Split('\n')
            .Where(line => line.StartsWith($"{Watcher} ", StringComparison.Ordinal))
            .Select(
                line => Regex.Match(
                    line, @"^\S+ ALL=\((?<user>\S+)\) NOPASSWD: (?<program>\S+) (?<arguments>.+)$").Groups)
            .Select(
                rule => (
                    User: rule["user"].Value,
                    Program: rule["program"].Value,
                    Words: Regex.Replace(rule["arguments"].Value, @"\[(.)[^\]]*\]", "$1").Split(' ')))
            .ToList();
        Assert.NotEmpty(rules);

        // One a line: the user, what is expected, the program and its arguments, divided by tabs.
        var questions =
            from rule in rules
            from arguments in Divisions(rule.Words)
            let expected = arguments.SequenceEqual(rule.Words) ? "allowed" : "refused"
            select $"{rule.User}\t{expected}\t{rule.Program}\t{string.Join('\t', arguments)}";
        const string Ask =
            """
            tab=$(printf '\t')
            while IFS= read -r line; do
                IFS=$tab; set -f; set -- $line; unset IFS
                user=$1 expected=$2; shift 2
                if sudo -n -l -u "$user" -- "$@" >/dev/null 2>&1; then found=allowed; else found=refused; fi
                [ $found = $expected ] || echo "$found: $line"
            done
            """;
        var differing = await fixture.Lab.ExecCheckedAsync(
            "pg-siteA", "sh", "-c", "printf '%s\\n' \"$1\" | runuser -u \"$2\" -- sh -c \"$3\"", "sh",
            string.Join('\n', questions), Watcher, Ask);
        Assert.Equal("", differing.Output);
    }

    // Every way to join neighbours, the words as they are first; then the words with more behind them, and
    // divided at their slashes.
    private static IEnumerable<string[]> Divisions(string[] words)
    {
        for (var joined = 0; joined < 1 << Math.Min(words.Length - 1, 10); joined++)
        {
            var arguments = new List<string> { words[0] };
            for (var at = 1; at < words.Length; at++)
            {
                if ((joined >> (at - 1) & 1) == 1)
                {
                    arguments[^1] += " " + words[at];
                }
                else
                {
                    arguments.Add(words[at]);
                }
            }

            yield return [.. arguments];
        }

        yield return [.. words, "x"];
        yield return [words[0] + " ", .. words[1..]];
        yield return [string.Join(' ', words) + " --config=/tmp/own"];
        yield return [words[0] + "/x", .. words[1..]];
        if (words[0].Contains('/', StringComparison.Ordinal))
        {
            yield return [.. words[0].Split('/'), .. words[1..]];
        }
    }

    // Each is one step away from a command that the rules allow.
    [Theory]
    [InlineData(
        "postgres",
        "pgbackrest --stanza=zabbix-cluster --output=json --log-level-console=off --log-level-stderr=warn "
            + "--io-timeout=5 info")]
    [InlineData("postgres", "/usr/local/libexec/zabbixdr-nosudo")]
    [InlineData("postgres", "/usr/local/libexec/zabbixdr-nosudo info/other")]
    [InlineData("postgres", "/usr/local/libexec/zabbixdr-nosudo info/zabbix-cluster --config=/tmp/own.conf")]
    [InlineData("root", "/usr/local/libexec/zabbixdr-nosudo info/zabbix-cluster")]
    [InlineData("postgres", "PGBACKREST_CONFIG=/tmp/own.conf /usr/local/libexec/zabbixdr-nosudo info/zabbix-cluster")]
    [InlineData("postgres", "sh /usr/local/libexec/zabbixdr-nosudo info/zabbix-cluster")]
    [InlineData("postgres", "cat /etc/patroni/config.yml")]
    [InlineData("postgres", "cat /etc/patroni/patroni.yml")]
    [InlineData("postgres", "psql")]
    [InlineData("postgres", "sh")]
    [InlineData(
        "root",
        "pgbackrest --stanza=zabbix-cluster --output=json --log-level-console=off --log-level-stderr=warn "
            + "--io-timeout=5 info")]
    [InlineData("root", "cat /etc/shadow")]
    [InlineData("root", "sh -c id sh /srv/etcd-copies list")]
    public async Task What_stands_beside_the_rules_is_refused(string user, string command)
    {
        var refused = await fixture.Lab.ExecAsync(
            "pg-siteA", ["runuser", "-u", Watcher, "--", "sudo", "-n", "-u", user, .. command.Split(' ')], null);

        Assert.Equal(1, refused.ExitCode);
        Assert.Matches("a password is required|not allowed to set", refused.Error);
    }

    [Theory]
    [InlineData("zabbix", "DELETE FROM ha_node")]
    [InlineData("zabbix", "UPDATE config SET ha_failover_delay = '1m'")]
    [InlineData("zabbix", "SELECT session_key FROM config")]
    [InlineData("zabbix", "SELECT passwd FROM users")]
    [InlineData("zabbix", "CREATE TABLE public.left_behind ()")]
    [InlineData("postgres", "CREATE DATABASE left_behind")]
    [InlineData("postgres", "ALTER SYSTEM SET archive_mode = off")]
    [InlineData("postgres", "SELECT pg_reload_conf()")]
    [InlineData("postgres", "SELECT pg_promote()")]
    [InlineData("postgres", "SELECT pg_switch_wal()")]
    [InlineData("postgres", "SELECT pg_read_file('/etc/passwd')")]
    [InlineData("postgres", "COPY (SELECT 1) TO PROGRAM 'cat'")]
    [InlineData("postgres", "SELECT pg_terminate_backend(pid) FROM pg_stat_activity WHERE usename = 'postgres'")]
    public async Task What_the_database_role_may_not_see_or_change_is_refused(string database, string sql)
    {
        var leader = await fixture.Lab.LeaderAsync();

        var refused = await fixture.Lab.ExecAsync(
            leader, "runuser", "-u", Watcher, "--", "psql", "-X", "-vVERBOSITY=sqlstate", "-d", database, "-c", sql);

        Assert.NotEqual(0, refused.ExitCode);
        Assert.Contains("42501", refused.Error, StringComparison.Ordinal); // insufficient_privilege
    }

    [Fact]
    public void A_login_user_that_could_mean_more_than_a_name_is_refused()
    {
        foreach (var name in new[] { "x y", "a,b", "ALL", "root ALL=(ALL) ALL\n#", "-x" })
        {
            Assert.StartsWith(
                "LoginUserUnfit,",
                fixture.Session.Run("param($u) New-DrSudoRule -User $u", name).SingleError.FullyQualifiedErrorId,
                StringComparison.Ordinal);
        }
    }
}
