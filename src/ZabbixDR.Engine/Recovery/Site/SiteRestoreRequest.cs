using ZabbixDR.Engine.Deployment;
using ZabbixDR.Engine.Recovery.Steps.Etcd;
using ZabbixDR.Engine.Recovery.Steps.Hosts;
using ZabbixDR.Engine.Recovery.Steps.Patroni;
using ZabbixDR.Engine.Recovery.Steps.Postgres;
using ZabbixDR.Engine.Recovery.Steps.Zabbix;
using ZabbixDR.Engine.Runs.Journals;
using ZabbixDR.Engine.Runs.Leftovers;
using ZabbixDR.Engine.Runs.Plans;

namespace ZabbixDR.Engine.Recovery.Site;

/// <summary>The request to rebuild lost nodes on new hosts.</summary>
/// <param name="Archives">For each node, the absolute path of its configuration archive on this machine.</param>
public sealed record SiteRestoreRequest(IReadOnlyDictionary<string, string> Archives) : RecoveryRequest
{
    /// <summary>Whether a rule of pg_hba for the network of an old address gets a copy for the new one.</summary>
    public bool AdmitNewAddress { get; init; }

    internal override Task<DrPlan> PlanAsync(
        DeploymentSession deployment, string run, CancellationToken cancellation) =>
        SiteRestorePlan.MakeAsync(deployment, this, run, cancellation);

    internal override IEnumerable<string> ToDo(DrPlan plan) => RebuildNotices.AfterMove(plan);

    internal override PlanOutline Outline(DrPlan plan) => new(
        "files and data that the new hosts have: they are moved aside",
        plan.Steps.Any(step => step is ReloadServices { InterruptsZabbix: true })
            ? "one restart of each surviving Zabbix server, to read the new addresses; PostgreSQL keeps running"
            : PlanOutline.NoDowntime,
        PlanOutline.NoRollback)
    {
        Phases =
        [
            PlanPhase.From<TakeFullBackup>("Take a full backup"),
            new("Restore the files, and start the services", step => step is not TakeFullBackup),
            new("Replace the members of etcd", step => step is RemoveLostMember or AddLearner),
            new("Wait until the new hosts work", step => step is WaitForReplica or WaitForZabbix),
        ],
    };

    internal override LeftData DataLeftOn(RunHistory history, string node, NodeRole role) =>
        new(history, LeftDataKind.HalfRebuilt);
}
