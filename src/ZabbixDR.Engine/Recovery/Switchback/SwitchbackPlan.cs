using ZabbixDR.Engine.Backups;
using ZabbixDR.Engine.Cluster;
using ZabbixDR.Engine.Deployment;
using ZabbixDR.Engine.Nodes;
using ZabbixDR.Engine.Observation;
using ZabbixDR.Engine.Recovery.Steps.Patroni;
using ZabbixDR.Engine.Runs;
using ZabbixDR.Engine.Runs.Plans;
using ZabbixDR.Engine.Topology;

namespace ZabbixDR.Engine.Recovery.Switchback;

/// <summary>
/// Plans the way home after a failover: the primary and the active Zabbix server move to a site while all is well.
/// </summary>
public static class SwitchbackPlan
{
    internal const StateParts Parts = StateParts.Etcd | StateParts.ServerRoles;

    // The new primary must replay this before it takes writes: one WAL segment of the usual size.
    private const long MostLag = 16 * 1024 * 1024;

    /// <summary>Checks that the site can take over without the loss of a commit, and makes the plan.</summary>
    /// <param name="deployment">The deployment.</param>
    /// <param name="request">The user's request.</param>
    /// <param name="cancellation">Cancels the check.</param>
    /// <exception cref="DrException">
    /// <c>SiteUnknown</c>, <c>SiteNotSynchronous</c>, <c>StandbyBehind</c>, <c>ArchivingFails</c>, <c>LockHeld</c>
    /// while a backup runs, <c>EtcdSplit</c>, and those of <see cref="SwitchPatroniOver"/>.
    /// </exception>
    public static Task<DrPlan> MakeAsync(
        DeploymentSession deployment, SwitchbackRequest request, CancellationToken cancellation) =>
        MakeAsync(deployment, request, RunIdentity.NewId(Clock.Now), cancellation);

    /// <summary>Makes the plan for a given run id.</summary>
    internal static async Task<DrPlan> MakeAsync(
        DeploymentSession deployment, SwitchbackRequest request, string run, CancellationToken cancellation)
    {
        var site = SiteNames.Require(deployment.Topology, request.To);
        _ = (deployment.Patroni, deployment.Postgres);
        var state = await ReadDeployment.ForChangeAsync(deployment, Parts, cancellation).ConfigureAwait(false);
        var primary = RequirePrimary(deployment, state, site).Node;
        var facts = primary.Definition.Site == site
            ? null
            : await ReadFactsAsync(deployment, site, primary, cancellation).ConfigureAwait(false);
        return Draft(deployment, state, facts, request).ToPlan(deployment, run, request);
    }

    /// <summary>
    /// Refuses a failback that could lose a commit, or lists its steps. There are no facts if the primary is at the
    /// site already.
    /// </summary>
    internal static PlanDraft Draft(
        DeploymentSession deployment, DeploymentState state, SwitchbackFacts? facts, SwitchbackRequest request)
    {
        var site = SiteNames.Require(state.Topology, request.To);
        var primary = RequirePrimary(deployment, state, site);
        SwitchPatroniOver? switchover = null;
        if (facts is not null)
        {
            ChooseStandby(state.Topology, facts.Standbys, site);
            switchover = facts.IsArchivingFailing
                ? throw ArchivingFails(primary.Node, site)
                : facts.Switchover.Value ?? throw facts.Switchover.Unknown!;
        }

        var steps = Steps(deployment, site, switchover, request.TimeLimit);
        return new PlanDraft($"Move the service to site {site}", [.. steps])
        {
            Observed = [new("primary", $"{primary.Node.Name}, timeline {primary.Timeline}")],
        };
    }

