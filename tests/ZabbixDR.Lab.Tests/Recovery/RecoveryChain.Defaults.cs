namespace ZabbixDR.Lab.Tests;

public abstract partial class RecoveryChain
{
    /// <summary>A point-in-time recovery without a switch takes back nothing that it can know of.</summary>
    protected async Task RecoverBusyZabbixAsync()
    {
        var zabbix = new BusyZabbix(Lab, "recovered");
        await zabbix.StartAsync();
        var (kept, target) = (Rows.Count, DateTimeOffset.UtcNow);
        await zabbix.GoOnAsync();

        var result = Assert.Single(Run($"Restore-PgPointInTime '{target:O}'").As<PgPointInTimeRestore>());

        await RequireServiceAsync(lostAfter: kept);
        Assert.Equal(["session", "token"], await zabbix.ListAccessAsync());
        Assert.Equal("0,1,2,3,7|0|0|0", await zabbix.DescribeAsync());
        Assert.Contains(result.ToDo, task => task.Contains("recovered deleted token", StringComparison.Ordinal));
        await FollowAdviceAsync(zabbix);
    }

    /// <summary>A rebuild to the past cannot know what happened later, and errs on the safe side.</summary>
    /// <param name="replace">Loses all hosts, and supplies new ones.</param>
    /// <returns>The run that has restored the database.</returns>
    protected async Task<DrRun> RebuildBusyZabbixAsync(Func<Task> replace)
    {
        Run("Backup-DrConfiguration");
        var zabbix = new BusyZabbix(Lab, "rebuilt");
        await zabbix.StartAsync();
        var (kept, target) = (Rows.Count, DateTimeOffset.UtcNow);
        await zabbix.GoOnAsync();
        await ArchiveAsync(await Lab.LeaderAsync());
        await replace();

        var result = Run($"Restore-DrCluster {Lab.Plan.FirstServer.Name} -TargetTime '{target:O}'").As<DrRun>()[^1];

        await RequireServiceAsync(lostAfter: kept);
        Assert.Equal(["token", "deleted token", "old password"], await zabbix.ListAccessAsync());
        Assert.Equal("1,7|0|0|0", await zabbix.DescribeAsync());
        Assert.Contains("token rebuilt deleted token", result.Findings.Single(one => one.Id == "logins.review").Names);
        Assert.DoesNotContain(result.Findings, finding => finding.Id is "ids" or "unread");
        await FollowAdviceAsync(zabbix);
        return result;
    }

    /// <summary>A rebuild on a host that still has the old data keeps the values since the target.</summary>
    /// <param name="stop">Stops the deployment.</param>
    protected async Task RebuildBesideOldDataAsync(Func<Task> stop)
    {
        var zabbix = new BusyZabbix(Lab, "survived");
        await zabbix.StartAsync();
        var (kept, target) = (Rows.Count, DateTimeOffset.UtcNow);
        await zabbix.GoOnAsync();
        var leader = await Lab.LeaderAsync();
        await ArchiveAsync(leader);
        await stop();

        Run($"Restore-DrCluster {leader} -TargetTime '{target:O}'");

        await RequireServiceAsync(lostAfter: kept);
        Assert.Equal("0,1,2,3,7|0|0|0", await zabbix.DescribeAsync());
    }

    private async Task FollowAdviceAsync(BusyZabbix zabbix)
    {
        Assert.Contains("the housekeeper for history", Findings("recovery.retention"), StringComparison.Ordinal);
        await zabbix.FollowAdviceAsync();
        Assert.Empty(Findings("recovery.retention"));
    }
}
