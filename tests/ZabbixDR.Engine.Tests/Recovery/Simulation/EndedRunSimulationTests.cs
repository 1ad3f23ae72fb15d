using ZabbixDR.Engine.Recovery.Steps.Zabbix;
using ZabbixDR.Engine.Runs.Blocks;
using ZabbixDR.Engine.Runs.Journals;

namespace ZabbixDR.Engine.Tests.Recovery.Simulation;

/// <summary>A run that was abandoned or overtaken never changes anything again.</summary>
[Trait("Category", "Slow")]
public sealed class EndedRunSimulationTests
{
    private const string SecondRecovery = "Restore-PgPointInTime -Node pg-b -Fenced pg-a";

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_run_that_a_later_one_has_superseded_is_refused_when_its_server_returns(bool isRecorded)
    {
        var (world, user) = await LoseServerInRestoreAsync();
        if (isRecorded)
        {
            Assert.Null(await user.TypeAsync("Stop-DrRun one"));
        }

        // This is all that Remove-DrLock of 1.0.0 does.
        world.Nodes.Where(node => !node.IsOff).ToList().ForEach(node => SimulatedLock.Free(node, "one"));
        Assert.Null(await user.TypeAsync(SecondRecovery));
        world.Here.Lose();
        world.Node("pg-a").PowerOn();

        Assert.Equal("Stop-DrRun one", (await user.AskAsync()).Next);
        Assert.Equal("RunOvertaken", (await user.TypeAsync("Resume-DrRun one"))?.Id);
        Assert.Equal("RunOvertaken", (await user.TypeAsync("Undo-DrRun one"))?.Id);
        await user.FollowAdviceAsync();
        Assert.Equal(["pg-b"], world.Patroni.Primaries);
        Assert.Contains("Abandoned", world.Node("pg-a").Files.Text($"{RunJournals.NodeFolder}/one.jsonl"));
    }

