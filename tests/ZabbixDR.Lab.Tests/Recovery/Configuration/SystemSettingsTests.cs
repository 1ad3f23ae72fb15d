namespace ZabbixDR.Lab.Tests;

/// <summary>Restored files that the system reads only at a boot.</summary>
[Collection(LabTestGroup.Name)]
public sealed class SystemSettingsTests(LabFixture fixture) : IAsyncLifetime
{
    private const string Host = "etcd-3";
    private const string Files = "/etc/sysctl.d/90-test.conf /etc/tmpfiles.d/test.conf";
    private readonly string _folder = Directory.CreateTempSubdirectory("zabbixdr-settings-").FullName;

    public ValueTask InitializeAsync() => ValueTask.CompletedTask;

    public async ValueTask DisposeAsync()
    {
        Directory.Delete(_folder, recursive: true);
        await ShellAsync($"rm -rf {Files} /run/settings-test /etc/sysctl.d/.zabbixdr-* /etc/tmpfiles.d/.zabbixdr-*");
    }

    [Fact]
    public async Task Restored_settings_are_applied_and_one_that_the_kernel_lacks_is_named()
    {
        await ShellAsync("""
            mkdir -p /etc/sysctl.d /etc/tmpfiles.d
            printf 'net.ipv4.no_such_key = 1\nkernel.ostype = Linux\n' >/etc/sysctl.d/90-test.conf
            echo 'd /run/settings-test' >/etc/tmpfiles.d/test.conf
            """);
        Run($"$archive = Backup-DrConfiguration '{_folder}'");
        await ShellAsync($"rm {Files}");

        var restore = Run($"Restore-DrConfiguration {Host} -ArchivePath $archive.Path -RestartService -Confirm:$false");

        await ShellAsync("test -d /run/settings-test && ! systemctl is-active zabbixdr-rollback.timer");
        var step = Assert.Single(restore.As<DrRun>()).Steps[^1];
        Assert.Equal(DrStepStatus.Incomplete, step.Status);
        Assert.Matches("^kernel settings not in effect [^,;]*no_such_key[^,;]*$", step.Detail);
        Assert.Contains(restore.Warnings, warning => warning.Contains("no_such_key", StringComparison.Ordinal));
    }

    private ScriptRun Run(string script) => fixture.Session.Run(script).Require();

    private Task<CommandOutcome> ShellAsync(string script) => fixture.Lab.ExecCheckedAsync(Host, "sh", "-c", script);
}
