using System.Globalization;

namespace ZabbixDR.Lab.Tests;

/// <summary>A site that is destroyed while Zabbix' database takes writes, and rebuilt on new hosts.</summary>
[Collection(LabTestGroup.Name)]
[Trait(TestMethod.MinutesTrait, "15")]
public sealed class SiteRestoreTests(LabFixture fixture) : IAsyncLifetime
{
    private const string Writer = "zbx-siteB";
    private const string Stop = "/run/zabbixdr-test-stop";
    private static readonly (string Host, string Unit)[] s_services =
        [("etcd-1", "etcd"), ("pg-siteA", "patroni"), ("zbx-siteA", "zabbix-server")];

    private static readonly TimeSpan s_limit = TimeSpan.FromMinutes(10);
    private readonly string _folder = Directory.CreateTempSubdirectory("zabbixdr-site-").FullName;
    private readonly string? _stateHome = Environment.GetEnvironmentVariable("XDG_STATE_HOME");
    private bool _isReplaced;

    private TwoSiteLab Lab => fixture.Lab;

    public async ValueTask InitializeAsync()
    {
        Environment.SetEnvironmentVariable("XDG_STATE_HOME", _folder);
        await Lab.WaitHealthyAsync();
        Run("Backup-DrConfiguration -Topology $t");
        await Lab.QueryAsync(await Lab.LeaderAsync(), "zabbix", """
            DROP TABLE IF EXISTS written; CREATE TABLE written (n int PRIMARY KEY); ALTER TABLE written OWNER TO zabbix
            """);
    }

    public async ValueTask DisposeAsync()
    {
        Environment.SetEnvironmentVariable("XDG_STATE_HOME", _stateHome);
        Directory.Delete(_folder, recursive: true);
        if (_isReplaced)
        {
            await Lab.ResetAsync();
        }
    }

    [Fact]
    public void A_site_that_works_is_left_alone()
    {
        AssertNothingToRebuild();

        Assert.False(Directory.Exists(Path.Combine(_folder, "zabbixdr", "runs")));
    }

    // The other site has the primary already, so the rebuild begins seconds after the loss. The lost Zabbix server
    // still looks alive in the database then.
    [Fact]
    [Trait("Category", "Extended")]
    public async Task A_destroyed_site_comes_back_on_new_hosts_and_no_confirmed_row_is_lost()
    {
        if (await Lab.LeaderAsync() == "pg-siteA")
        {
            Run("Invoke-PatroniSwitchover pg-siteB -Topology $t -Confirm:$false");
            await Lab.WaitHealthyAsync();
        }

        // A name in an included file, and a job whose script needs a folder: all outside the usual paths.
        await ShellAsync("zbx-siteA", """
            set -e; install -d -o zabbix -m 750 /srv/site /srv/reports
            grep ^HANodeName= /etc/zabbix/zabbix_server.conf >/srv/site/ha.conf
            sed -i 's|^HANodeName=.*|Include=/srv/site/*.conf|' /etc/zabbix/zabbix_server.conf
            echo 'date >/srv/reports/last' >/srv/site/report; chmod 755 /srv/site/report
            echo '0 4 * * * zabbix /srv/site/report' >/etc/cron.d/report
            """);
        Run("Backup-DrConfiguration -Topology $t");
        var writing = WriteAsync();
        await Task.Delay(TimeSpan.FromSeconds(2));
        await LoseAsync();

        if (!Lab.Plan.Generation.IsReference)
        {
            // As Debian's package does: it founds a cluster of its own.
            await Lab.ExecCheckedAsync("etcd-1", "systemctl", "start", "etcd");
        }

        var run = Assert.Single(Run("Restore-DrSite A -Topology $t -Confirm:$false").As<DrRun>());

        Assert.Equal(DrRunStatus.Succeeded, run.Status);
        await IsWholeAsync();
        await ShellAsync("zbx-siteA", "test -f /etc/cron.d/report && runuser -u zabbix -- sh -c /srv/site/report");
        AssertNothingToRebuild();
        await Lab.ExecCheckedAsync(Writer, "touch", Stop);
        var confirmed = (await writing).Output.Split('\n', StringSplitOptions.RemoveEmptyEntries)
            .Select(line => int.Parse(line, CultureInfo.InvariantCulture)).ToHashSet();
        Assert.NotEmpty(confirmed);
        Assert.Empty(confirmed.Except(await RowsAsync("pg-siteB")));

        // The units are enabled: the new site survives a power cut.
        await Lab.KillAsync("A");
        await Lab.StartAsync("A");
        await IsWholeAsync();
    }

