using ZabbixDR.Engine.Observation;
using ZabbixDR.Engine.Recovery.Steps.Etcd;
using ZabbixDR.Engine.Recovery.Steps.Hosts;
using ZabbixDR.Engine.Recovery.Steps.Patroni;
using ZabbixDR.Engine.Recovery.Steps.Postgres;
using ZabbixDR.Engine.Recovery.Steps.Systemd;
using ZabbixDR.Engine.Recovery.Steps.Zabbix;
using ZabbixDR.Engine.Runs.Figures;
using ZabbixDR.Engine.Runs.Journals;
using ZabbixDR.Engine.Runs.Leftovers;
using ZabbixDR.Engine.Runs.Plans;

namespace ZabbixDR.Engine.Recovery.Site;

/// <summary>The request to rebuild lost nodes on new hosts.</summary>
/// <param name="Archives">For each node, the absolute path of its configuration archive on this machine.</param>
public sealed record SiteRestoreRequest(IReadOnlyDictionary<string, string> Archives) : RecoveryRequest
{
    // The names of observations. Plans store them.
    private const string ZabbixDown = "Zabbix outage";
    private const string Repository = "repository host";

    /// <summary>Whether a rule of pg_hba for the network of an old address gets a copy for the new one.</summary>
    public bool AdmitNewAddress { get; init; }

    internal override Task<DrPlan> PlanAsync(
        DeploymentSession deployment, string run, CancellationToken cancellation) =>
        SiteRestorePlan.MakeAsync(deployment, this, run, cancellation);

    internal override IEnumerable<string> ToDo(DrPlan plan) => RebuildNotices.AfterMove(plan);

    internal override PlanOutline Outline(DrPlan plan) => new(
        "existing files and data on the new hosts: they are moved aside",
        DowntimeOf(plan),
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

    internal override RunFigures Measure(RunHistory history) => base.Measure(history) with
    {
        WasZabbixDown = history.Plan.Observed.Any(fact => fact.Name == ZabbixDown),
        RebuiltRepositoryHosts = [.. history.Plan.Observed.Where(fact => fact.Name == Repository).Select(ValueOf)],
    };

    internal override LeftData DataLeftOn(RunHistory history, string node, NodeRole role) =>
        new(history, LeftDataKind.HalfRebuilt);

    /// <summary>What the result of the run must mention, although the primary keeps running.</summary>
    internal static IEnumerable<DrObservation> Observe(DrTopology topology, List<INode> rebuilt, bool isZabbixDown) =>
    [
        .. rebuilt.Where(node => RepositoryHost.IsHost(topology, node.Definition))
            .Select(node => new DrObservation(Repository, node.Name)),
        .. isZabbixDown ? [new(ZabbixDown, "no server is active")] : Array.Empty<DrObservation>(),
    ];

    private static string ValueOf(DrObservation fact) => fact.Value;

    private static string DowntimeOf(DrPlan plan)
    {
        if (plan.Observed.Any(fact => fact.Name == ZabbixDown))
        {
            return "no Zabbix server is active now; this does not stop PostgreSQL";
        }

        if (plan.Steps.Any(step => step is ReloadServices { InterruptsZabbix: true }))
        {
            return "one restart of each surviving Zabbix server, to read the new addresses; PostgreSQL keeps running";
        }

        var balancers = plan.Steps.OfType<StartServices>()
            .Where(step => step.Units.Any(AuxiliaryReading.IsLoadBalancer)).Select(step => step.Node);
        return string.Join(", ", balancers) is [_, ..] nodes
            ? $"connections through the load balancer on {nodes} end when it restarts; this does not stop PostgreSQL"
            : PlanOutline.NoDowntime;
    }
}
