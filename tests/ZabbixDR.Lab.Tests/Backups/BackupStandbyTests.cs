namespace ZabbixDR.Lab.Tests;

/// <summary>Backups where pgBackRest is configured to read from a standby.</summary>
[Collection(LabTestGroup.Name)]
public sealed class BackupStandbyTests(LabFixture fixture)
{
    private const string Configuration = "/etc/pgbackrest/pgbackrest.conf";

    [Fact]
    public async Task Without_a_standby_the_backup_reads_from_the_primary_and_says_so()
    {
        var leader = await fixture.Lab.LeaderAsync();
        await using var kept = await NodeFileKept.OfAsync(fixture.Lab, Configuration, [leader]);
        await fixture.Lab.ExecCheckedAsync(
            leader, "sed", "-i", @"/^pg1-path=/a backup-standby=y\npg2-path=/var/tmp/standby\npg2-port=5498",
            Configuration);

        var run = fixture.Session.Run("Invoke-PgBackRestBackup Incr -Confirm:$false").Require();

        var set = Assert.Single(run.As<PgBackRestBackup>());
        Assert.Equal((await new LabPgBackRest(fixture.Lab).LabelsAsync(leader))[^1], set.Label);
        Assert.Contains(run.Warnings, text => text.Contains("backup-standby=y", StringComparison.Ordinal));
    }
}
