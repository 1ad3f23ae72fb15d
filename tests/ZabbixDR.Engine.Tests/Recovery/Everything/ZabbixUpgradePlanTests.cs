using ZabbixDR.Engine.Recovery.Acceptance;
using ZabbixDR.Engine.Recovery.Everything;
using ZabbixDR.Engine.Recovery.Steps.Hosts;
using ZabbixDR.Engine.Recovery.Steps.Postgres;
using ZabbixDR.Engine.Recovery.Steps.Systemd;
using ZabbixDR.Engine.Recovery.Steps.Zabbix;
using ZabbixDR.Engine.Runs.Blocks;
using ZabbixDR.Engine.Runs.Plans;
using ZabbixDR.Engine.Tests.Recovery.Simulation;

namespace ZabbixDR.Engine.Tests.Recovery.Everything;

public sealed class ZabbixUpgradePlanTests
{
    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void An_old_schema_is_backed_up_before_any_Zabbix_server_starts(bool isSingle)
    {
        var (steps, unit) = Plan(isSingle, leavesStopped: false);

        var guard = Assert.Single(steps.OfType<CompareZabbixSchema>());

        Assert.Equal(steps.OfType<TakeFullBackup>().Single().Repository, guard.Backup!.Repository);
        Assert.DoesNotContain(steps.TakeWhile(step => step != guard).OfType<UnfenceUnit>(), one => one.Unit == unit);
        Assert.Contains(steps.OfType<UnfenceUnit>(), one => one.Unit == unit);
        Assert.True(steps.OfType<CheckRecoveredData>().Single().ComparesZabbix);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void No_step_starts_or_enables_a_Zabbix_that_is_left_stopped(bool isSingle)
    {
        var (steps, unit) = Plan(isSingle, leavesStopped: true);

        Assert.DoesNotContain(steps.OfType<UnfenceUnit>(), step => step.Unit == unit);
        Assert.DoesNotContain(steps.OfType<EnableUnits>(), step => step.Units is [] || step.Units.Contains(unit));
        Assert.Empty(steps.OfType<WaitForZabbix>());
        Assert.Equal(
            steps.OfType<FenceUnit>().Where(step => step.Unit == unit).Select(step => step.Node),
            steps.OfType<LiftFence>().Where(step => step.DisablesUntilStart).Select(step => step.Node));
    }

    [Theory]
    [InlineData("1:6.0.14+dfsg-1", "1:7.0.22+dfsg-1", false, "from 6.0 to 7.0")]
    [InlineData("7.0.22-release1.el9", "7.2.1-release1.el9", false, "from 7.0 to 7.2")]
    [InlineData("1:6.0.14-1", "1:6.4.1-1", true, "leaves Zabbix stopped")]
    [InlineData("1:7.0.1-1", "1:6.0.14-1", false, "Install Zabbix 7.0")]
    [InlineData("1:7.0.1-1", "1:7.0.22-1", false, null)]
    public void The_prompt_and_a_warning_name_another_major_version(string old, string now, bool stays, string? said)
    {
        var world = new SimulatedDeployment(0, topology: SimulatedTopology.SingleServer);
        var mismatch = SchemaMismatch.OfPackages("zbx", Packages(old), Packages(now));
        var steps = Plan(isSingle: true, stays).Steps;
        var plan = SimulatedPlans.Plan(world.Session, "run", new ClusterRestoreRequest(null, null), "Rebuild", steps);
        plan = plan with { Observed = [.. RebuildNotices.OfSchema([mismatch], stays)] };

        var notice = RebuildNotices.Of(plan).SingleOrDefault();

        Assert.Equal(said is null, notice is null);
        Assert.Contains(said ?? "", notice ?? "", StringComparison.Ordinal);
        Assert.Equal(notice is not null, PlanSummary.Of(plan).Parts.Any(part => part.Label == "Beware"));

        static string[] Packages(string own) => ["zabbix-agent 1:5.0.1-1 all", $"zabbix-server-pgsql {own} all"];
    }

    [Fact]
    public void The_command_that_repeats_a_rebuild_still_leaves_Zabbix_stopped() => Assert.Equal(
        "Restore-DrCluster -LeaveZabbixStopped",
        $"{new ClusterRestoreRequest(null, null) { LeaveZabbixStopped = true }.Command()}");

    [Theory]
    [InlineData(6000000, "Install Zabbix 6.0")]
    [InlineData(6010097, "Roll")]
    public void A_server_that_would_upgrade_the_live_database_is_refused(int schema, string advice)
    {
        var refusal = SchemaMismatch.Find(schema, null, [("zbx", new Version(7, 0))])!.ZabbixServerDiffers();

        Assert.Contains("zbx has 7.0", refusal.Message, StringComparison.Ordinal);
        Assert.Contains(advice, refusal.Message, StringComparison.Ordinal);
    }

    private static (DrPlanStep[] Steps, string Unit) Plan(bool isSingle, bool leavesStopped)
    {
        var world = new SimulatedDeployment(
            0, topology: isSingle ? SimulatedTopology.SingleServer : SimulatedTopology.WithZabbix);
        var facts = isSingle
            ? SingleServerRebuildSimulationTests.Facts(world, hasFilesInData: false)
            : ClusterRebuildSimulationTests.Facts(world);
        facts = facts with { LeavesZabbixStopped = leavesStopped };
        return (ClusterRestorePlan.Steps(world.Session, "run", facts), facts.Zabbix[0].Unit);
    }
}
