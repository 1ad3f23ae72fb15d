using System.Text.RegularExpressions;

namespace ZabbixDR.Lab.Tests;

/// <summary>Initialize-DrDeployment on a cluster. The chain of a single server begins with it too.</summary>
[Collection(LabTestGroup.Name)]
[Trait("Category", "Extended")]
[Trait(TestRun.GenerationTrait, "plain")]
[Trait(TestMethod.MinutesTrait, "9")]
public sealed class InitializationTests(LabFixture fixture) : RecoveryChain(fixture)
{
    private const string Repository = "/mnt/backup/first";

    // Readiness fails without it, and the set-up leaves Patroni's behaviour to the administrator.
    private const string Failsafe = "Set-PatroniConfiguration -FailsafeMode";

    [Fact]
    public async Task A_cluster_without_backups_is_protected_and_then_rebuilt_from_its_repository_and_key()
    {
        Run($"Connect-DrDeployment {Lab.TopologyFile}");
        Run("Set-PatroniConfiguration -Parameter @{ archive_mode = 'off'; archive_command = 'true' }");
        Run(Failsafe);
        Run("Get-PatroniMember | Restart-PatroniMember -IncludeLeader");
        foreach (var host in Lab.Plan.WithRole(LabPlan.PostgresRole))
        {
            await Lab.ExecCheckedAsync(
                host.Name, "sh", "-ec", $"rm -r /etc/pgbackrest*; install -d -o postgres {Repository}");
        }

        await Lab.WaitHealthyAsync();
        Discover();
        var leader = await Lab.LeaderAsync();

        await ProtectAsync($"{Repository} -RepositorySite external -Switchover", isFirst: true);

        Assert.NotEqual(leader, await Lab.LeaderAsync());
        Run("Backup-DrConfiguration");
        await LoseEverythingAsync(command =>
        {
            LoseManagementHost(Repository);
            return Task.FromResult(command);
        });
    }

    [Fact]
    public async Task A_repository_in_use_keeps_its_backups_its_passphrase_and_its_configuration()
    {
        var found = Discover();
        ChangeTopology(text => text);
        Run(Failsafe);
        var sets = Run("Invoke-PgBackRestBackup Full; Get-PgBackRestBackup").As<PgBackRestBackup>().Skip(1).ToList();
        var settings = await ReadSettingsAsync();
        Refuse("Initialize-DrDeployment /mnt/backup/other", "RepositoryInUse");

        await ProtectAsync($"{found.PgBackRest!.Repository.Path} -RepositorySite external");

        Assert.Equal(settings, await ReadSettingsAsync());
        Assert.Equal(
            sets.Select(set => set.Label), Run("Get-PgBackRestBackup").As<PgBackRestBackup>().Select(set => set.Label));
        var after = Assert.Single(Run("Get-DrTopology").As<DrTopology>());
        Assert.Equal(found.PgBackRest.CipherPass, after.PgBackRest!.CipherPass);

        async Task<string> ReadSettingsAsync() => (await Lab.ExecCheckedAsync(
            Lab.Plan.FirstServer.Name, "sh", "-c", "find /etc/pgbackrest* -type f -exec sha256sum {} +")).Output;
    }

    [Fact]
    public async Task A_repository_that_is_not_mounted_yet_keeps_its_backups_and_its_passphrase()
    {
        var type = await Lab.ExecCheckedAsync(Lab.Plan.FirstServer.Name, "findmnt", "-no", "FSTYPE", "/mnt/backup");
        var storage = "@{ type = 'posix'; path = '/backup/pgbackrest'; mount = '/backup'; site = 'external'; "
            + $"device = '/mnt/backup'; fileSystem = '{type.Output.Trim()}'; mountOptions = 'bind' }}";
        Run($"Connect-DrDeployment {Lab.TopologyFile}");
        Run(Failsafe);
        var set = Assert.Single(Run("Invoke-PgBackRestBackup Full").As<PgBackRestBackup>());
        Run("Set-PatroniConfiguration -Parameter @{ archive_command = 'true' }");
        foreach (var host in Lab.Plan.WithRole(LabPlan.PostgresRole))
        {
            await Lab.ExecCheckedAsync(host.Name, "sh", "-ec", "rm -r /etc/pgbackrest*");
        }

        Discover();
        ChangeTopology(text => text.Replace("\npgbackrest:\n", "\npgbackrest:\n  retention: { full: 3 }\n"));
        ChangeTopology(text => Regex.Replace(text, "\n  cipherPass:.*", ""));
        var plan = Preview($"Initialize-DrDeployment {storage}");

        var refusal = Refuse($"Initialize-DrDeployment {storage}", "RepositoryEncryptionDiffers");

        Assert.Multiple(
            () => Assert.Contains("older backups there expire by the retention: 3 full backups", plan),
            () => Assert.Contains("is now mounted", refusal),
            () => Assert.DoesNotContain("Nothing was changed", refusal));
        var passphrase = Regex.Match(refusal, @"Write the passphrase into (\S+),").Groups[1].Value;
        Directory.CreateDirectory(Path.GetDirectoryName(passphrase)!);
        File.Copy(Path.Combine(Lab.OperatorFolder, "pgbackrest-cipher-pass"), passphrase);
        await ProtectAsync(storage);
        Assert.Contains(set.Label, Run("Get-PgBackRestBackup").As<PgBackRestBackup>().Select(one => one.Label));
    }
}
