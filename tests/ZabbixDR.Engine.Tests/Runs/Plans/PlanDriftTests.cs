using ZabbixDR.Engine.Recovery.Steps.Systemd;
using ZabbixDR.Engine.Runs.Plans;

namespace ZabbixDR.Engine.Tests.Runs.Plans;

public sealed class PlanDriftTests
{
    private static readonly StartUnit s_step = PlanSamples.Step("one", "etcd-1");

    private static DrPlan Plan => PlanSamples.Whole with
    {
        Observed = [new("first", "pg-siteA"), new("snapshot", "aa")],
        Steps = [s_step, PlanSamples.Step("two", "etcd-2")],
    };

    [Fact]
    public void The_same_made_later_by_another_with_other_expectations_still_fits() =>
        Assert.Empty(PlanDrift.Between(Plan, Plan with
        {
            CreatedAt = DateTimeOffset.UtcNow,
            CreatedBy = "anna@elsewhere",
            Steps = [.. Plan.Steps.Select(step => step with { Expected = TimeSpan.FromSeconds(3) })],
        }));

    [Fact]
    public void A_database_that_has_grown_a_little_is_no_difference()
    {
        var longer = With(s_step with { TimeLimit = s_step.TimeLimit * 1.1 });

        Assert.Empty(PlanDrift.Between(
            Plan with { Observed = [new("primary", "pg-siteA, 91.6 MiB")] },
            longer with { Observed = [new("primary", "pg-siteA, 92 MiB")] }));
    }

    [Theory]
    [InlineData("unknown before etcd answers: it has no leader", 0)]
    [InlineData("""{"leader":"pg-siteB"}""", 1)]
    public void The_wording_of_an_error_is_no_fact(string now, int differences) => Assert.Equal(
        differences,
        PlanDrift.AcrossVersions(
            Plan with { Observed = [new("Patroni's sync", "unknown before etcd answers: it knows no leader")] },
            Plan with { Observed = [new("Patroni's sync", now)] }).Count);

    [Fact]
    public void Each_difference_is_named()
    {
        Differs(Plan with { ModuleVersion = "0.2.0" }, "module: planned 0.1.0+abc; found 0.2.0");
        Differs(
            Plan with { Observed = [new("first", "pg-siteB"), new("snapshot", "aa")] },
            "first: planned pg-siteA; found pg-siteB");
        Differs(Plan with { Observed = [new("snapshot", "aa")] }, "first: planned pg-siteA; found nothing");
        Differs(Plan with { Observed = [.. Plan.Observed, new("more", "x")] }, "more: planned nothing; found x");
        Differs(Plan with { Steps = [Plan.Steps[0]] }, "step two: planned, but not needed now");
        Differs(
            Plan with { Steps = [.. Plan.Steps, PlanSamples.Step("three", null)] },
            "step three: not planned, but needed now");
        Differs(Plan with { Steps = [.. Plan.Steps.Reverse()] }, "steps: the order changed to two, one");
        Differs(With(s_step with { Commands = ["rm -rf /"] }), "step one: its commands changed");
        Differs(With(s_step with { Node = "etcd-3" }), "step one: its node changed");
        Differs(With(s_step with { TimeLimit = TimeSpan.Zero }), "step one: its timeLimit changed");
        Differs(With(s_step with { Destructive = true }), "step one: its destructive changed");
        Differs(With(s_step with { Undo = "Pray." }), "step one: its undo changed");
        Differs(With(s_step with { Unit = "other.service" }), "step one: its unit changed");
    }

    [Theory]
    [InlineData("0.1.0+def", true)]
    [InlineData("0.2.0-rc1", true)]
    [InlineData("0.1.0+abc", false)]
    [InlineData("0.0.9", false)]
    public void Only_a_later_build_replaces_the_steps(string version, bool expected) =>
        Assert.Equal(expected, PlanDrift.IsOfEarlierVersion(Plan, Plan with { ModuleVersion = version }));

    [Fact]
    public void A_later_version_may_have_other_steps_but_no_other_facts_or_nodes()
    {
        var later = Plan with
        {
            Observed = [.. Plan.Observed, new("more", "x")],
            Steps = [s_step with { Commands = ["new"] }, s_step with { Id = "three", Destructive = true }],
        };

        Assert.Empty(PlanDrift.AcrossVersions(Plan, later));
        Assert.Equal(
            ["first: planned pg-siteA; found pg-siteB", "snapshot: planned aa; found nothing"],
            PlanDrift.AcrossVersions(Plan, later with { Observed = [new("first", "pg-siteB")] }));
        Assert.Single(PlanDrift.AcrossVersions(Plan, With(s_step with { Node = "etcd-3", Destructive = true })));
    }

    private static DrPlan With(DrPlanStep step) => Plan with { Steps = [step, Plan.Steps[1]] };

    private static void Differs(DrPlan found, params string[] expected) =>
        Assert.Contains(Assert.Single(PlanDrift.Between(Plan, found)), expected);
}
