namespace ZabbixDR.Lab.Tests;

/// <summary>An outdated topology and an outdated archive, on a repository without kept backups.</summary>
[Trait(TestRun.GenerationTrait, "single")]
[Trait("Category", "Extended")]
[Trait(TestMethod.MinutesTrait, "6")]
public sealed partial class SingleServerRetentionTests(LabFixture fixture) : SingleServerRebuildChain(fixture)
{
    private const string Unattended = "$ConfirmPreference = 'High';";
    private const string Settings = "/etc/pgbackrest.conf";

    [Fact]
    public async Task No_installation_and_no_restore_of_the_configuration_costs_a_backup()
    {
        BeginBackups();
        var archive = $"-ArchivePath {Assert.Single(Run("Backup-DrConfiguration").As<DrConfigurationBackup>()).Path}";
        await ShellAsync($"sed -i 's/retention-full=2/retention-full=12/' {Settings}");
        Run("1..3 | ForEach-Object { Invoke-PgBackRestBackup Full }");
        var sets = Labels();

        await InstallWithOutdatedTopologyAsync(sets);
        await AddWeeklyToMonthlyBackupsAsync();

        Run($"Restore-DrConfiguration -Path {Settings} {archive}");
        Assert.Equal("12", await RetentionAsync());

        await ShellAsync($"rm {Settings}");
        var restore = Assert.Single(Run($"Restore-DrConfiguration -Path {Settings} {archive}").As<DrRun>());
        Assert.Contains(restore.ToDo, text => text.Contains("Check pgbackrest.retention", StringComparison.Ordinal));
        Assert.Equal("9999999", await RetentionAsync());

        await ArchiveWalAsync();
        await Lab.ReplaceAsync(Host);
        ConnectToNewHost();
        Run($"Restore-DrCluster {archive}; Invoke-PgBackRestBackup Diff");
        Assert.Empty(sets.Except(Labels()));

        var said = Run("Install-PgBackRestConfiguration -Merge 6>&1").Output;
        Assert.Contains(said, line => $"{line}".Contains($"removes with the next backup: {sets[0]}"));
        Run("Invoke-PgBackRestBackup Diff");
        Assert.DoesNotContain(sets[0], Labels());
        await TurnKeepingOffAsync();
    }

    private async Task TurnKeepingOffAsync()
    {
        ChangeTopology(text => text.Replace("full: 2\n", "full: 2\n    keep: true\n"));
        var kept = Labels()[0];
        Run($"Install-PgBackRestConfiguration -Merge; Protect-PgBackRestBackup {kept}");
        Run("Invoke-PgBackRestBackup Full; Invoke-PgBackRestBackup Full");
        ChangeTopology(text => text.Replace("    keep: true\n", ""));

        Refuse("Install-PgBackRestConfiguration -Merge -Force", "KeptBackupsUnguarded", kept, "-AcceptLoss");
        Run("Install-PgBackRestConfiguration -Merge -AcceptLoss");
        Assert.Equal("2", await RetentionAsync());
    }

    private async Task InstallWithOutdatedTopologyAsync(List<string> sets)
    {
        foreach (var arguments in new[] { "-Merge", "", "-Force" })
        {
            var warnings = Run($"{Unattended} Install-PgBackRestConfiguration {arguments}").Warnings;
            Assert.Contains(warnings, text => text.EndsWith($"next backup: {sets[1]}", StringComparison.Ordinal));
            Assert.Equal("12", await RetentionAsync());
        }

        // A host with the file of the package can read the repository only with the new one.
        await ShellAsync($"cp -p {Settings} /root/pgbackrest.conf; echo '[global]' >{Settings}");
        Run($"{Unattended} Install-PgBackRestConfiguration");
        Assert.Equal("9999999", await RetentionAsync());
        await ShellAsync($"mv /root/pgbackrest.conf {Settings}");

        // With keep, the commands and the jobs have the topology's retention on their command lines.
        ChangeTopology(text => text.Replace("full: 2\n", "full: 2\n    keep: true\n"));
        Run($"{Unattended} Install-PgBackRestConfiguration -Merge; Invoke-PgBackRestBackup Diff");
        Refuse($"{Unattended} Install-DrSchedule {Host}", "BackupLossUnconfirmed", sets[0]);
        Assert.Empty(sets.Except(Labels()));
        ChangeTopology(text => text.Replace("    keep: true\n", ""));
    }

    private async Task AddWeeklyToMonthlyBackupsAsync()
    {
        await ShellAsync("echo '0 2 1 * * postgres pgbackrest --stanza=zabbix --type=full backup' >/etc/cron.d/old");
        Refuse($"{Unattended} Install-DrSchedule {Host}", "BackupLossUnconfirmed", "about 365 days");
        Refuse("Initialize-DrDeployment", "InitializationStopped", "about 365 days");
        Run($"Install-DrSchedule {Host} -RetireCronJob; {Unattended} Install-DrSchedule {Host}");
        Refuse($"{Unattended} Uninstall-DrSchedule {Host}", "NobodyToAnswer");
        Run($"Uninstall-DrSchedule {Host}");
    }

    private List<string> Labels() =>
        [.. Run("Get-PgBackRestBackup").As<PgBackRestBackup>().OrderBy(set => set.StoppedAt).Select(set => set.Label)];

    private async Task<string> RetentionAsync() =>
        (await ShellAsync($"sed -n 's/^repo1-retention-full=//p' {Settings}")).Trim();
}
