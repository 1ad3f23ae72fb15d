namespace ZabbixDR.Lab.Tests;

/// <summary>The module runs as root on the server, so all jobs start when that host boots.</summary>
[Collection(LabTestGroup.Name)]
[Trait(TestRun.GenerationTrait, "single")]
[Trait("Category", "Extended")]
[Trait(TestMethod.MinutesTrait, "3")]
public sealed class SingleServerBootTests(LabFixture fixture) : IAsyncLifetime
{
    private OperatorShell _shell = null!;

    private TwoSiteLab Lab => fixture.Lab;

    private string Host => Lab.Plan.FirstServer.Name;

    public async ValueTask InitializeAsync()
    {
        var layout = new ServerLayout(Lab.Plan.Generation) { IsModuleOnHost = true };
        await layout.BuildAsync(Lab, ModuleSession.Manifest, default);
        await Lab.WaitHealthyAsync();
        _shell = await OperatorShell.OpenOnHostAsync(Lab, topology: null, default);
        await TypeAsync("New-DrTopology zabbixdr.yaml -FromNode local; Connect-DrDeployment zabbixdr.yaml");
        await TypeAsync("Initialize-DrDeployment /mnt/backup/pgbackrest -RepositorySite external");
    }

    public async ValueTask DisposeAsync()
    {
        await (_shell?.DisposeAsync() ?? default);
        await Lab.ResetAsync();
    }

    [Fact]
    public async Task Jobs_that_were_due_while_the_host_was_off_wait_for_PostgreSQL_and_have_a_home_directory()
    {
        await ShellAsync("sed -i '/^HOME=/d' /usr/local/libexec/zabbixdr-*.module");
        var check = await _shell.AskAsync("Test-DrReadiness schedule.configuration");
        Assert.Contains("without a home directory", $"{check["Finding"]}", StringComparison.Ordinal);
        await TypeAsync("Install-DrSchedule");

        // PostgreSQL starts slowly, as after a crash under load.
        var folder = $"/etc/systemd/system/{SingleServerSetup.UnitOf(Lab.Plan.Generation)}.d";
        await ShellAsync(
            $"mkdir -p {folder}; printf '[Service]\\nExecStartPre=/bin/sleep 20\\n' >{folder}/slow.conf; "
            + "systemctl daemon-reload");
        await TypeAsync("Backup-DrConfiguration");
        await ShellAsync("touch -d '40 days ago' /var/lib/systemd/timers/stamp-zabbixdr-*; sync");
        await _shell.DisposeAsync();
        await Lab.KillAsync(Host);
        await Lab.StartAsync(Host);
        await Lab.WaitHealthyAsync();
        await ShellAsync("while systemctl list-jobs | grep -q zabbixdr-; do sleep 1; done");

        _shell = await OperatorShell.OpenOnHostAsync(Lab, "zabbixdr.yaml", default);
        var jobs = await _shell.ListAsync("Get-DrSchedule");
        Assert.Equal(6, jobs.Length);
        var logs = await ShellAsync("tail /var/lib/zabbixdr/schedule/*");
        Assert.True(Array.TrueForAll(jobs, job => $"{job["LastResult"]}" == "Succeeded"), logs);
        Assert.Equal("", await ShellAsync("find /tmp -maxdepth 1 -name 'pwsh-root-*'"));
    }

    private async Task TypeAsync(string command) => (await _shell.TypeAsync(command)).OrThrow();

    private async Task<string> ShellAsync(string line) =>
        (await Lab.ExecCheckedAsync(Host, ["sh", "-ec", line], TimeSpan.FromMinutes(15))).Output.Trim();
}
