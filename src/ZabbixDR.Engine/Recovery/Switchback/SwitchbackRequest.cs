using ZabbixDR.Engine.Recovery.Steps.Patroni;
using ZabbixDR.Engine.Runs.Figures;
using ZabbixDR.Engine.Runs.Journals;
using ZabbixDR.Engine.Runs.Plans;

namespace ZabbixDR.Engine.Recovery.Switchback;

/// <summary>The request to move the service to a site while all is well.</summary>
/// <param name="To">The site.</param>
/// <param name="TimeLimit">The maximum duration of each step.</param>
public sealed record SwitchbackRequest(string To, TimeSpan TimeLimit) : RecoveryRequest
{
    internal override Task<DrPlan> PlanAsync(
        DeploymentSession deployment, string run, CancellationToken cancellation) =>
        SwitchbackPlan.MakeAsync(deployment, this, run, cancellation);

    internal override PlanOutline Outline(DrPlan plan)
    {
        var switchover = plan.Steps.OfType<SwitchPrimary>().FirstOrDefault();
        return new PlanOutline(
            "every commit",
            switchover is null ? "while another Zabbix server takes over" : "while the primary is switched",
            "at any time: run Invoke-DrSwitchback with the other site")
        {
            Down = (switchover, switchover),
            Phases =
            [
                PlanPhase.From<SwitchPrimary>($"Make {switchover?.Candidate} the primary"),
                PlanPhase.From<WaitForReplica>("Wait for the standby"),
                PlanPhase.From<MoveZabbixServer>($"Make Zabbix active at site {To}"),
            ],
        };
    }

    internal override RunFigures Measure(RunHistory history)
    {
        var times = new RunTimes(history);

        // Only a switchover to a standby that was just seen to be synchronous records its outage. Without that record,
        // a failover may have moved the primary.
        return TimeSpan.TryParse(times.Fact(SwitchPrimary.Outage), CultureInfo.InvariantCulture, out var outage)
            ? times.Observed with { Outage = outage, Lost = TimeSpan.Zero, PrimaryKeptRunning = false }
            : times.Observed;
    }
}