    [Fact]
    [Trait("Category", "Extended")]
    [Trait("Generation", "reference")]
    public async Task A_firewall_that_locks_the_module_out_is_rolled_back_and_a_failed_service_is_named()
    {
        await ShellAsync("etcd-1", """
            set -e; cd /etc/systemd/system
            echo 'table ip s { chain c { type filter hook input priority 0; tcp dport 22 tcp flags syn drop; }; }' \
                >>/etc/nftables.conf
            printf '[Service]\nExecStart=sh -c "echo etcd has no address; exit 1"\n' >vip.service
            printf '[Install]\nWantedBy=multi-user.target\n' >>vip.service
            systemctl -q enable vip
            """);
        Run("Backup-DrConfiguration -Topology $t");
        _isReplaced = true;
        await Lab.ReplaceAsync("etcd-1");
        await Lab.WaitForEtcdElectionAsync("etcd-1");

        var run = Assert.Single(Run("Restore-DrSite -Node etcd-1 -Topology $t -Confirm:$false").As<DrRun>());

        Assert.Equal(DrRunStatus.Succeeded, run.Status);
        Assert.Collection(
            run.Steps.Where(step => step.Status == DrStepStatus.Incomplete),
            step => Assert.StartsWith("firewall not in effect (rolled back", step.Detail, StringComparison.Ordinal),
            step => Assert.Equal("vip.service is not running (etcd has no address)", step.Detail));
        Assert.Equal("disabled", (await ShellAsync("etcd-1", "systemctl is-enabled nftables || :")).Trim());
    }

    // On reference, etcd has a YAML file and Restart=always, so it keeps starting from the run's copy of that file.
    [Fact]
    [Trait("Category", "Extended")]
    [Trait(TestRun.GenerationTrait, "reference")]
    public async Task Missing_packages_are_reported_first_and_then_a_run_that_is_killed_again_and_again_is_resumed()
    {
        await LoseAsync();
        await MissingPackagesAreToldAsync();
        await KilledOperator.RunThroughAsync(
            Lab, _folder, "Restore-DrSite A -Confirm:$false",
            "join-etcd-1", "restore-pg-siteA", "unfence-patroni-pg-siteA");
        await ErrorOfEtcdIsQuotedAsync();
        await DeadPatroniIsStartedAndItsErrorEndsTheWaitAsync();
        await KilledOperator.RunUntilAsync(Lab, _folder, KilledOperator.Resume, "enable-etcd-1");

        var run = Assert.Single(Run("Get-DrRun -Topology $t | Resume-DrRun -Topology $t -Confirm:$false").As<DrRun>());

        Assert.Equal(DrRunStatus.Succeeded, run.Status);
        await IsWholeAsync();
    }

    private async Task ErrorOfEtcdIsQuotedAsync()
    {
        await Lab.SetEtcdAsync("etcd-1", "listen-metrics-urls", "http://10.77.1.111:2381");
        await Lab.ExecCheckedAsync("etcd-1", "systemctl", "stop", "etcd");

        var failed = fixture.Session.Run(KilledOperator.Resume).SingleError;

        Assert.Contains("10.77.1.111:2381: bind", failed.Exception.Message, StringComparison.Ordinal);
        await Lab.SetEtcdAsync("etcd-1", "listen-metrics-urls", "http://127.0.0.1:2381");
    }

    // Afterwards all three services are stopped, so that the next resume must start them.
    private async Task DeadPatroniIsStartedAndItsErrorEndsTheWaitAsync()
    {
        var file = Lab.HostPaths.PatroniFile;
        await ShellAsync("pg-siteA", $"systemctl stop patroni && sed -i 's|bin_dir: |&/absent|' {file}");

        var failed = fixture.Session.Run(KilledOperator.Resume).SingleError;

        // Patroni has several texts for a missing program, depending on how far the standby had come. Once the standby
        // has its data, Patroni logs only the program's name.
        var message = failed.Exception.Message;
        Assert.Matches("/absent|calling pg_controldata: FileNotFoundError", message);
        Assert.True(message.Contains("Waiting does not fix", StringComparison.Ordinal), message);
        await ShellAsync("pg-siteA", $"sed -i 's|bin_dir: /absent|bin_dir: |' {file}");
        foreach (var (host, unit) in s_services)
        {
            await Lab.ExecCheckedAsync(host, "systemctl", "stop", unit);
        }
    }

