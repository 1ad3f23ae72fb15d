namespace ZabbixDR.Lab.Tests;

public sealed class SingleServerDiscoveryTests(LabFixture fixture) : SingleServerRebuildChain(fixture)
{
    private const string ZabbixFile = "/etc/zabbix/zabbix_server.conf";
    private const string Other = "/var/tmp/other";

    private LabHost ZabbixHost => Lab.Plan.WithRole(LabPlan.ZabbixRole).Single();

    [Fact]
    public async Task A_failed_set_up_is_continued_and_the_next_discovery_finds_its_stanza()
    {
        Discover();
        ChangeTopology(text => text);
        Refuse("Initialize-DrDeployment", "RepositoryRequired");
        await ShellAsync("install -d -m 755 /mnt/backup/of-root");
        Refuse("Initialize-DrDeployment /mnt/backup/of-root", "RepositoryNotWritable");
        await ArchiveWithAsync("test -f %p");
        Refuse("Initialize-DrDeployment /mnt/backup/pgbackrest", "OtherArchiverInUse", "test -f %p");
        await ShellAsync("runuser -u postgres -- pgbackrest stop");
        const string Replacing = "/mnt/backup/pgbackrest -OverwriteArchiveCommand";
        Refuse($"Initialize-DrDeployment {Replacing}", "InitializationStopped", "PgBackRestStanza");
        await ShellAsync("runuser -u postgres -- pgbackrest start");
        var key = Path.Combine(Path.GetDirectoryName(TopologyFile)!, "BACKUP_ENCRYPTION_KEY");
        var passphrase = await File.ReadAllTextAsync(key);

        await ProtectAsync($"{Replacing} -RepositorySite external");

        Assert.Equal(passphrase, await File.ReadAllTextAsync(key));
        Assert.Equal("Salted__", await ShellAsync("head -c 8 /mnt/backup/pgbackrest/backup/zabbix/backup.info"));
        Refuse("Initialize-DrDeployment /mnt/backup/of-root", "RepositoryInUse");
        var adopted = Assert.Single(Run("Get-DrTopology").As<DrTopology>());
        Assert.Equal((Unit, Lab.HostPaths.PostgresData), (adopted.Postgres!.Unit, adopted.Postgres.DataDirectory));
        foreach (var host in Lab.Hosts)
        {
            var run = Run(From(host));
            var found = Assert.Single(run.As<DrTopology>());
            Assert.Empty(run.Warnings);
            Assert.Equal(
                Lab.Hosts.Select(one => (one.Address, one.Roles.Length)),
                found.Nodes.Select(node => (node.Address, node.Roles.Count)));
            Assert.Equal(adopted.Postgres, found.Postgres);
            Assert.Equal("/mnt/backup/pgbackrest", found.PgBackRest!.Repository.Path);
            Assert.DoesNotMatch("(?i)patroni|etcd|site", await File.ReadAllTextAsync(TopologyFile));
        }

        await ShellAsync($"sed -i '/^local/d' {Lab.HostPaths.PostgresConfig}/pg_hba.conf; systemctl reload {Unit}");
        var refused = Run(From(ZabbixHost));
        Assert.Equal(adopted.Postgres, Assert.Single(refused.As<DrTopology>()).Postgres);
        await ShellAsync(Assert.Single(refused.Warnings).Split('\n')[^1]);
        Assert.Empty(Run(From(ZabbixHost)).Warnings);
    }

    [Fact]
    [Trait("Category", "Extended")]
    public async Task The_backups_of_an_earlier_installation_and_the_repository_of_another_stanza_stay()
    {
        const string Command = "Initialize-DrDeployment /mnt/backup/pgbackrest";
        const string Other = "[global]\nrepo1-path=/var/lib/pgbackrest\n[other]\npg1-path=/other\n";
        BeginBackups();
        Run("Invoke-PgBackRestBackup Full; Invoke-PgBackRestBackup Full");
        var old = Run("Get-PgBackRestBackup").As<PgBackRestBackup>().Select(set => set.Label).ToList();
        var passphrase = await ShellAsync("sed -n 's/^repo1-cipher-pass=//p' $(find /etc -name pgbackrest.conf)");
        await ShellAsync($"for file in $(find /etc -name pgbackrest.conf); do printf '{Other}' >$file; done");
        Run($"{Discovery} -Force");
        ChangeTopology(text => text);
        var file = Path.Combine(Path.GetDirectoryName(TopologyFile)!, "secrets", "BACKUP_ENCRYPTION_KEY");
        Refuse(Command, "RepositoryEncryptionDiffers", file);
        Directory.CreateDirectory(Path.GetDirectoryName(file)!);
        await File.WriteAllTextAsync(file, passphrase);
        File.SetUnixFileMode(file, UnixFileMode.UserRead);

        await ProtectAsync("/mnt/backup/pgbackrest");

        Assert.Empty(old.Except(Run("Get-PgBackRestBackup").As<PgBackRestBackup>().Select(set => set.Label)));
        var help = await ShellAsync("runuser -u postgres -- pgbackrest --stanza=other help backup");
        Assert.DoesNotMatch("current=(aes-256-cbc|/mnt/backup)", help);
    }

