namespace ZabbixDR.Lab.Tests;

public sealed partial class SingleServerChainTests
{
    // The old host is a copy of the data on port 5544, and its jobs are this host's with that port.
    private async Task RefuseOldHostAsync()
    {
        const string Job = "/usr/local/libexec/zabbixdr-*.pgbackrest";
        var faults = FaultScript.OfData(Lab);
        var recorded = Run("Get-PgBackRestBackup").As<PgBackRestBackup>()
            .Select(set => set.Annotations.GetValueOrDefault("zabbixdr-history")).OfType<string>().First();
        var timeline = await QueryAsync("SELECT timeline_id FROM pg_control_checkpoint()");
        Assert.StartsWith($"version=1,timeline={timeline},", recorded, StringComparison.Ordinal);

        // The next job records a recovery by hand. The rebuild's backup must not push out the earlier ones.
        Run($"Install-DrSchedule -Node {Host}");
        await ArchiveWalAsync();
        await faults.CallAsync(Host, "keep_old_host; recover_by_hand");
        var before = Labels();
        await ShellAsync($"{Job} diff-backup");
        Assert.Empty(before.Where(label => label.EndsWith('F')).Except(Labels()));

        before = Labels();
        await faults.CallAsync(Host, "start_copy");
        var old = await Lab.ExecAsync(Host, "sh", "-c", $"sed s/5432/5544/g {Job} >/tmp/old; sh /tmp/old verify");
        Assert.Equal(1, old.ExitCode);
        Assert.Contains("another server has replaced this one", old.Output, StringComparison.Ordinal);

        await faults.CallAsync(Host, "sleep 1; archive_from_copy; remove_copy");
        var check = Assert.Single(Run("Test-DrReadiness recovery.timeline").As<DrCheck>());
        Assert.StartsWith("another server writes into the stanza", check.Finding, StringComparison.Ordinal);
        Assert.Equal(before, Labels());

        Run("Invoke-PgBackRestBackup Diff");
        Assert.Equal(CheckStatus.Pass, Assert.Single(Run("Test-DrReadiness recovery.timeline").As<DrCheck>()).Status);

        List<string> Labels() => [.. Run("Get-PgBackRestBackup").As<PgBackRestBackup>().Select(set => set.Label)];
    }
}
