using System.Globalization;

namespace ZabbixDR.Lab.Tests;

/// <summary>Point-in-time recoveries during which the operator, the cluster or a host does something else.</summary>
[Collection(LabTestGroup.Name)]
[Trait(TestMethod.MinutesTrait, "5")]
[Trait("Category", "Extended")]
public sealed class DisturbedRecoveryTests(LabFixture fixture) : PointInTimeGround(fixture)
{
    private const string Resume = KilledOperator.Resume;

    [Fact]
    public async Task A_recovery_that_stops_first_survives_Ctrl_C_a_started_standby_and_the_loss_of_its_server_log()
    {
        // Then nothing but the fence holds the old standby back.
        Fixture.Session.Run("Set-PatroniConfiguration -SynchronousMode Off -Confirm:$false").Require();
        var (lsn, _) = await DeleteRowsAsync();
        PressCtrlC($"Restore-PgPointInTime -TargetLsn {lsn} -StopFirst -Confirm:$false");
        await KilledOperator.RunUntilAsync(Lab, StateFolder, Resume, $"recover-{Leader}");
        Assert.NotEqual(0, (await Lab.ExecAsync(Standby, "systemctl", "start", "patroni")).ExitCode);

        // A loss of power takes the part of the log that was not on disk: the server recovers again.
        await KillRecoveredServerAsync("truncate -s 0");

        // The power is lost before the server takes connections. The next one has nothing to recover or to say.
        await KillRecoveredServerAsync("sed -i '/ready to accept connections/d'");

        var result = await FinishAsync(then: "$null = Set-PatroniConfiguration -SynchronousMode On -Confirm:$false");
        Assert.StartsWith("after WAL location (LSN) ", result.Stop, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_recovery_beside_the_service_survives_more_connections_a_failover_and_a_reboot_of_its_node()
    {
        var connections = await RaiseMaxConnectionsAsync();
        await DeleteRowsAsync();
        await KilledOperator.RunUntilAsync(
            Lab, StateFolder, "Restore-PgPointInTime -TargetName point -Confirm:$false", $"restore-{Leader}");

        await SwitchOverAsync(Standby);
        var moved = Fixture.Session.Run(Resume).SingleError.Exception.Message;
        Assert.Contains($"patronictl switchover --candidate {Leader}", moved, StringComparison.Ordinal);
        await SwitchOverAsync(Leader);

        await KilledOperator.RunUntilAsync(Lab, StateFolder, Resume, $"put-in-place-{Leader}");
        await Lab.KillAsync(Leader);
        await Lab.StartAsync(Leader);

        Assert.StartsWith("at restore point \"point\"", (await FinishAsync()).Stop, StringComparison.Ordinal);
        Assert.Equal(connections, await Lab.QueryAsync(Leader, "zabbix", "SHOW max_connections"));
    }

    [Fact]
    public async Task A_standby_without_power_in_the_midst_stops_the_run_with_its_name_until_it_is_back()
    {
        var target = await LoseAsync();
        var recovery = Task.Run(
            () => Fixture.Session.Run("param($t) Restore-PgPointInTime -TargetTime $t -Confirm:$false", target));
        await RestoringAsync();
        await Lab.KillAsync(Standby);

        var failure = (await recovery).SingleError;

        Assert.Equal(("StepFailed", Standby), (failure.FullyQualifiedErrorId.Split(',')[0], failure.TargetObject));
        await Lab.StartAsync(Standby);
        await FinishAsync();
    }

    // The run keeps its lock: another operator who begins anew is refused.
    private void PressCtrlC(string script)
    {
        var (run, stopping) = Fixture.Session.RunAndStop(RestoringAsync(), script);

        Assert.Empty(run.Output);
        Assert.True(stopping < TimeSpan.FromSeconds(10), $"Ctrl+C was answered after {stopping}");
        var told = Assert.Single(
            Fixture.Session.Shown, line => line.Contains("Resume-DrRun", StringComparison.Ordinal));
        Assert.Contains("to roll back: Undo-DrRun", told, StringComparison.Ordinal);
        Assert.Contains("patroni.service is stopped and blocked", told, StringComparison.Ordinal);
        AnotherOperator();
        var second = Fixture.Session.Run($"Restore-PgPointInTime -Latest -Node {Leader} -Confirm:$false").SingleError;
        Assert.Equal("LockHeld", second.FullyQualifiedErrorId.Split(',')[0]);
    }

    // Only the operator's machine knows that the server has recovered, and another machine continues.
    private async Task KillRecoveredServerAsync(string changeOfLog)
    {
        await KilledOperator.RunPastAsync(Lab, StateFolder, Resume, $"recover-{Leader}");
        AnotherOperator();
        await Lab.ExecCheckedAsync(
            Leader, "sh", "-ec",
            "systemctl kill --signal=KILL 'zabbixdr-*-server.service'; "
                + "while systemctl is-active -q 'zabbixdr-*-server.service'; do sleep 0.2; done; "
                + $"{changeOfLog} /var/lib/zabbixdr/units/*-server/output");
    }

    // PostgreSQL stops a recovery if max_connections is lower than in the WAL that it replays.
    private async Task<string> RaiseMaxConnectionsAsync()
    {
        var before = await Lab.QueryAsync(Leader, "zabbix", "SHOW max_connections");
        var more = $"{int.Parse(before, CultureInfo.InvariantCulture) + 150}";
        Fixture.Session.Run(
            $"Set-PatroniConfiguration -Parameter @{{ max_connections = '{more}' }} -Confirm:$false; "
                + "while ((Get-PatroniConfiguration).Pending.Count -lt 2) { [Threading.Thread]::Sleep(1000) }; "
                + "(Get-PatroniCluster).Members | Restart-PatroniMember -Pending -IncludeLeader -Confirm:$false")
            .Require();
        await Lab.WaitHealthyAsync();
        Assert.Equal(more, await Lab.QueryAsync(Leader, "zabbix", "SHOW max_connections"));
        return more;
    }

    private async Task<PgPointInTimeRestore> FinishAsync(string then = "")
    {
        Fixture.Session.Run("param($t) Connect-DrDeployment $t -WarningAction Ignore", Lab.TopologyFile).Require();
        var result = Assert.Single(Fixture.Session.Run($"{Resume}; {then}").Require().As<PgPointInTimeRestore>());

        await Lab.WaitHealthyAsync();
        await IsBackAsync();
        await LeftNothingAsync();
        return result;
    }

    private async Task SwitchOverAsync(string candidate)
    {
        await Lab.ExecCheckedAsync(
            Leader, "patronictl", "-c", Lab.HostPaths.PatroniFile, "switchover", "--candidate", candidate, "--force");
        await Lab.WaitHealthyAsync();
    }

    // The set is being restored.
    private Task<CommandOutcome> RestoringAsync() => Lab.ExecCheckedAsync(
        Leader,
        [
            "sh",
            "-c",
            $"for attempt in $(seq 5000); do ls -d /var/lib/zabbixdr/units/*-restore-{Leader} 2>/dev/null && exit 0; "
                + "sleep 0.05; done; exit 1",
        ],
        TimeSpan.FromMinutes(2));
}
