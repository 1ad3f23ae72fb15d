namespace ZabbixDR.Lab.Tests;

/// <summary>A point-in-time recovery that a writer outside of the cluster judges by its own record.</summary>
internal static class WitnessedRecovery
{
    private static readonly TimeSpan s_patience = TimeSpan.FromMinutes(1);

    /// <summary>
    /// Recovers to a moment between two rows. Each row that was confirmed by then is there, none of those after it is,
    /// and the writer goes on.
    /// </summary>
    /// <param name="lab">The lab, which has a backup.</param>
    /// <param name="recover">Recovers the cluster to the time.</param>
    public static async Task RunAsync(TwoSiteLab lab, Func<DateTimeOffset, Task> recover)
    {
        await using var rows = await ConfirmedRows.BeginAsync(lab, TimeSpan.FromSeconds(0.2));

        // pgBackRest tells in which second a backup ended.
        await Task.Delay(TimeSpan.FromSeconds(1));
        Assert.True(await rows.GrowsAsync(s_patience), "nothing is written before the recovery");
        var before = rows.Count;
        var target = DateTimeOffset.UtcNow;

        // The row after this one may have been under way at the target.
        var after = rows.Count + 2;
        while (rows.Count < after)
        {
            Assert.True(await rows.GrowsAsync(s_patience));
        }

        await recover(target);

        Assert.True(await rows.GrowsAsync(s_patience), "nothing is written after the recovery");
        Assert.Equal((before, 0), (await rows.CountAsync(1, before), await rows.CountAsync(after, after)));
    }
}
