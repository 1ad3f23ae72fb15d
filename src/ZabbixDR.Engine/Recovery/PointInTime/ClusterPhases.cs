using System.Text.Json.Nodes;
using ZabbixDR.Engine.Patroni.Documents;
using ZabbixDR.Engine.Recovery.PointInTime.Steps;
using ZabbixDR.Engine.Recovery.Steps.Hosts;
using ZabbixDR.Engine.Recovery.Steps.Patroni;
using ZabbixDR.Engine.Recovery.Steps.Postgres;
using ZabbixDR.Engine.Recovery.Steps.Zabbix;
using ZabbixDR.Engine.Runs.Blocks;
using ZabbixDR.Engine.Runs.Plans;

namespace ZabbixDR.Engine.Recovery.PointInTime;

/// <summary>How a point-in-time recovery stops and starts a cluster under Patroni.</summary>
internal sealed class ClusterPhases(DeploymentSession deployment, PointInTimeRecovery recovery)
    : PointInTimePhases(deployment, recovery)
{
    private const string PatroniWouldStart =
        "This stops Patroni and its PostgreSQL. The primary stops last, since a standby would promote itself. "
            + "PostgreSQL must not be started on the old data.";
    private const string PatroniMayLeaveIt =
        "Patroni leaves PostgreSQL running if it is paused, or if its own stop was interrupted.";
    private const string CheckConfiguration = "Patroni's dynamic configuration is as old as the backup, because "
        + "neither etcd nor a server had it. Check it with patronictl show-config.";

    public override IEnumerable<DrObservation> Observed =>
        [new("Patroni's configuration", $"{Recovery.Configuration.Source}, SHA-256 {Recovery.Configuration.Digest}")];

    public override IEnumerable<string> ToDo => IsConfigurationLost ? [CheckConfiguration] : [];

    /// <summary>Whether Zabbix can write only once a standby streams, or that is not known.</summary>
    protected override bool CommitsNeedStandby => IsConfigurationLost
        || PatroniWords.IsTrue(JsonNode.Parse(Recovery.Configuration.Json)?["synchronous_mode_strict"]?.ToString());

    protected override IEnumerable<INode> PatroniNodes => Recovery.Servers.Select(server => server.Node);

    private string EtcdMember => Recovery.EtcdMember!;

    private VerifyNoOtherLeader NoOtherLeader => Recovery.NoOtherLeader!;

    private bool IsConfigurationLost => Recovery.Configuration == LastConfiguration.OfBackup;

    private bool IsSynchronous =>
        JsonNode.Parse(Recovery.Configuration.Json)?["synchronous_mode"]?.ToString() is { } mode
        && (PatroniWords.IsTrue(mode) || mode == "quorum");

    public override IEnumerable<DrPlanStep?> Prepare() => PlanSteps.SideBySide(base.Prepare(), [SaveConfiguration()]);

    /// <summary>Also verifies that no failover has happened during the question.</summary>
    public override IEnumerable<DrPlanStep?> ConfirmCutover() =>
        [.. base.ConfirmCutover(), VerifyPrimary("verify-primary", SwitchBack(Primary!.Name))];

    // Zabbix stops first, so that each of its commits reaches the synchronous standby. Its last ids are read before its
    // database stops. Patroni's primary stops last, or a standby would promote itself.
    protected override IEnumerable<DrPlanStep?> Stop(IEnumerable<DrPlanStep?> readLast) =>
    [
        .. PlanSteps.SideBySide(
            [NoOtherLeader with { Id = "verify-members" }],
            [Recovery.StopsFirst ? null : VerifyPrimary("verify-primary-again", advice: null)]),
        .. PlanSteps.InParallel(FenceZabbix()),
        .. PlanSteps.SideBySide(readLast, StopStandbys()),
        VerifyPrimary("verify-primary-last", advice: null),
        Recovery.Primary is { } primary ? FencePatroni(primary) : null,
        .. PlanSteps.InParallel(Recovery.Servers.Select(server => StopLeftover(server, PatroniMayLeaveIt))),
    ];

    // One after the other: if a check fails, the resumed run must still make the later ones.
    protected override IEnumerable<DrPlanStep?> BeforeStart() =>
    [
        SaveConfiguration() is { } saved ? PutConfigurationBack.Plan(saved, NoOtherLeader.Voters) : null,
        Replicas.Count == 0 ? null : VerifyServersStopped.Plan(Target, Replicas),
        Recovery.Off.Count == 0 ? null : VerifyFenced(Deployment, Recovery.Off),
        NoOtherLeader,
    ];

    protected override DrPlanStep BeforeZabbix(INode zabbix) => WaitForDatabasePath.Plan(zabbix);

    protected override DrPlanStep? AfterStart() => IsConfigurationLost
        ? null
        : VerifyPatroniConfiguration.Plan(EtcdMember, ConfigurationToKeep.Key(Deployment), Recovery.Configuration);

    private SavePatroniConfiguration? SaveConfiguration()
    {
        var step = SavePatroniConfiguration.Plan(
            Target.Node, EtcdMember, ConfigurationToKeep.Key(Deployment), Recovery.Configuration, Run);
        return IsConfigurationLost ? null : step with { Others = [.. Replicas.Select(one => one.Node.Name)] };
    }

    private FenceUnit FencePatroni(ServerToRecover server) => Fence(server.Node, server.Unit, PatroniWouldStart);

    private IEnumerable<DrPlanStep?> StopStandbys() =>
        Recovery.Servers.Where(server => server != Recovery.Primary).ToList() is [_, ..] standbys
            ? [VerifyPrimary("verify-standbys", advice: null), .. PlanSteps.InParallel(standbys.Select(FenceStandby))]
            : [];

    private FenceUnit FenceStandby(ServerToRecover server) =>
        IsSynchronous && Primary is not null ? FencePatroni(server).ReleasedBy(Primary) : FencePatroni(server);

    // The copy gets its new timeline at the end of its Recovery. After a later failover, the cluster has the same one.
    private VerifyPrimaryUnchanged? VerifyPrimary(string id, string? advice) =>
        Recovery.Primary is { } first
            ? VerifyPrimaryUnchanged.Plan(
                id,
                first.ToReplace(),
                Recovery.Servers.Select(server => server.ToReplace()),
                "If a failover happened after planning, the run would stop the wrong server last, and recover it. "
                    + "Once all are stopped, none can fail over.") with
            {
                Advice = advice,
                NeedsPatroni = true,
            }
            : null;

    private static VerifyMembersFenced VerifyFenced(DeploymentSession deployment, IReadOnlyList<INode> off) =>
        VerifyMembersFenced.Plan(FencedNodes.Members(deployment, off)) with
        {
            Why = "A server there has the data that must be undone. It must not become the primary.",
        };

    // The run holds the lock, which keeps Invoke-PatroniSwitchover out.
    private static string SwitchBack(string primary) =>
        $"Nothing was stopped. Make {primary} the primary again (patronictl switchover --candidate {primary}), "
            + "and resume the run with Resume-DrRun. Or roll back with Undo-DrRun.";
}
