using ZabbixDR.Engine.Recovery;
using ZabbixDR.Engine.Recovery.Steps.Postgres;
using ZabbixDR.Engine.Runs.Plans;
using ZabbixDR.Engine.Runs.Prerequisites;

namespace ZabbixDR.Engine.Tests.Recovery;

public sealed class PlanPrerequisitesTests
{
    [Fact]
    public void A_point_in_time_recovery_requires_what_brings_the_primary_back_and_tries_the_rest()
    {
        var needs = PlanPrerequisites.Of(Plan("PointInTime")).ToList();

        Assert.Contains(new PatroniLoginNeeded("pg-siteA"), needs);
        Assert.Contains(new PatroniLoginNeeded("pg-siteB") { IsOptional = true }, needs);
        Assert.Contains(new UnitNeeded("zbx-siteB", "zabbix-server.service"), needs);
        Assert.False(Assert.Single(needs, need => need is PsqlLoginNeeded { Node: "pg-siteA" }).IsOptional);
    }

    [Theory]
    [InlineData("PointInTime")]
    [InlineData("ClusterRestore")]
    public void A_recovery_that_ends_with_a_backup_requires_that_pgBackRest_is_not_stopped(string plan) =>
        Assert.Contains(PlanPrerequisites.Of(Plan(plan)), need => need is PgBackRestStartNeeded { IsOptional: false });

    [Theory]
    [InlineData("PointInTime")]
    [InlineData("ClusterRestore")]
    public void A_label_in_the_future_is_a_warning_before_a_recovery_and_no_refusal(string plan) =>
        Assert.Contains(PlanPrerequisites.Of(Plan(plan)), need => need is BackupLabelNeeded { IsOptional: true });

    [Fact]
    public void An_undo_is_never_refused() => Assert.All(
        PlanPrerequisites.Of(Plan("PointInTime") with { Undoes = "another" }), need => Assert.True(need.IsOptional));

    [Fact]
    public void A_new_host_is_not_asked_for_what_the_plan_restores() =>
        Assert.DoesNotContain(PlanPrerequisites.Of(Plan("SiteRestore")), need => need.Node == "pg-siteB");

    private static DrPlan Plan(string name) =>
        PlanFile.Read(Path.Combine(AppContext.BaseDirectory, "Released", "0.1.0-918f5b42", "plans", $"{name}.json"));
}
