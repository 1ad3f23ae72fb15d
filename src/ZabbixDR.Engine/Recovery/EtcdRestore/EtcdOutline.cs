using ZabbixDR.Engine.Recovery.EtcdRestore.Steps;
using ZabbixDR.Engine.Recovery.Steps.Patroni;
using ZabbixDR.Engine.Recovery.Steps.Systemd;
using ZabbixDR.Engine.Runs.Plans;

namespace ZabbixDR.Engine.Recovery.EtcdRestore;

/// <summary>What the question and the progress say of a run that replaces etcd's data.</summary>
internal static class EtcdOutline
{
    /// <param name="preparation">The name of the phase that makes the new data.</param>
    /// <param name="loses">What the new data lacks.</param>
    public static PlanOutline Of(DrPlan plan, string preparation, string loses) => new(
        "PostgreSQL's data, and a copy of etcd's old data on each member",
        plan.Steps.OfType<VerifyPrimaryUnchanged>().Any(step => !step.Wrote)
            ? "the database has no primary now, and gets one when etcd is back"
            : "etcd stops once; PostgreSQL normally keeps running, "
                + "but a load balancer that checks Patroni drops it meanwhile",
        "even after the run, as long as the old data is kept")
    {
        Loses = plan.Loses is null ? loses : $"{plan.Loses}; {loses}",
        Down = (plan.First<FreezePatroni>(), plan.First<ReplacePatroni>()),
        Phases =
        [
            PlanPhase.First(preparation),
            PlanPhase.From<FreezePatroni>("Freeze Patroni"),
            PlanPhase.From<StopUnit>("Restart etcd on the new data"),
            PlanPhase.From<ReplacePatroni>("Restart Patroni, and verify the primary"),
        ],
    };
}