    [Fact]
    public async Task An_abandoned_run_is_not_resumed_from_another_management_host()
    {
        var (world, user) = await LoseServerInRestoreAsync();
        await user.TypeAsync("Stop-DrRun one");
        world.Here.Lose();
        world.Node("pg-a").PowerOn();

        Assert.Equal("RunAbandoned", (await user.TypeAsync("Resume-DrRun one"))?.Id);
        await user.FollowAdviceAsync();
        Assert.Equal(["pg-a"], world.Patroni.Primaries);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_standby_that_was_put_into_service_by_hand_supersedes_the_run(bool isStoppedAgain)
    {
        var (world, user) = await LoseServerInRestoreAsync();
        var standby = world.Node("pg-b");
        standby.Files.Remove(ServiceBlock.PathFor(SimulatedPatroni.Unit));
        standby.Restart();
        await user.AskAsync();
        world.Node("pg-a").PowerOn();
        if (isStoppedAgain)
        {
            await user.TypeAsync("ssh pg-b sudo systemctl stop patroni");
        }

        Assert.Equal("RunOvertaken", (await user.TypeAsync("Resume-DrRun one"))?.Id);
        Assert.Equal("RunOvertaken", (await user.TypeAsync("Undo-DrRun one"))?.Id);
        await user.FollowAdviceAsync();
        Assert.Equal(["pg-b"], world.Patroni.Primaries);
    }

    [Fact]
    public async Task Without_the_recovered_server_the_undo_puts_the_standby_into_service()
    {
        var (world, user) = await LoseServerInRestoreAsync();

        Assert.Equal("RunNeedsNode", (await user.TypeAsync("Resume-DrRun one -Fenced pg-a"))?.Id);
        Assert.Contains("Undo-DrRun one -Fenced pg-a", (await user.TypeAsync("Undo-DrRun one"))?.Remedy);
        Assert.StartsWith("not known: the commits of pg-a", (await user.AskAsync()).Loses);
        Assert.Null(await user.TypeAsync("Undo-DrRun one -Fenced pg-a"));
        Assert.Equal(["pg-b"], world.Patroni.Primaries);
        Assert.Equal("old on pg-b", SimulatedPostgres.In(world.Node("pg-b"))!.Name);
    }

    [Fact]
    public async Task A_block_stays_while_another_server_may_have_newer_data()
    {
        var (world, user) = await LoseServerInRestoreAsync();
        Assert.Equal("LockHeld", (await user.TypeAsync("Unblock-DrService -Fenced pg-a"))?.Id);
        await user.TypeAsync("Stop-DrRun one");

        Assert.Equal("Unblock-DrService -Fenced pg-a", (await user.AskAsync()).Next);
        Assert.Contains("pg-a does not answer", (await user.TypeAsync("Unblock-DrService"))?.Message);
        world.Node("pg-a").PowerOn();
        await user.TypeAsync("Stop-DrRun one");
        Assert.Contains("pg-a has the newest data", (await user.TypeAsync("Unblock-DrService -Node pg-b"))?.Message);
    }

    [Fact]
    public async Task A_run_that_was_idle_while_the_service_ran_needs_consent_to_the_larger_loss()
    {
        var world = SimulatedOperator.CreateWorld(0);
        var (user, server) = (new SimulatedOperator(world), world.Node("pg-a"));
        await user.StartAsync(SimulatedPlans.Recovery(world, "one"), "restore-pg-a", () => server.IsDiskFull = true);
        server.IsDiskFull = false;
        Assert.Equal("Resume-DrRun one", (await user.AskAsync()).Next);

        ((FastClock)Clock.Provider).Skip(TimeSpan.FromHours(8));

        Assert.Equal("LossHasGrown", (await user.TypeAsync("Resume-DrRun one"))?.Id);
        Assert.Equal("Resume-DrRun one -AcceptLoss", (await user.AskAsync()).Next);
        Assert.Null(await user.TypeAsync("Resume-DrRun one -AcceptLoss"));
    }

    [Fact]
    public async Task A_step_that_fails_twice_in_the_same_way_is_not_advised_a_third_time()
    {
        var world = SimulatedOperator.CreateWorld(0);
        var (user, server) = (new SimulatedOperator(world), world.Node("pg-a"));
        await user.StartAsync(SimulatedPlans.Recovery(world, "one"), "restore-pg-a", () => server.IsDiskFull = true);
        await user.TypeAsync("Resume-DrRun one");
        server.IsDiskFull = false;

        var scenario = await user.AskAsync();

        Assert.Equal("Undo-DrRun one", scenario.Next);
        Assert.Contains("To retry: Resume-DrRun one.", scenario.Note);
    }

    [Fact]
    public async Task Without_a_quorum_an_undo_is_neither_advised_nor_begun()
    {
        var world = SimulatedOperator.CreateWorld(0);
        var user = new SimulatedOperator(world);
        var plan = SimulatedPlans.Recovery(world, "one", SimulatedPlans.PointInTime with { StopFirst = true });
        List<string> lost = ["pg-a", "etcd-1", "etcd-3"];

        var error = await user.StartAsync(plan, "restore-pg-a", () => lost.ForEach(one => world.Node(one).PowerOff()));

        Assert.DoesNotContain("Undo-DrRun", error!.Remedy);
        Assert.Equal("UndoNeedsQuorum", (await user.TypeAsync("Undo-DrRun one -Fenced pg-a,etcd-1,etcd-3"))?.Id);
        Assert.Equal("Stop-DrRun one", (await user.AskAsync()).Next);
    }

    [Fact]
    public async Task A_later_run_does_not_wait_for_Zabbix_servers_that_are_blocked()
    {
        var (world, user) = await LoseServerInRestoreAsync();
        await user.TypeAsync("Stop-DrRun one");
        await user.TypeAsync("Unblock-DrService -Fenced pg-a");
        await user.AskAsync();
        var failover = SimulatedPlans.Failover(world, "two") with { Steps = [WaitForZabbix.Plan()] };

        Assert.Null(await user.StartAsync(failover));
        Assert.Equal("Unblock-DrService", (await user.AskAsync()).Next);
    }

    // Not async: the clock of the new deployment must stay in effect for the caller.
    private static Task<(SimulatedDeployment, SimulatedOperator)> LoseServerInRestoreAsync()
    {
        return LoseAsync(SimulatedOperator.CreateWorld(0));

        static async Task<(SimulatedDeployment, SimulatedOperator)> LoseAsync(SimulatedDeployment world)
        {
            var user = new SimulatedOperator(world);
            var plan = SimulatedPlans.Recovery(world, "one", SimulatedPlans.PointInTime with { StopFirst = true });
            var error = await user.StartAsync(plan, "restore-pg-a", world.Node("pg-a").PowerOff);
            Assert.Contains("Undo-DrRun one -Fenced pg-a", error?.Remedy);
            Assert.DoesNotContain("Resume-DrRun", error?.Remedy);
            return (world, user);
        }
    }
}
