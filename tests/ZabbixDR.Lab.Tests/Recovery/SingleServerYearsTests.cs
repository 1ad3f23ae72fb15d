using System.Text.RegularExpressions;

namespace ZabbixDR.Lab.Tests;

/// <summary>A single server keeps a backup through a major upgrade, and goes back to it.</summary>
public sealed class SingleServerYearsTests(LabFixture fixture) : SingleServerRebuildChain(fixture)
{
    private const string Retention = "{ full: 2, yearly: 3 }";
    private const string Marks = "SELECT string_agg(mark, ',' ORDER BY mark) FROM marks";

    private string Runbook => Path.Combine(Path.GetDirectoryName(TopologyFile)!, "runbook");

    [ProgramFact("micromamba")]
    [Trait("Category", "Extended")]
    [Trait(TestMethod.MinutesTrait, "10")]
    public async Task A_kept_backup_outlives_a_major_upgrade_and_the_server_is_rolled_back_to_it()
    {
        var (kept, rows) = await KeepBackupAsync();
        var oldTopology = await File.ReadAllTextAsync(TopologyFile);
        await UpgradeAsync();
        Expire(kept);
        await ReadOldDataAsync(kept);
        await GoBackAsync(kept, rows, oldTopology);
        await RefuseOnNewHostAsync(kept);
    }

    // The recovery leaves a second timeline in the old archive, whose number the way back must not use again.
    private async Task<(string Label, int Rows)> KeepBackupAsync()
    {
        await AdoptServerAsync();
        ChangeTopology(text => text.Replace("{ full: 4 }", Retention)
            + $"\nreadiness:\n  runbook: {Runbook}\n");
        Run($"Install-PgBackRestConfiguration -Merge; Backup-DrConfiguration; Export-DrRunbook {Runbook}");
        await QueryAsync("CREATE TABLE marks AS SELECT 'kept' AS mark");
        var rows = Rows.Count;
        var kept = Assert.Single(Run("Invoke-PgBackRestBackup Full -Keep").As<PgBackRestBackup>());
        await QueryAsync("INSERT INTO marks VALUES ('later')");
        Run("Restore-PgPointInTime -Latest; Get-PgKeptData | Remove-PgKeptData");
        await RequireServiceAsync();
        RequireNoFailure("Test-DrReadiness");
        return (kept.Label, rows);
    }

    private async Task UpgradeAsync()
    {
        var upgrade = new MajorUpgrade(Lab);
        await upgrade.UpgradeSingleServerAsync();
        ChangeTopology(upgrade.OfSingleServer);
        Run("Install-PgBackRestConfiguration -Merge; Initialize-PgBackRestStanza -Upgrade; Backup-DrConfiguration");
        Run("Invoke-PgBackRestBackup Full; Invoke-PgRestoreDrill");
        Assert.Contains($"paths of PostgreSQL {MajorUpgrade.Version}", Findings("runbook.current"));
        Run($"Export-DrRunbook {Runbook} -Force");
        await RequireServiceAsync();
        RequireNoFailure("Test-DrReadiness");
    }

    private void Expire(string kept)
    {
        Run("Invoke-PgBackRestBackup Full; Invoke-PgBackRestBackup Full");

        // The first backup is the yearly one, and that of the recovery has expired.
        var earlier = EarlierSets();
        Assert.Equal(kept, Assert.Single(earlier.Skip(1)));

        var current = File.ReadAllText(TopologyFile);
        ChangeTopology(text => text.Replace(Retention, "{ full: 2, keep: true }"));
        Assert.NotEmpty(Run("Invoke-PgBackRestBackup Incr").Warnings);
        ChangeTopology(_ => current);
        Assert.Equal(earlier, EarlierSets());
        RequireNoFailure("Test-DrReadiness");
    }

    private async Task ReadOldDataAsync(string kept)
    {
        var set = $"Get-PgBackRestBackup {kept}";

        Assert.True(Assert.Single(Run($"{set} | Invoke-PgRestoreDrill").As<PgRestoreDrill>()).Passed);
        Run($"{set} | Restore-PgTable marks -NewName marks_then");

        Assert.Equal(("kept", "kept,later"), (await QueryAsync($"{Marks}_then"), await QueryAsync(Marks)));
        RequireNoFailure("Test-DrReadiness");
    }

    private async Task GoBackAsync(string kept, int rows, string oldTopology)
    {
        var (rebuild, newer) = ($"Restore-DrCluster -Immediate -BackupSet '{kept}'", Sets().Select(set => set.Label));
        var mask = $"systemctl mask --now postgresql@{MajorUpgrade.Version}-main";
        Refuse($"Get-PgBackRestBackup {kept} | Restore-PgPointInTime", "RecoveryTargetUnreachable", rebuild);
        Refuse(rebuild, "TopologyDiffers", "Nothing was changed", mask, "postgres.version to");
        ChangeTopology(_ => oldTopology);
        Refuse(rebuild, "HostsNotPrepared", mask);
        await ShellAsync(mask);

        var run = Run(rebuild).As<DrRun>()[^1];

        await RequireServiceAsync(lostAfter: rows);
        Assert.Equal("kept", await QueryAsync(Marks));
        Assert.Equal("3", await QueryAsync("SELECT timeline_id FROM pg_control_checkpoint()"));
        await ArchiveWalAsync();
        Assert.Equal(newer, Sets().SkipLast(1).Select(set => set.Label));
        Assert.Equal(run.Id, Sets()[^1].Annotations["zabbixdr-run"]);

        var protect = Regex.Match(string.Join('\n', run.ToDo), @"Get-PgBackRestBackup .* Protect-PgBackRestBackup");
        Run($"{protect.Value}; Install-PgBackRestConfiguration -Merge; Backup-DrConfiguration");
        Run($"Export-DrRunbook {Runbook} -Force; Invoke-PgBackRestBackup Full; Invoke-PgRestoreDrill");
        Assert.Equal([kept, .. newer.TakeLast(2)], EarlierSets().Skip(1));
        RequireNoFailure("Test-DrReadiness");
        RequireNoFailure("Test-PgBackRestRepository");

        // The database has two archives now, and a recovery searches both.
        await RecoverToPointInTimeAsync();
    }

    // A new host cannot read the repository before its files are restored.
    private async Task RefuseOnNewHostAsync(string kept)
    {
        await Lab.KillAsync(Host);
        await Lab.ReplaceAsync(Host);
        ChangeTopology(new MajorUpgrade(Lab).OfSingleServer);

        Refuse($"Restore-DrCluster -Immediate -BackupSet {kept}", "ConfigurationArchiveDiffers", "Set the old version");
    }

    private List<string> EarlierSets() => [.. Sets().Where(set => set.IsOfEarlierDatabase).Select(set => set.Label)];

    private List<PgBackRestBackup> Sets() =>
        [.. Run("Get-PgBackRestBackup").As<PgBackRestBackup>().OrderBy(set => set.StoppedAt)];
}
