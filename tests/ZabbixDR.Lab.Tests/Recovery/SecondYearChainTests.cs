namespace ZabbixDR.Lab.Tests;

/// <summary>
/// The deployment changes between its backups and its disasters, and either the topology or the archive misses the
/// change. Each recovery keeps every confirmed row, or is refused with advice that leads to that end.
/// </summary>
[Collection(LabTestGroup.Name)]
[Trait("Category", "Extended")]
[Trait(TestRun.GenerationTrait, "plain")]
[Trait(TestMethod.MinutesTrait, "20")]
public sealed class SecondYearChainTests(LabFixture fixture) : RecoveryChain(fixture)
{
    private const string A = "pg-siteA";
    private const string B = "pg-siteB";

    [ProgramFact("micromamba")]
    public async Task Each_recovery_after_a_change_is_right_or_refused_with_advice_that_leads_there()
    {
        await AdoptAsync();
        await RemoveAndAddServerAsync();
        await RenewSecretsAndLoseSiteAsync();
        await UpgradeAndLoseStandbyAsync();
        await UpgradeOperatingSystemAsync();
        await AddRepositoryAsync();
        await ReindexAsync();
        await MoveRepositoryAsync();

        // The backups have this password, and the archive has the one before it.
        await Lab.QueryAsync(B, "postgres", "ALTER ROLE replicator PASSWORD 'newest'");
        await LoseEverythingAsync(CorrectOldFilesAsync);
    }

    private async Task<string> CorrectOldFilesAsync(string rebuild)
    {
        FollowAdvice(rebuild, "repository 1 is posix");
        Refuse(rebuild, "StepFailed", "the role replicator has a different password");
        foreach (var server in Lab.Plan.WithRole(LabPlan.PostgresRole))
        {
            await Lab.ExecCheckedAsync(server.Name, "sed", "-i", "s/: new}/: newest}/", Lab.HostPaths.PatroniFile);
        }

        return "Get-DrRun | Where-Object Status -eq Failed | Resume-DrRun";
    }

    private async Task RemoveAndAddServerAsync()
    {
        await Lab.ExecCheckedAsync(B, "systemctl", "stop", "patroni");
        await Lab.KillAsync(B);
        await Wait.UntilAsync(
            "the end of its key",
            TimeSpan.FromMinutes(2),
            () => Findings("topology.current").Contains("Patroni has no such member") ? null : "not named",
            default);
        Refuse("Restore-PgPointInTime -Latest", "ServerNotFenced", "-Fenced");
        await Lab.StartAsync(B);
        await Lab.WaitHealthyAsync();

        await RefuseWithoutStandbyInTopologyAsync();
        RunReadiness();
        await RecoverToPointInTimeAsync(PromoteWithoutStandbyAsync);
    }

    // The recovery then stops before its parent timeline began. Patroni sees no need to rewind the standby.
    private async Task PromoteWithoutStandbyAsync()
    {
        await Lab.ExecCheckedAsync(B, "systemctl", "stop", "patroni");
        await Lab.ExecCheckedAsync(A, "systemctl", "restart", "patroni");
        Assert.True(await Rows.GrowsAsync(TimeSpan.FromMinutes(2)), "no row is written");
        await Lab.QueryAsync(A, "postgres", "CHECKPOINT");
    }

    private async Task RenewSecretsAndLoseSiteAsync()
    {
        using var authority = new CertificateAuthority();
        Run("Invoke-DrSwitchback B; Suspend-PatroniCluster");
        await Lab.QueryAsync(B, "postgres", "ALTER ROLE replicator PASSWORD 'new'; ALTER ROLE zabbix PASSWORD 'new'");
        await Task.WhenAll(Lab.Hosts.Select(host => RenewAsync(host, authority)));
        await RestartAsync(LabPlan.EtcdRole, "etcd");
        await RestartAsync(LabPlan.PostgresRole, "patroni");
        await Lab.ExecCheckedAsync(
            B, ["sh", "-c", "until patronictl resume --wait; do sleep 1; done"], TimeSpan.FromMinutes(2));
        await RestartAsync(LabPlan.ZabbixRole, "zabbix-server");
        await Lab.WaitHealthyAsync();
        ChangeTopology(text => text);
        Assert.Contains("replication password", Findings("recovery.rebuild"));
        Assert.Contains("/etc/etcd/pki/server.crt", Findings("configuration.current"));

        RunReadiness();
        await Lab.ReplaceAsync("A");
        FollowAdvice("Restore-DrSite A", "replication password", "DBPassword", "does not fit the CA");
        await Task.WhenAll(Lab.Hosts.Where(host => host.Site == "A").Select(host => RenewAsync(host, authority)));
        Run("Restore-DrSite A");

        // No service names the certificate of the lab's own etcdctl, so the archive has brought the old one back.
        await WriteAsync(Lab.Plan.FirstMember.Name, Lab.HostPaths.EtcdRootPair, authority.IssueClient("CN=root"));
        await RequireServiceAsync(site: "B");
        await Lab.WaitHealthyAsync();
        Run("Backup-DrConfiguration; Save-EtcdSnapshot");
        RequireNoFailure("Test-DrReadiness");
    }

