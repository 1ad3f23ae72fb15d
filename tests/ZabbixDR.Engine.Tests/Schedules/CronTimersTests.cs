using System.Diagnostics;
using ZabbixDR.Engine.Schedules;

namespace ZabbixDR.Engine.Tests.Schedules;

public sealed class CronTimersTests
{
    [Fact]
    public void A_time_that_cron_does_not_support_is_no_error_until_the_job_is_installed()
    {
        var run = new ModuleRun("monitor", "pwsh", "ZabbixDR.psd1", "zabbixdr.yaml");

        var file = Assert.Single(new CronTimers("lab").Of(new JobTime(DrScheduledJob.Readiness, "*:0/15"), "job", run));

        Assert.False(file.IsRight);
    }

    [Fact]
    public async Task A_job_that_is_started_by_hand_does_not_see_the_variables_of_the_session()
    {
        // The program gets the name of the job, so printenv prints the variable with that name, or ends with 1.
        var command = new CronTimers("lab").RunCommand(DrScheduledJob.Readiness, "printenv");
        var start = new ProcessStartInfo(command.Program, command.Arguments) { RedirectStandardOutput = true };
        start.Environment["readiness"] = "of the session";

        using var process = Process.Start(start)!;
        var printed = await process.StandardOutput.ReadToEndAsync();
        await process.WaitForExitAsync();

        Assert.Equal((1, ""), (process.ExitCode, printed));
    }
}
