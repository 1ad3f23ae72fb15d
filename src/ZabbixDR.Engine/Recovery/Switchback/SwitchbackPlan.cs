using ZabbixDR.Engine.Backups;
using ZabbixDR.Engine.Cluster;
using ZabbixDR.Engine.Observation;
using ZabbixDR.Engine.Observation.Drift;
using ZabbixDR.Engine.Patroni.Promotion;
using ZabbixDR.Engine.Recovery.Steps.Hooks;
using ZabbixDR.Engine.Recovery.Steps.Patroni;
using ZabbixDR.Engine.Runs.Plans;

namespace ZabbixDR.Engine.Recovery.Switchback;

/// <summary>
/// Plans the failback after a failover: the primary and the active Zabbix server move to a site while all is well.
/// </summary>
public static class SwitchbackPlan
{
    internal const StateParts Parts = StateParts.Etcd | StateParts.ServerRoles;

    /// <summary>Checks that the site can take over without the loss of a commit, and makes the plan.</summary>
    /// <param name="request">The user's request.</param>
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
        return Draft(deployment, state, facts, request, run).ToPlan(deployment, run, request);
    }

    /// <summary>
    /// Refuses a failback that could lose a commit, or lists its steps. There are no facts if the primary is at the
    /// site already.
    /// </summary>
    internal static PlanDraft Draft(
        DeploymentSession deployment, DeploymentState state, SwitchbackFacts? facts, SwitchbackRequest request,
        string run)
    {
        var site = SiteNames.Require(state.Topology, request.To);
        var primary = RequirePrimary(deployment, state, site);
        if (facts is not null)
        {
            ChooseStandby(state.Topology, facts.Standbys, facts.Cluster, site);
            _ = facts.Switchover.Value ?? throw facts.Switchover.Unknown!;
        }

        var steps = Steps(deployment, site, facts, request.TimeLimit, run);
        return new PlanDraft($"Move the service to site {site}", [.. steps])
        {
            Observed = [new("primary", $"{primary.Node.Name}, timeline {primary.Timeline}")],
        };
    }

    /// <summary>The procedure: all steps, in order.</summary>
    internal static IEnumerable<DrPlanStep> Steps(
        DeploymentSession deployment, string site, SwitchbackFacts? facts, TimeSpan timeLimit, string run)
    {
        if (facts is { Switchover.Value: { } switchover, Cluster: var cluster })
        {
            // 1. Switch the primary, if it is at another site. The standby is synchronous at least for that time.
            var (old, primary) = (switchover.Nodes[0], switchover.Nodes[1]);
            var isSynchronous = cluster.SynchronousMode is not (null or PatroniSynchronousMode.Off);
            var temporary = TemporarySyncMode.IsNeeded(cluster, switchover.Candidate)
                ? TemporarySyncMode.For(cluster, facts.Configuration)
                : null;
            yield return SwitchPrimary.Plan(switchover, temporary, timeLimit);
            if (temporary is not null)
            {
                yield return RevertSyncMode.Plan(primary.Name, temporary, timeLimit);
            }

            // 2. Wait for the standby. Until then the loss of the primary would lose commits, so nothing is touched.
            yield return WaitForReplica.Plan(old, primary, 0) with { TimeLimit = timeLimit };
            if (isSynchronous)
            {
                yield return WaitForSyncStandby.Plan() with { TimeLimit = timeLimit };
            }
        }

        // 3. Bring the active Zabbix server along.
        if (deployment.Topology.NodesWith(NodeRole.ZabbixServer).Any())
        {
            yield return MoveZabbixServer.Plan(site, timeLimit);
        }

        // 4. Redirect the users, whom a failover has sent to the other site.
        if (RunHook.DnsUpdate(deployment.Topology.Hooks, site, run) is { } hook)
        {
            yield return hook;
        }
    }

    private static PrimaryNode RequirePrimary(DeploymentSession deployment, DeploymentState state, string site)
    {
        state.RequireOneEtcdCluster($"Failing back to site {site}");
        state.Drift.Require(new(Agreement.Leader));
        return FindPrimary.In(deployment, state);
    }

    private static async Task<SwitchbackFacts> ReadFactsAsync(
        DeploymentSession deployment, string site, INode primary, CancellationToken cancellation)
    {
        var standbys = await ReadReplication.RunAsync(deployment, cancellation).ConfigureAwait(false);
        var cluster = await deployment.Patroni.GetClusterAsync(cancellation).ConfigureAwait(false);
        var standby = ChooseStandby(deployment.Topology, standbys, cluster, site);
        var configuration = await deployment.Patroni.GetConfigurationAsync(primary, cancellation).ConfigureAwait(false);
        var switchover = await DrException.TryAsync(PrepareAsync).ConfigureAwait(false);
        return new(standbys, cluster, configuration, switchover);

        async Task<SwitchPatroniOver> PrepareAsync()
        {
            await GuardedSwitchover.RequireAsync(deployment, primary, standby, acceptsWalGap: false, cancellation)
                .ConfigureAwait(false);

            // It checks the standby's state and timeline, as Patroni reports them.
            return await SwitchPatroniOver.PrepareAsync(deployment, standby.Name, willBeSynchronous: true, cancellation)
                .ConfigureAwait(false);
        }
    }

    /// <summary>Chooses the standby of a site that takes over. One that Patroni would promote comes first.</summary>
    internal static PgStandby ChooseStandby(
        DrTopology topology, IEnumerable<PgStandby> standbys, PatroniCluster cluster, string site)
    {
        var there = standbys
            .Where(standby => topology.Nodes.Any(node => node.Name == standby.Node && node.Site == site)).ToList();
        var ranked =
            from standby in there
            where standby.State == PgReplicationState.Streaming
            join member in cluster.Members on standby.Name equals member.Name
            where PromotionRules.CanBeSynchronous(member)
            orderby PromotionRules.Limitation(member) is not null, standby.ReplayLagBytes > GuardedSwitchover.MostLag,
                !cluster.SyncStandbys.Contains(member.Name), member.FailoverPriority descending, member.Name
            select standby;
        var best = ranked.FirstOrDefault() ?? throw SiteNotSynchronous(site, there, cluster);
        GuardedSwitchover.RequireStreaming(best);
        return best;
    }

    /// <error>The site has no standby that is synchronous, or can be made so for the failback.</error>
    private static DrException SiteNotSynchronous(string site, List<PgStandby> standbys, PatroniCluster cluster)
    {
        var barred = cluster.Members.Where(member => !PromotionRules.CanBeSynchronous(member))
            .Select(member => member.Name).Intersect(standbys.Select(standby => standby.Name)).ToList();
        var states = standbys.Select(standby => barred.Contains(standby.Name)
            ? $"{standby.Name}: its tags keep it from being synchronous"
            : $"{standby.Name}: {standby.Reason ?? standby.State?.ToString()}");
        var remedy = barred is [var tagged, ..]
            ? $"Remove nosync, sync_priority or nostream from its tags. Or run Invoke-PatroniSwitchover {tagged} "
                + $"-AcceptLoss (it loses commits if the standby disconnects), and then Invoke-DrSwitchback {site} "
                + "to move Zabbix."
            : "Get-PgReplicationStatus must show a standby there as Streaming. Get-DrScenario shows how to get one.";
        return DrException.Refusal(
            DrErrorKind.Precondition,
            null,
            $"Looking for a standby at site {site} that can take over without losing a commit",
            standbys.Count == 0 ? "the site has no PostgreSQL server" : string.Join("; ", states),
            remedy)
            .Advising(RepairCmdlets.Switchover);
    }
}
