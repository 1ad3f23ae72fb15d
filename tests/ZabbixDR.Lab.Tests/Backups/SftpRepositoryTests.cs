namespace ZabbixDR.Lab.Tests;

[Collection(LabTestGroup.Name)]
[Trait(TestRun.GenerationTrait, "plain")]
[Trait("Category", "Extended")]
public sealed class SftpRepositoryTests(LabFixture fixture, ITestOutputHelper output) : StorageGround(fixture, output)
{
    private const string Store = "zbx-siteB";
    private const string Key = "/etc/pgbackrest/sftp-key";

    [PowerShellFact]
    public async Task A_repository_on_SFTP_is_discovered_kept_and_recovered_from()
    {
        await MoveByHandAsync();
        var folder = Lab.OperatorFolder;
        await ConnectAsync(Fixture.TopologyWith("/mnt/backup/pgbackrest", "/srv/sftp"));
        await ExpectErrorAsync("Install-PgBackRestConfiguration -Merge -Force", "Set type: sftp");
        await ExpectAsync("(Test-PgBackRestConfiguration).Remediation", "Set type: sftp");
        await ExpectAsync(
            $"(New-DrTopology {folder}/found.yaml -FromNode {Lab.Plan.FirstServer.Address} -User zabbixdr -IdentityFile"
                + $" {folder}/id_ed25519 -KnownHostsFile {folder}/known_hosts).PgBackRest.Repository.Type",
            "Sftp");

        await ConnectAsync(Fixture.TopologyWith("/mnt/backup/pgbackrest", "/srv/sftp", "type: posix", "type: sftp"));
        await TypeAsync("Install-PgBackRestConfiguration; Initialize-PgBackRestStanza");
        await BackUpAndRecoverAsync();

        await Lab.ExecCheckedAsync(Store, "test", "-s", "/srv/sftp/backup/zabbix-cluster/backup.info");
        await Lab.WaitHealthyAsync();
        await ExpectNoFailureAsync(
            "& { Test-PgBackRestConfiguration; Test-DrTopology; Debug-DrDeployment; Test-DrReadiness }");
    }

    private async Task MoveByHandAsync()
    {
        await Lab.ExecCheckedAsync(Store, "install", "-d", "-o", "nosudo", "/srv/sftp");
        await OnServersAsync($"""
            install -o postgres -m 600 /dev/stdin {Key} <<'END'
            {await File.ReadAllTextAsync(Path.Combine(Lab.OperatorFolder, "id_ed25519"))}
            END
            cat >/etc/pgbackrest/known_hosts <<'END'
            {await File.ReadAllTextAsync(Path.Combine(Lab.OperatorFolder, "known_hosts"))}
            END
            sed -i -e 's,^repo1-path=.*,repo1-path=/srv/sftp,' -e '/^repo1-path/r /dev/stdin' \
                /etc/pgbackrest/pgbackrest.conf <<'END'
            repo1-type=sftp
            repo1-sftp-host={Lab.Plan.Host(Store).Address}
            repo1-sftp-host-user=nosudo
            repo1-sftp-host-key-hash-type=sha256
            repo1-sftp-known-host=/etc/pgbackrest/known_hosts
            repo1-sftp-private-key-file={Key}
            END
            """);
    }
}