    [Fact]
    public async Task Of_several_instances_it_takes_that_of_Zabbix_and_only_notes_a_standby()
    {
        await StartStandbyAsync();
        var hosts = ZabbixHost.Name == Host ? ["localhost", "", "/run/postgresql", "127.0.0.1", Host] : new[] { Host };
        foreach (var host in hosts)
        {
            await Lab.ExecCheckedAsync(ZabbixHost.Name, "sed", "-i", $"s|^DBHost=.*|DBHost={host}|", ZabbixFile);
            var run = Run(From(Lab.Plan.FirstServer));
            Assert.Equal(Unit, Assert.Single(run.As<DrTopology>()).Postgres!.Unit);
            Assert.Single(run.Warnings, text => text.StartsWith("A standby streams", StringComparison.Ordinal));
        }

        // Without Zabbix's files, the database's host knows only the reports in each instance.
        await ShellAsync($"runuser -u postgres -- {Lab.HostPaths.PostgresPrograms}/pg_ctl -D {Other} promote");
        const string Report = "SELECT lastaccess FROM ha_node";
        var copied = await ShellAsync($"cd /; runuser -u postgres -- psql -Atp 5000 zabbix -c '{Report}'");
        await Wait.UntilAsync(
            "a newer report",
            TimeSpan.FromMinutes(1),
            async stop => await Lab.QueryAsync(Host, "zabbix", Report, stop) == copied ? "none" : null,
            default);
        await Lab.ExecCheckedAsync(ZabbixHost.Name, "systemctl", "disable", "--now", "zabbix-server");
        Assert.Equal(5432, Assert.Single(Run(From(Lab.Plan.FirstServer)).As<DrTopology>()).Postgres!.Port);
    }

    [Fact]
    public async Task A_standby_a_managed_server_and_a_stopped_one_are_refused_without_a_file()
    {
        var marker = $"{Lab.HostPaths.PostgresData}/postgresql-auto-failover.conf";
        await ShellAsync($"touch {marker}");
        Refuse(Discovery, "ServerManagedElsewhere", "pg_auto_failover");
        await ShellAsync($"rm {marker}");

        await StartStandbyAsync();
        await ShellAsync($"systemctl stop {Unit}");
        Refuse(From(ZabbixHost), "ZabbixDatabaseUnclear", Other);
        await Lab.ExecCheckedAsync(ZabbixHost.Name, "systemctl", "kill", "--signal=KILL", "zabbix-server");
        await Lab.ExecCheckedAsync(ZabbixHost.Name, "systemctl", "disable", "--now", "zabbix-server");
        Refuse(Discovery, "ServerIsStandby");
        Assert.False(File.Exists(TopologyFile));
    }

    [Fact]
    public async Task A_unit_that_does_not_run_the_server_fails_the_comparison()
    {
        ConnectToPrepared();
        await ShellAsync("systemd-run --quiet --unit postgresql-group --remain-after-exit true");
        ChangeTopology(text => text.Replace(
            $"unit: {Unit}", $"unit: postgresql-group.service\n  configDirectory: {Lab.HostPaths.PostgresConfig}"));

        var check = Assert.Single(Run("Test-DrTopology | Where-Object Id -eq postgres.unit").As<DrCheck>());

        Assert.Equal(CheckStatus.Fail, check.Status);
        Assert.Contains(Unit, check.Finding);
    }

    private string From(LabHost host) => $"{Discovery.Replace(Lab.Plan.FirstServer.Address, host.Address)} -Force";

    private async Task ArchiveWithAsync(string command)
    {
        await QueryAsync($"ALTER SYSTEM SET archive_command = '{command}'");
        await QueryAsync("ALTER SYSTEM SET archive_mode = on");
    }

    // Its port is the lower one, so it comes first in the list of instances.
    private Task<string> StartStandbyAsync() => ShellAsync(
        $"""
        cd /; runuser -u postgres -- sh -ec '
            pg_basebackup -c fast --write-recovery-conf -D {Other}
            echo "port = 5000" >{Other}/postgresql.conf
            echo "local all all peer" >{Other}/pg_hba.conf
            touch {Other}/pg_ident.conf
            {Lab.HostPaths.PostgresPrograms}/pg_ctl -D {Other} -l {Other}/log.txt start'
        """);
}
