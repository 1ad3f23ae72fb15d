namespace ZabbixDR.Lab.Tests;

/// <summary>Readiness runs on production every hour, so a new check must not make it expensive unseen.</summary>
internal static class ReadingLoad
{
    /// <summary>Requires that a command which only reads stays within limits in one of three attempts.</summary>
    public static async Task RequireAsync(TwoSiteLab lab, Func<ScriptRun> read, int commands, int processes)
    {
        var load = await HostLoad.RequireAsync(lab, commands, processes, () => Task.Run(read), attempts: 3);
        TestContext.Current.TestOutputHelper?.WriteLine($"{load}");

        // A counter that has stopped counting would pass.
        Assert.InRange(load.Commands, commands / 2, commands);
        Assert.InRange(load.Processes, load.Commands / 2, processes);
    }
}