    /// <summary>The procedure: all steps, in order.</summary>
    internal static IEnumerable<DrPlanStep> Steps(
        DeploymentSession deployment, string site, SwitchPatroniOver? switchover, TimeSpan timeLimit)
    {
        // 1. Switch the primary, if it is at another site. Until it has a synchronous standby again, its loss would
        //    lose commits, so nothing else is touched.
        if (switchover is not null)
        {
            yield return SwitchPrimary.Plan(switchover, timeLimit);
            var (old, primary) = (switchover.Nodes[0], switchover.Nodes[1]);
            yield return WaitForReplica.Plan(old, primary, 0) with { TimeLimit = timeLimit };
            yield return WaitForSyncStandby.Plan() with { TimeLimit = timeLimit };
        }

        // 2. Bring the active Zabbix server along.
        if (deployment.Topology.NodesWith(NodeRole.ZabbixServer).Any())
        {
            yield return MoveZabbixServer.Plan(site, timeLimit);
        }
    }

    private static PrimaryNode RequirePrimary(DeploymentSession deployment, DeploymentState state, string site)
    {
        state.RequireOneEtcdCluster($"Failing back to site {site}");
        return FindPrimary.In(deployment, state);
    }

    private static async Task<SwitchbackFacts> ReadFactsAsync(
        DeploymentSession deployment, string site, INode primary, CancellationToken cancellation)
    {
        var standbys = await ReadReplication.RunAsync(deployment, cancellation).ConfigureAwait(false);
        var standby = ChooseStandby(deployment.Topology, standbys, site);
        var archiver = await deployment.Postgres.GetArchiverAsync(primary, cancellation).ConfigureAwait(false);
        return new(standbys, archiver.IsFailing, await DrException.TryAsync(PrepareAsync).ConfigureAwait(false));

        async Task<SwitchPatroniOver> PrepareAsync()
        {
            if (deployment.Topology.PgBackRest is not null)
            {
                var backups = await ConcurrentBackupCheck.ReadAsync(deployment, cancellation).ConfigureAwait(false);
                backups.RequireNone($"Failing back to site {site}");
            }

            // It checks the standby's state and timeline, as Patroni reports them.
            return await SwitchPatroniOver.PrepareAsync(deployment, standby.Name, cancellation).ConfigureAwait(false);
        }
    }

    private static PgStandby ChooseStandby(DrTopology topology, IEnumerable<PgStandby> standbys, string site)
    {
        var there = standbys
            .Where(standby => topology.Nodes.Any(node => node.Name == standby.Node && node.Site == site)).ToList();
        var best = there.Where(IsSynchronous).MinBy(standby => standby.ReplayLagBytes)
            ?? throw SiteNotSynchronous(site, there);
        return best.ReplayLagBytes > MostLag ? throw StandbyBehind(best) : best;
    }

    private static bool IsSynchronous(PgStandby standby) =>
        standby.SyncState is PgSyncState.Sync or PgSyncState.Quorum;

    /// <error>The site has no synchronous standby for the failback.</error>
    private static DrException SiteNotSynchronous(string site, List<PgStandby> standbys)
    {
        var states = standbys.Select(standby => $"{standby.Name}: {standby.SyncState?.ToString() ?? standby.Reason}");
        return DrException.Of(
            DrErrorKind.Precondition,
            null,
            $"Looking for a synchronous standby at site {site}",
            standbys.Count == 0 ? "the site has no PostgreSQL server" : string.Join("; ", states),
            "Nothing was changed. Wait until Get-PgReplicationStatus shows it as Sync. Without synchronous mode, use "
                + "Invoke-PatroniSwitchover.")
            .Advising(RepairCmdlets.Switchover);
    }

    /// <error>The standby has too much WAL to replay for the failback.</error>
    private static DrException StandbyBehind(PgStandby standby) => DrException.Of(
        DrErrorKind.Precondition,
        standby.Node,
        "Checking the standby's lag",
        $"it has to replay {ByteSize.ToText(standby.ReplayLagBytes!.Value)} before it can take writes",
        "Nothing was changed. Wait until Get-PgReplicationStatus shows less.");

    /// <error>The primary does not archive its WAL, so the failback is refused.</error>
    private static DrException ArchivingFails(INode primary, string site) => DrException.Of(
        DrErrorKind.Precondition,
        primary.Name,
        $"Failing back to site {site}",
        "the primary does not archive its WAL, and would wait for that when it stops",
        "Nothing was changed. Find the cause with Debug-DrDeployment.");
}
