using System.Text.RegularExpressions;

namespace ZabbixDR.Lab.Tests;

[Collection(LabTestGroup.Name)]
[Trait(TestRun.GenerationTrait, "plain")]
[Trait("Category", "Extended")]
[Trait(TestMethod.MinutesTrait, "8")]
public sealed class RebuildFromBucketTests(LabFixture fixture, ITestOutputHelper output)
    : StorageGround(fixture, output)
{
    private const string Wal = "/srv/wal/pg";
    private const string CaFile = "/etc/ssl/s3-ca.pem";

    private static readonly string[] s_added =
        ["/etc/odbc.ini", "/usr/share/snmp/mibs/ACME-MIB.txt", "/usr/share/zabbix/modules/acme/manifest.json"];

    [ProgramFact("micromamba", "pwsh")]
    public async Task Five_commands_bring_a_dropped_table_back_from_a_locked_bucket_with_a_damaged_backup()
    {
        var folder = Directory.CreateTempSubdirectory("zabbixdr-bucket-").FullName;
        var repository = await PrepareAsync(folder);
        await using var rows = await ConfirmedRows.BeginAsync(Lab, TimeSpan.FromSeconds(0.5));
        var intact = await BackUpAsync();
        await QueryAsync("CREATE TABLE precious AS SELECT generate_series(1, 1000) n");
        var damaged = await BackUpAsync();
        await TypeAsync("Set-PatroniConfiguration -Parameter @{ wal_sender_timeout = '17s' }");
        await TypeAsync("Save-EtcdSnapshot; Backup-DrConfiguration");
        await ExpectAsync("(Test-DrReadiness repository.copies).Status", "Pass");
        var (kept, target) = (rows.Count, DateTimeOffset.UtcNow);

        await AttackAsync(damaged);
        await Task.WhenAll(Lab.Plan.Sites.Select(site => Lab.KillAsync(site)));
        foreach (var site in Lab.Plan.Sites) await Lab.ReplaceAsync(site);
        Directory.Delete(folder, recursive: true);

        var login = $"type='s3'; 's3-endpoint'='{LabS3.Host}'; 's3-bucket'='{LabS3.LockedBucket}'; "
            + $"'s3-region'='{LabS3.Region}'; 's3-key'='{LabS3.Key}'; 's3-key-secret'='{LabS3.KeySecret}'; "
            + $"'s3-uri-style'='path'; 'storage-port'={LabS3.Port}; 'storage-verify-tls'=$false";
        await TypeAsync($"{RepositoryOnly.Command(Lab, folder, repository)} -RepositoryOption @{{ {login} }}");
        CopySshLogin(folder);
        await ConnectAsync($"{folder}/zabbixdr.yaml");
        var error = (await TryAsync($"Restore-DrCluster -TargetTime '{target:O}'")).Error;
        var advised = Regex.Match(error, @"Stop-DrRun \S+; Restore-DrCluster .*?-Repository 1").Value;
        Assert.Contains(intact, advised, StringComparison.Ordinal);
        await ExpectAsync("(Get-DrScenario).Next", advised);
        await TypeAsync(advised);

        var since = DateTimeOffset.UtcNow.ToUnixTimeSeconds();
        var isCollecting = $"SELECT count(*) > 0 FROM history WHERE clock >= {since}";
        await Wait.UntilAsync(
            "a value", Patience, async _ => await QueryAsync(isCollecting) == "t" ? null : "", default);
        Assert.Equal(kept, await rows.CountAsync(1, kept));
        Assert.Equal("1000", await QueryAsync("SELECT count(*) FROM precious"));
        Assert.Equal("17s", await QueryAsync("SHOW wal_sender_timeout"));
        Assert.Equal("own\nown\nown\n", (await Lab.ExecCheckedAsync("zbx-siteA", ["cat", .. s_added])).Output);
        await OnServersAsync($"test $(readlink /var/lib/postgresql/*/main/pg_wal) = {Wal}");
        await Lab.WaitHealthyAsync();
        Directory.Delete(folder, recursive: true);
    }

    private async Task<string> PrepareAsync(string folder)
    {
        await Lab.StartS3Async();
        await OnServersAsync(
            $"cp {LabS3.CaFile} {CaFile}; systemctl stop patroni; cd /var/lib/postgresql/*/main; mkdir /srv/wal; "
            + $"mv pg_wal {Wal}; ln -s {Wal} pg_wal; chown -h postgres: pg_wal; systemctl start patroni");
        await Lab.ExecCheckedAsync(
            "zbx-siteA", ["sh", "-ec", "for file; do mkdir -p ${file%/*}; echo own >$file; done", "sh", .. s_added]);
        await Lab.WaitHealthyAsync();
        var topology = await File.ReadAllTextAsync(LabS3Topology.Only(Fixture, LabS3.LockedBucket, CaFile));
        foreach (var inner in Directory.GetDirectories(Lab.OperatorFolder))
        {
            Directory.CreateDirectory(inner.Replace(Lab.OperatorFolder, folder), (UnixFileMode)0b111_000_000);
        }

        foreach (var file in new[] { Lab.OperatorFolder, $"{Lab.OperatorFolder}/etcd" }.SelectMany(Directory.GetFiles))
        {
            File.Copy(file, file.Replace(Lab.OperatorFolder, folder));
        }

        await File.WriteAllTextAsync($"{folder}/zabbixdr.yaml", RepositoryOnly.TurnOn(topology));
        await ConnectAsync($"{folder}/zabbixdr.yaml");
        await TypeAsync("Install-PgBackRestConfiguration; Initialize-PgBackRestStanza");
        return Regex.Match(topology, "path: (/[0-9a-f]{32})").Groups[1].Value;
    }

    // The nightly jobs go on, and store what the attacker has changed.
    private async Task AttackAsync(string set)
    {
        await QueryAsync("DROP TABLE precious");
        await Lab.ExecCheckedAsync("zbx-siteA", "sh", "-c", "echo foreign >/etc/odbc.ini");
        await TypeAsync("Set-PatroniConfiguration -Parameter @{ wal_sender_timeout = '19s' }");
        await TypeAsync("Save-EtcdSnapshot; Backup-DrConfiguration");
        await Lab.ExecCheckedAsync("pg-siteA", "pgbackrest", "repo-rm", $"backup/zabbix-cluster/{set}/bundle/1");
        await new LabPgBackRest(Lab).ArchiveWalAsync(await Lab.LeaderAsync());
    }

    // File.Copy fails if the repository has brought one of them back.
    private void CopySshLogin(string folder)
    {
        File.Copy($"{Lab.OperatorFolder}/id_ed25519", $"{folder}/id_ed25519", overwrite: true);
        File.Copy($"{Lab.OperatorFolder}/known_hosts", $"{folder}/known_hosts");
    }

    private Task<string> BackUpAsync() => TypeAsync("(Invoke-PgBackRestBackup Full 3>$null 6>$null).Label");

    private async Task<string> QueryAsync(string sql) => await Lab.QueryAsync(await Lab.LeaderAsync(), "zabbix", sql);
}