    private async Task MissingPackagesAreToldAsync()
    {
        var library = Lab.Plan.Generation.IsReference ? "timescaledb" : "pg_stat_statements";
        (string Host, string Files)[] packaged =
        [
            ("etcd-1", "/usr/bin/etcd /usr/local/bin/etcd"),
            ("pg-siteA", $"{Lab.HostPaths.PostgresPrograms}/../lib/{library}.so"),
            ("zbx-siteA", "/usr/sbin/zabbix_server"),
        ];
        await RenameAsync("$file", "$file.away");

        var error = fixture.Session.Run("param($t) Restore-DrSite A -Topology $t -Confirm:$false", Lab.TopologyFile)
            .SingleError;

        Assert.StartsWith("HostsNotPrepared,", error.FullyQualifiedErrorId, StringComparison.Ordinal);
        Assert.Matches("etcd-1 lacks the program /usr/(local/)?bin/etcd", error.Exception.Message);
        Assert.Matches($"pg-siteA lacks the library {library}", error.Exception.Message);
        Assert.Matches("zbx-siteA lacks the program /usr/sbin/zabbix_server", error.Exception.Message);
        Assert.Matches(@"The old etcd-1 had \S*etcd\S* 3\.", error.Exception.Message);
        Assert.Equal("", await ShellAsync("pg-siteA", "ls /etc/pgbackrest/pgbackrest.conf /var/lib/zabbixdr || :"));
        await RenameAsync("$file.away", "$file");

        Task RenameAsync(string from, string to) => Task.WhenAll(packaged.Select(
            one => ShellAsync(one.Host, $"for file in {one.Files}; do [ ! -e {from} ] || mv {from} {to}; done")));
    }

    private void AssertNothingToRebuild()
    {
        var error = fixture.Session.Run("param($t) Restore-DrSite A -Topology $t -Confirm:$false", Lab.TopologyFile)
            .SingleError;

        Assert.StartsWith("NothingToRebuild,", error.FullyQualifiedErrorId, StringComparison.Ordinal);
    }

    private async Task LoseAsync()
    {
        _isReplaced = true;
        await Lab.ReplaceAsync("A");
        await LeadsAsync("pg-siteB");
    }

    private async Task<string> ShellAsync(string host, string script) =>
        (await Lab.ExecCheckedAsync(host, "sh", "-c", script)).Output;

    private ScriptRun Run(string command) =>
        fixture.Session.Run($"param($t) {command}", Lab.TopologyFile).Require();

    // A row a commit, for whichever server takes writes. Only what the server has confirmed is told.
    private Task<CommandOutcome> WriteAsync()
    {
        var servers = string.Join(',', Lab.Plan.WithRole(LabPlan.PostgresRole).Select(server => server.Address));
        var database = $"host={servers} port={Lab.Plan.Generation.PostgresPort} user=zabbix dbname=zabbix "
            + "target_session_attrs=read-write";
        return Lab.ExecAsync(
            Writer,
            [
                "sh", "-c",
                $"""
                export PGCONNECT_TIMEOUT=2 PGPASSWORD="$(sed -n 's/^DBPassword=//p' /etc/zabbix/zabbix_server.conf)"
                n=0
                until [ -e {Stop} ]; do
                    n=$((n + 1))
                    timeout 5 "$0" -XAtq -c "INSERT INTO written VALUES ($n)" '{database}' 2>/dev/null && echo $n
                    sleep 0.3
                done
                """,
                Lab.PsqlProgram,
            ],
            s_limit);
    }

    private async Task<IEnumerable<int>> RowsAsync(string server) =>
        (await Lab.QueryAsync(server, "zabbix", "SELECT n FROM written")).Split('\n')
            .Select(line => int.Parse(line, CultureInfo.InvariantCulture));

    private async Task LeadsAsync(string server)
    {
        for (var end = DateTimeOffset.UtcNow + s_limit; ; await Task.Delay(500))
        {
            var said = await Lab.TryQueryAsync(server, "postgres", "SELECT pg_is_in_recovery()", default);
            if (said.Output.Trim() == "f")
            {
                return;
            }

            Assert.True(DateTimeOffset.UtcNow < end, $"{server} does not lead: {said.Output}{said.Error}");
        }
    }

    // By etcdctl, Patroni's REST interface, psql and systemctl alone.
    private async Task IsWholeAsync()
    {
        await Lab.WaitHealthyAsync();
        if (Lab.Plan.Generation.IsReference)
        {
            await ShellAsync("pg-siteA", "systemctl is-active pgbouncer");
            await ShellAsync("etcd-1", "nft list ruleset | grep 2379 && test -d /var/lib/etcd/backup");
        }

        var members = await Lab.ExecCheckedAsync("etcd-2", "etcdctl", "member", "list");
        Assert.Equal(3, members.Output.Split('\n').Count(line => line.Contains("started", StringComparison.Ordinal)
            && line.EndsWith("false", StringComparison.Ordinal)));
        foreach (var (host, unit) in s_services)
        {
            Assert.Equal("enabled", (await Lab.ExecAsync(host, "systemctl", "is-enabled", unit)).Output.Trim());
            Assert.Equal("", (await Lab.ExecAsync(
                host, "sh", "-c", "ls /etc/systemd/system/*/zabbixdr-fence.conf /run/zabbixdr-*.env")).Output);
        }
    }
}
