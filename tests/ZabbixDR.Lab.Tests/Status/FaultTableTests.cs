using System.Text.Json.Nodes;

namespace ZabbixDR.Lab.Tests;

public sealed class FaultTableTests
{
    private static readonly FaultCell s_password =
        FaultTable.Cells.Single(cell => $"{cell}" == "standby/replication-password");

    [Fact]
    public void Each_service_has_a_cell_for_each_fault()
    {
        var all = from service in Enum.GetValues<Service>()
                  from fault in Enum.GetValues<Fault>()
                  select (service, fault);

        Assert.Empty(all.Except(FaultTable.Cells.Select(cell => (cell.Service, cell.Fault))));
        Assert.Distinct(FaultTable.Cells.Select(cell => $"{cell}"));
    }

    [Fact]
    public void Each_half_has_its_functions_or_says_why_it_cannot_happen() =>
        Assert.All(FaultTable.Cells.Where(cell => cell.WhyNotOn(Generation.Reference) is null), cell =>
        {
            Assert.True(cell.NeverLatent is not null || FaultSteps.Has(cell, "cause"), $"{cell} has no cause");
            Assert.True(cell.NeverActive is not null || FaultSteps.Has(cell, "activate"), $"{cell} is never active");
            Assert.True(FaultSteps.Has(cell, "undo"), $"{cell} has no undo");
        });

    [Theory]
    [InlineData("The standby pg-siteB does not follow", "password authentication failed", true)]
    [InlineData("The standby pg-siteB does not follow", null, false)]
    [InlineData("etcd on etcd-2 does not answer", "password authentication failed", false)]
    public void A_scenario_must_name_both_the_service_and_the_cause(string title, string? cause, bool isNamed)
    {
        var scenario = new Scenario(new JsonObject
        {
            ["IsHealthy"] = false,
            ["Title"] = title,
            ["Cause"] = cause,
            ["Evidence"] = new JsonArray("pg-siteB: standby"),
        });

        Assert.Equal(isNamed, scenario.Names(s_password, "pg-siteB"));
    }

    [Fact]
    public void A_rebuild_is_harmful_unless_it_cures_the_cause()
    {
        var scenario = new Scenario(new JsonObject { ["Next"] = "Reset-PatroniMember pg-siteB -Force -Wait" });

        Assert.True(scenario.IsHarmful(s_password));
        Assert.False(scenario.IsHarmful(FaultTable.Cells.Single(cell => cell.Name == "damaged-control-file")));
    }
}
