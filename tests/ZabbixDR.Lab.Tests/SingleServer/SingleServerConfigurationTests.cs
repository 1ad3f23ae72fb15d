namespace ZabbixDR.Lab.Tests;

public sealed class SingleServerConfigurationTests(LabFixture fixture) : SingleServerChain(fixture)
{
    private string Settings => $"{Lab.HostPaths.PostgresConfig}/postgresql.conf";

    [Fact]
    public async Task A_restore_reloads_or_restarts_the_server_and_its_undo_brings_the_change_back()
    {
        const string State = "SELECT current_setting('max_connections') || ' ' || pg_postmaster_start_time()";
        var (rules, dropIn) = ($"{Lab.HostPaths.PostgresConfig}/pg_hba.conf", $"/etc/systemd/system/{Unit}.d/own.conf");
        await ShellAsync($"mkdir {Path.GetDirectoryName(dropIn)}; echo '[Service]' >{dropIn}; systemctl daemon-reload");
        ConnectToPrepared();
        ChangeTopology(text => text.Replace("inRepository: true", "inRepository: false"));
        Run("Backup-DrConfiguration | Test-DrConfigurationBackup");
        await ShellAsync(
            $"echo 'max_connections = 77' >>{Settings}; echo '# new' | tee -a {rules} {dropIn}; "
            + $"systemctl daemon-reload; systemctl restart {Unit}");
        var changed = await Lab.QueryAsync(Host, "zabbix", State);
        Assert.Equal(
            new[] { Settings, rules, dropIn }.Order(),
            Run("Compare-DrConfiguration").As<DrConfigurationDifference>().Select(one => one.Path).Order());

        Assert.Equal($"Reload {Unit}", Restore(rules).Steps[^1].What);
        Assert.Equal(changed, await Lab.QueryAsync(Host, "zabbix", State));

        var restored = Restore($"{Settings}, {dropIn}");
        Assert.StartsWith("100 ", await Lab.QueryAsync(Host, "zabbix", State));
        Assert.Empty(Run("Compare-DrConfiguration").Output);
        await RequireServiceAsync();

        var undone = Assert.Single(Run($"Undo-DrRun {restored.Id}").As<DrRun>());
        Assert.Contains(undone.ToDo, task => task.Contains($"restart {Unit}", StringComparison.Ordinal));
        await ShellAsync($"systemctl restart {Unit}");
        Assert.StartsWith("77 ", await Lab.QueryAsync(Host, "zabbix", State));
        Refuse("Compare-DrConfiguration -Twin", "ClusterRequired", "-Twin needs a cluster");
    }

    [Fact]
    public async Task A_broken_file_does_not_stop_the_server_and_a_good_one_lets_it_start_again()
    {
        ConnectToPrepared();
        ChangeTopology(text => text.Replace("inRepository: true", "inRepository: false"));
        var good = Run("(Backup-DrConfiguration).Path").Output[0];
        await ShellAsync($"echo 'no_such_setting = 1' >>{Settings}");
        Run("Backup-DrConfiguration");
        await ShellAsync($"sed -i /no_such_setting/d {Settings}");

        var refusal = Refuse($"Restore-DrConfiguration {Host} -RestartService", "StepFailed", "no_such_setting");
        await RequireServiceAsync();
        Run(refusal.Split("undo the run with: ")[1].Split('.')[0]);
        Assert.DoesNotContain("no_such_setting", await ShellAsync($"cat {Settings}"));

        await ShellAsync($"echo 'no_such_setting = 1' >>{Settings}; systemctl restart {Unit} || true");
        var run = Assert.Single(Run($"Restore-DrConfiguration {Host} -ArchivePath {good}").As<DrRun>());
        await ShellAsync(Assert.Single(run.ToDo).Split(": ")[^1]);
        await RequireServiceAsync();
    }

    private DrRun Restore(string paths) =>
        Assert.Single(Run($"Restore-DrConfiguration {Host} -Path {paths} -RestartService").As<DrRun>());
}
