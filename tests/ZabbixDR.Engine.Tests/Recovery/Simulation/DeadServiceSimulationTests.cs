using ZabbixDR.Engine.Recovery.Steps.Patroni;
using ZabbixDR.Engine.Recovery.Steps.Systemd;
using ZabbixDR.Engine.Runs.Blocks;

namespace ZabbixDR.Engine.Tests.Recovery.Simulation;

/// <summary>A run is interrupted after some steps, services die, and the run is resumed.</summary>
[Trait("Category", "Slow")]
public sealed class DeadServiceSimulationTests
{
    private const string Patroni = SimulatedPatroni.Unit;
    private const string Zabbix = SimulatedZabbix.Unit;
    private readonly SimulatedDeployment _world = SimulatedDeployment.WithZabbix(0, reboots: false);

    [Theory]
    [InlineData("pg-b", Patroni)]
    [InlineData("etcd-2", SimulatedEtcd.Unit)]
    [InlineData("zbx-2", Zabbix)]
    public async Task A_service_that_has_died_is_started_again(string node, string unit)
    {
        await ResumeAsync([Start(node, unit)], () => Kill(node, unit));

        Assert.True(Runs(node, unit));
    }

    [Fact]
    public async Task A_pooler_that_has_died_is_started_again()
    {
        var start = StartServices.Plan(_world.Session.Nodes.Get("pg-b"), [SimulatedHosts.Pooler], "one")!;

        await ResumeAsync([start], () => Kill("pg-b", SimulatedHosts.Pooler));

        Assert.True(Runs("pg-b", SimulatedHosts.Pooler));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_service_that_a_later_step_has_stopped_stays_stopped(bool isFenced)
    {
        var stop = StopUnit.Plan(_world.Session.Nodes.Get("zbx-2"), Zabbix, "");

        await ResumeAsync([Start("zbx-2", Zabbix), isFenced ? Fence("zbx-2", Zabbix) : stop], () => { });

        Assert.False(Runs("zbx-2", Zabbix));
    }

    [Fact]
    public async Task A_standby_is_not_started_beside_a_primary_without_Patroni()
    {
        await ResumeAsync([Start("pg-b", Patroni)], () =>
        {
            Kill("pg-b", Patroni);
            _world.Node("pg-a").Units[Patroni].IsActive = false;
        });

        Assert.False(Runs("pg-b", Patroni));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task The_primary_is_started_unless_another_server_has_taken_over(bool isStandbyFenced)
    {
        DrPlanStep standby = isStandbyFenced ? Fence("pg-b", Patroni) : Start("pg-b", Patroni);
        var wait = WaitForPrimary.Plan(_world.Session.Nodes.Get("pg-a"), "its data", 0, "");

        await ResumeAsync([standby, Start("pg-a", Patroni), wait], () =>
        {
            Kill("pg-a", Patroni);
            _world.Etcd.Serving!.Keys.Remove(SimulatedPatroni.Leader);
            _world.Patroni.GoOn();
        });

        Assert.Equal(isStandbyFenced, Runs("pg-a", Patroni));
        Assert.Equal(isStandbyFenced ? "pg-a" : "pg-b", Assert.Single(_world.Patroni.Primaries));
    }

    [Fact]
    public async Task The_journal_and_the_undo_say_that_a_run_ends_when_an_unlisted_member_leads()
    {
        var plan = Plan([Fence("zbx-2", Zabbix), VerifyNoOtherLeader.Plan(["etcd-1"], ["pg-b"])]);
        var runs = new SimulatedRuns(_world);
        await runs.LiveAsync(plan, int.MaxValue, "StepFailed");

        var refusal = await Assert.ThrowsAsync<DrException>(() => runs.PlanUndoAsync(plan));

        Assert.Equal("RunCannotContinue", refusal.Id);
        Assert.Matches("pg-a has become the primary", refusal.Message);
    }

    private async Task ResumeAsync(DrPlanStep[] done, Action meanwhile)
    {
        // A run that has changed nothing is not resumed, so each plan begins with a change.
        var plan = Plan([Fence("zbx-1", Zabbix), .. done, Start("zbx-1", Zabbix)]);
        var runs = new SimulatedRuns(_world);
        await runs.InterruptAfterAsync(plan, done[^1].Id);
        meanwhile();

        var run = await runs.LiveAsync(plan, int.MaxValue);

        Assert.Empty(_world.Violations);
        Assert.Equal(DrRunStatus.Succeeded, run?.Status);
    }

    private DrPlan Plan(DrPlanStep[] steps) => SimulatedPlans.Restore(_world, "one") with { Steps = steps };

    private UnfenceUnit Start(string node, string unit) => UnfenceUnit.Plan(_world.Session.Nodes.Get(node), unit, "");

    private FenceUnit Fence(string node, string unit) =>
        FenceUnit.Plan(_world.Session.Nodes.Get(node), unit, "one", "", "", "");

    private bool Runs(string node, string unit) => _world.Node(node).Units[unit].IsActive;

    private void Kill(string node, string unit)
    {
        _world.Node(node).Units[unit].IsActive = false;
        _world.Stopped(_world.Node(node), unit);
    }
}
