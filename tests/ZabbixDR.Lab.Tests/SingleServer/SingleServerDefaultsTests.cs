namespace ZabbixDR.Lab.Tests;

public sealed class SingleServerDefaultsTests(LabFixture fixture) : SingleServerRebuildChain(fixture)
{
    private const string Rules = "/etc/sudoers.d/90-cloud";

    [Fact]
    public async Task Both_recoveries_take_back_only_the_mistake_and_a_new_host_keeps_its_own_settings()
    {
        await ShellAsync($"echo '10.77.9.40 nas old-nas' >>/etc/hosts; echo '# old' >{Rules}");
        BeginBackups();
        await RequireReplacedServerRefusedAsync();
        await RecoverBusyZabbixAsync();

        var run = await RebuildBusyZabbixAsync(async () =>
        {
            await Lab.KillAsync(Host);
            await Lab.ReplaceAsync(Host);
            await ShellAsync($"echo '10.77.9.50 nas' >>/etc/hosts; echo '# new' >{Rules}");
            ConnectToNewHost();
        });

        Assert.Equal(
            "10.77.9.50 nas\n10.77.9.40 old-nas\n# new", await ShellAsync($"grep nas /etc/hosts; cat {Rules}"));
        Assert.Contains(run.ToDo, task => task.Contains(Rules, StringComparison.Ordinal));
        Assert.Equal("", await ShellAsync("find /etc -name '.zabbixdr-2*'"));
        Assert.Contains("./old/", await ShellAsync("cat /var/lib/zabbixdr/replaced-*/*.tar | tar -it"));

        await RebuildBesideOldDataAsync(
            () => ShellAsync("systemctl stop zabbix-server; systemctl stop 'postgresql@*'"));
    }

    private async Task RequireReplacedServerRefusedAsync()
    {
        var label = Run("Get-PgBackRestBackup -Latest").As<PgBackRestBackup>()[0].Label;
        await ShellAsync($"cd /; runuser -u postgres -- pgbackrest --stanza=zabbix --set={label} annotate "
            + "--annotation=zabbixdr-history=version=1,timeline=9,1=0/1000000");

        Refuse("Invoke-PgBackRestBackup Diff", "ServerReplaced");
        Refuse("Remove-PgBackRestBackup", "ServerReplaced");
        Refuse("Backup-DrConfiguration", "ServerReplaced");
        Run("Invoke-PgBackRestBackup Full -Repository 1 -TakeOver");
    }
}