    private async Task UpgradeAndLoseStandbyAsync()
    {
        var (upgrade, old, paths) = (new MajorUpgrade(Lab), Lab.HostPaths, MajorUpgrade.Paths);
        await upgrade.UpgradePrimaryAsync();
        Refuse("Restore-PgPointInTime -Latest", "TopologyDiffers", old.PostgresData, paths.PostgresData);
        ChangeTopology(text => text.Replace(upgrade.TopologyChange[0], upgrade.TopologyChange[1])
            .Replace(old.PostgresData, paths.PostgresData));
        Run("Initialize-PgBackRestStanza -Upgrade; Invoke-PgBackRestBackup Full");
        Assert.EndsWith("systemctl start patroni", Assert.Single(Run("Get-DrScenario").As<DrScenario>()).Next);
        Assert.Contains(old.PostgresData, Findings("recovery.rebuild"));

        // The standby has newer files than the archive, and keeps them.
        Run($"Restore-DrSite -Node {A}");
        await RequireServiceAsync(site: "B");
        await Lab.ExecCheckedAsync(A, "grep", paths.PostgresData, paths.PatroniFile);
        Run("Backup-DrConfiguration; Save-EtcdSnapshot");
    }

    // The lab's databases sort by C.UTF-8, which has no version. So one index gets a collation of glibc.
    private async Task UpgradeOperatingSystemAsync()
    {
        // A running server does not see a new locale-archive.
        const string Locale =
            "echo 'en_US.UTF-8 UTF-8' >/etc/locale.gen; localedef --no-archive -i en_US -f UTF-8 en_US.UTF-8";
        await Task.WhenAll(ShellAsync(A, Locale), ShellAsync(B, Locale));
        await Lab.QueryAsync(
            B, "zabbix", "CREATE COLLATION words (locale = 'en_US.UTF-8'); CREATE INDEX ON hosts (name COLLATE words)");
        await new ExternalCommand("cp", "-a", UpgradePackages.NextRelease, Lab.Paths.Shared).RunCheckedAsync();

        await UpgradeAsync(A);
        Assert.Contains(A, Findings("cluster.collation"));
        Assert.DoesNotContain(B, Findings("cluster.collation"));
        await UpgradeAsync(B);
        await RequireServiceAsync(site: "B");

        Task UpgradeAsync(string server) => ShellAsync(
            server,
            "DEBIAN_FRONTEND=noninteractive dpkg --force-confold -iBR /mnt/backup/next-release; "
                + $"patronictl restart --force zabbix-cluster {server}");
    }

    // The recovery has brought back the index that the older glibc built.
    private async Task ReindexAsync()
    {
        var (primary, check) = (await Lab.LeaderAsync(), Run("Test-DrReadiness cluster.collation").As<DrCheck>()[0]);
        Assert.Equal(CheckStatus.Fail, check.Status);
        await Lab.QueryAsync(primary, "zabbix", check.Remediation!.Split("in zabbix:")[1].Split(" Then ")[0]);
        Assert.DoesNotContain(primary, Findings("cluster.collation"));

        // New hosts do not have that locale.
        await Lab.QueryAsync(primary, "zabbix", "DROP COLLATION words CASCADE");
    }

    // A repository that only the hosts have takes no backup away, so it stops no recovery.
    private async Task AddRepositoryAsync()
    {
        const string Add = "install -d -o postgres -g postgres /mnt/backup/second; "
            + @"sed -i 's,^\[global\],&\nrepo2-path=/mnt/backup/second,' /etc/pgbackrest/pgbackrest.conf";
        await Task.WhenAll(ShellAsync(A, Add), ShellAsync(B, Add));
        await Lab.ExecCheckedAsync(
            B, "runuser", "-u", "postgres", "--", "pgbackrest", "--stanza=zabbix-cluster", "stanza-create");
        Assert.Contains("the list of repositories", Findings("topology.current"));
        RunReadiness();
        await RecoverToPointInTimeAsync();
        foreach (var server in Lab.Plan.WithRole(LabPlan.PostgresRole))
        {
            await Lab.ExecCheckedAsync(server.Name, "sed", "-i", "/^repo2-/d", "/etc/pgbackrest/pgbackrest.conf");
        }
    }

    private async Task RenewAsync(LabHost host, CertificateAuthority authority)
    {
        var name = host.Name;
        if (host.Has(LabPlan.EtcdRole))
        {
            await WriteAsync(name, "/etc/etcd/pki/ca.crt", authority.Pair.Certificate);
            await WriteAsync(name, "/etc/etcd/pki/server", authority.IssueServer(name, host.Address));
            await WriteAsync(name, Lab.HostPaths.EtcdRootPair, authority.IssueClient("CN=root"));
        }
        else if (host.Has(LabPlan.PostgresRole))
        {
            await WriteAsync(name, "/etc/patroni/pki/ca.crt", authority.Pair.Certificate);
            await WriteAsync(name, "/etc/patroni/pki/client", authority.IssueClient($"O=zabbixdr-lab, OU={name}"));
            await Lab.ExecCheckedAsync(
                name, "sed", "-i", "s/replicator, password: .*/replicator, password: new}/", Lab.HostPaths.PatroniFile);
        }
        else
        {
            await Lab.ExecCheckedAsync(
                name, "sed", "-i", "s/^DBPassword=.*/DBPassword=new/", "/etc/zabbix/zabbix_server.conf");
        }
    }

    private async Task WriteAsync(string host, string stem, CertificatePair pair)
    {
        await WriteAsync(host, $"{stem}.crt", pair.Certificate);
        await WriteAsync(host, $"{stem}.key", pair.Key);
    }

    private async Task WriteAsync(string host, string path, string text) =>
        await Lab.ExecCheckedAsync(host, ["tee", path], null, text);

    private async Task ShellAsync(string host, string script) =>
        await Lab.ExecCheckedAsync(host, ["sh", "-ec", script], TimeSpan.FromMinutes(5));

    private async Task RestartAsync(string role, string unit) => await Task.WhenAll(Lab.Plan.WithRole(role)
        .Select(host => Lab.ExecCheckedAsync(host.Name, ["systemctl", "restart", unit], TimeSpan.FromMinutes(2))));
}
