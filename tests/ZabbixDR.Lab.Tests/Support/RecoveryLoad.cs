namespace ZabbixDR.Lab.Tests;

/// <summary>
/// Pins the processes and threads that a recovery starts on the hosts. Its waits ask more often on a busy machine, so a
/// limit has a wide margin. The simulation pins the commands more closely.
/// </summary>
internal static class RecoveryLoad
{
    public static async Task<ScriptRun> RequireAsync(TwoSiteLab lab, int processes, Func<ScriptRun> recover)
    {
        ScriptRun run = null!;
        var load = await HostLoad.OfAsync(lab, () => Task.Run(() => run = recover().Require()));
        TestContext.Current.TestOutputHelper?.WriteLine($"Limit {processes}: {load}");
        Assert.True(load.Processes <= processes, $"Limit {processes}: {load}");
        return run;
    }
}
