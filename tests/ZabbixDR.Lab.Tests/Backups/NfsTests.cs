namespace ZabbixDR.Lab.Tests;

/// <summary>The repository on a hard NFS mount with root_squash. The PostgreSQL hosts are guests.</summary>
[Collection(LabTestGroup.Name)]
[Trait(TestRun.GenerationTrait, "plain")]
[Trait("Category", "Extended")]
[Trait(TestMethod.MinutesTrait, "25")]
public sealed class NfsTests(LabFixture fixture, ITestOutputHelper output) : StorageGround(fixture, output)
{
    private const string Diagnose = "Debug-DrDeployment Storage | Format-List Id, Node, Finding, Remediation";

    private const string Automount =
        """
        umount -l /mnt/backup
        sed -i 's/nofail/nofail,x-systemd.automount/' /etc/fstab
        systemctl daemon-reload
        systemctl start mnt-backup.automount
        runuser -u postgres -- ls /mnt/backup/pgbackrest
        """;

    // One chain, because guests boot slowly.
    [PowerShellFact]
    public async Task Each_remedy_works_a_failover_gets_past_the_lost_server_and_everything_is_rebuilt_from_it()
    {
        await ServeAsync(isEnforcing: false);
        await TypeAsync("Backup-DrConfiguration");
        await RepairStaleHandleAsync();

        await LoseSiteWithStorageAsync(() => Lab.FileServer.HangAsync(default));
        await Lab.FileServer.ResumeAsync(default);
        await TypeAsync("Mount-PgBackRestRepository pg-siteB");
        Assert.Contains("Full", await TypeAsync("Get-PgBackRestBackup"), StringComparison.Ordinal);

        // The WAL that the lost site could not archive is a gap.
        await TypeAsync("Invoke-PgBackRestBackup Full");
        await LoseEverythingAsync(() => TypeAsync("Mount-PgBackRestRepository; Restore-DrCluster"));

        await RepairUidAsync();
        await DismountLostServerAsync();
    }

    [PowerShellFact]
    public async Task Configuration_and_database_are_restored_with_SELinux_enforcing()
    {
        const string Label = "stat -c %C /etc/pgbackrest/pgbackrest.conf /etc/ssh/sshd_config";
        await ServeAsync(isEnforcing: true);
        var labels = await Lab.ExecCheckedAsync("pg-siteB", "sh", "-ec", Label);
        await TypeAsync("Backup-DrConfiguration");
        await Lab.ExecCheckedAsync("pg-siteB", "rm", "/etc/pgbackrest/pgbackrest.conf");

        await TypeAsync("Restore-DrConfiguration -Node pg-siteB");
        await BackUpAndRecoverAsync();

        Assert.Equal(labels.Output, (await Lab.ExecCheckedAsync("pg-siteB", "sh", "-ec", Label)).Output);
        await OnServersAsync("[ $(getenforce) = Enforcing ]; ps -o label= -C postgres | grep :postgresql_t:");
    }

    private async Task RepairUidAsync()
    {
        var uid = (await Lab.ExecCheckedAsync("pg-siteB", "id", "-u", "postgres")).Output.Trim();
        await Lab.ExecCheckedAsync("pg-siteB", "sh", "-ec", "systemctl stop patroni; usermod -u 26 postgres");
        await Lab.FileServer.StartAsync(squashesRoot: false, Phases.Silent(), default);

        var refused = await TryAsync("Mount-PgBackRestRepository pg-siteB");

        Assert.Contains($"postgres has uid {uid} on pg-siteA, 26 on pg-siteB", refused.Error, StringComparison.Ordinal);
        Assert.Contains($"usermod -u {uid} postgres", await TypeAsync(Diagnose), StringComparison.Ordinal);
        await Lab.ExecCheckedAsync("pg-siteB", "usermod", "-u", uid, "postgres");
        Assert.Equal("0", await TypeAsync("(Mount-PgBackRestRepository).Changes.Count"));
    }

    private async Task RepairStaleHandleAsync()
    {
        await Lab.FileServer.StopAsync(default);
        await new ExternalCommand("sh", "-ec", "mv $0 $0.old; cp -a $0.old $0; rm -r $0.old", Lab.Paths.Shared)
            .RunCheckedAsync();
        await Lab.FileServer.StartAsync(squashesRoot: true, Phases.Silent(), default);
        Assert.Contains("storage.stale", await TypeAsync(Diagnose), StringComparison.Ordinal);
        await TypeAsync("Dismount-PgBackRestRepository -Force; Mount-PgBackRestRepository");
        Assert.Equal("storage.ok", await TypeAsync("(Debug-DrDeployment Storage).Id | Select-Object -Unique"));
        await Lab.WaitHealthyAsync();
    }

    private async Task DismountLostServerAsync()
    {
        await Lab.ExecCheckedAsync("pg-siteB", ["sh", "-ec", Automount], Patience);
        await Lab.FileServer.HangAsync(default);
        Assert.Contains("Dismount-PgBackRestRepository -Force", await TypeAsync(Diagnose), StringComparison.Ordinal);
        await TypeAsync("Dismount-PgBackRestRepository -Force");
        await OnServersAsync("! grep ' /mnt/backup ' /proc/mounts");
    }

    // A guest is slow for each file, so its backups bundle the small ones.
    private async Task ServeAsync(bool isEnforcing)
    {
        await OnServersAsync(@"sed -i 's/^process-max=.*/process-max=1\nrepo1-bundle=y/' /etc/pgbackrest/*.conf");
        await ConnectAsync(await Lab.FileServer.ServeGuestsAsync(isEnforcing, Phases.Silent(), default));
    }
}
