using ZabbixDR.Engine.Recovery;
using ZabbixDR.Engine.Recovery.EtcdQuorum;
using ZabbixDR.Engine.Recovery.Everything;
using ZabbixDR.Engine.Recovery.Failover;

namespace ZabbixDR.Engine.Status;

/// <summary>
/// Predicts what happens if a site, a link between sites or a node is lost: from the place of each node, its present
/// state and the settings that are in force.
/// </summary>
/// <checks commands="Test-DrSurvival">
/// <check id="site.SITE">The service survives the loss of this site.</check>
/// <check id="link.SITE-SITE">The service survives the loss of the network link between two sites.</check>
/// <check id="node.NODE">The service survives the loss of this node.</check>
/// </checks>
public static class PredictSurvival
{
    private const string AskScenario = "See Get-DrScenario, and repeat the test when the service is running again.";
    private static readonly CheckStatus[] s_worstFirst =
        [CheckStatus.Fail, CheckStatus.Error, CheckStatus.Warn, CheckStatus.Pass];

    /// <summary>
    /// Predicts each loss: first the sites, then the links, then the nodes. Where it names a failover, a repair of
    /// the quorum or a rebuild, it also tries whether that command would be refused.
    /// </summary>
    public static async Task<IReadOnlyList<DrSurvival>> RunAsync(
        DeploymentSession deployment, DeploymentState state, CancellationToken cancellation)
    {
        state = await LastingLag.ConfirmAsync(state, ReadAgainAsync, cancellation).ConfigureAwait(false);
        state = await ReadDeployment.WithLateBackupsAsync(deployment, state, cancellation).ConfigureAwait(false);
        state = await ReadRepositoryViews.AddToAsync(deployment, state, cancellation).ConfigureAwait(false);
        var evidence = await EvidenceAsync(deployment, state, cancellation).ConfigureAwait(false);
        return await Task.WhenAll(Predict(state, evidence).Select(TryAsync)).ConfigureAwait(false);

        Task<DeploymentState> ReadAgainAsync() =>
            ReadDeployment.RunAsync(deployment, deployment.Limits().Usual, cancellation);

        async Task<DrSurvival> TryAsync(Prediction loss)
        {
            var survival = loss.Survival;
            if (state.Topology.Postgres?.MonitorUser is not null)
            {
                return survival;
            }

            var (_, refusal) = await DrException.TryAsync(() => PlanAsync(survival, loss.Left, loss.Recovery))
                .ConfigureAwait(false);

            // A host that is off now says nothing about the command, which runs without it.
            var isSilent = refusal?.Node is { } node && state.Nodes.Any(one => one.Name == node && !one.IsOn);
            return refusal is null || isSilent ? survival : survival with
            {
                Finding = $"{survival.Finding} {survival.Remediation} would be refused: {refusal.Finding}.",
                Remediation = refusal.Remedy,
            };
        }

        async Task<object> PlanAsync(DrSurvival survival, Partition left, AdvisedRecovery recovery) => recovery switch
        {
            AdvisedRecovery.Failover => await AssumedFailover
                .MakeAsync(deployment, state, left.LostSite ?? survival.Lost, cancellation).ConfigureAwait(false),
            AdvisedRecovery.QuorumRepair =>
                await TryRepairAsync(deployment, left.LostSite ?? survival.Lost, cancellation).ConfigureAwait(false),
            AdvisedRecovery.HostRebuild => await RebuildEvidence
                .TryAsync(deployment, [.. deployment.Nodes.All.Where(node => !left.Has(node.Name))], cancellation)
                .ConfigureAwait(false),
            AdvisedRecovery.ClusterRebuild =>
                await RebuildEvidence.TryAllAsync(deployment, cancellation).ConfigureAwait(false),
            _ => survival,
        };
    }

    /// <summary>Predicts each loss from what was read.</summary>
    internal static IReadOnlyList<DrSurvival> Of(DeploymentState state, ReadinessEvidence? evidence = null) =>
        [.. Predict(state, evidence ?? ReadinessEvidence.None).Select(one => one.Survival)];

    /// <summary>Runs the checks that a prediction needs, if one can be made.</summary>
    internal static Task<ReadinessEvidence> EvidenceAsync(
        DeploymentSession deployment, DeploymentState state, CancellationToken cancellation) =>
        WhyUnpredictable(state) is null
            ? ReadinessEvidence.ReadAsync(deployment, state, cancellation)
            : Task.FromResult(ReadinessEvidence.None);

    /// <summary>The error for a name that is no site, link or node.</summary>
    /// <error>The topology has no such site, link or node.</error>
    public static DrException LossUnknown(string name, IEnumerable<DrSurvival> known) => DrException.Of(
        DrErrorKind.NotFound,
        null,
        $"Predicting the loss of {name}",
        "the topology has no such site, link or node",
        $"It has: {string.Join(", ", known.Select(one => one.Lost))}.");

    private static async Task<DrPlan> TryRepairAsync(
        DeploymentSession deployment, string lost, CancellationToken cancellation)
    {
        var plan = await SiteLossPlan.RepairAsync(deployment, lost, cancellation).ConfigureAwait(false);
        await PlanPrerequisites.TryAsync(deployment, plan, null, cancellation).ConfigureAwait(false);
        return plan;
    }

    private static IEnumerable<Prediction> Predict(DeploymentState state, ReadinessEvidence evidence)
    {
        var nodes = state.Topology.Nodes;
        var sites = nodes.Select(node => node.Site).Distinct(StringComparer.Ordinal).ToList();
        var links = from site in sites from other in sites.Skip(sites.IndexOf(site) + 1) select (site, other);
        IEnumerable<(string Id, string Lost, Partition Left)> losses =
        [
            .. sites.Select(site => ($"site.{site}", $"site {site}", WithoutSite(state, evidence, site))),
            .. links.Select(link => (
                $"link.{link.site}-{link.other}",
                $"link {link.site}-{link.other}",
                WithoutLink(state, evidence, link.site, link.other))),
            .. nodes.Select(
                node => ($"node.{node}", node.Name, new Partition(state, evidence, name => name != node.Name))),
        ];
        return losses.Select(loss => Judge(state, evidence, loss.Id, loss.Lost, loss.Left));
    }

    private static Partition WithoutSite(
        DeploymentState state, ReadinessEvidence evidence, string site, bool reachesEtcd = false) =>
        new(state, evidence, name => state.Node(name).Site != site) { LostSite = site, LostReachEtcd = reachesEtcd };

    // The primary's side goes on if it keeps the quorum. A third site still reaches both.
    private static Partition WithoutLink(DeploymentState state, ReadinessEvidence evidence, string site, string other)
    {
        var home = state.Primary?.Node.Site;
        if (home != site && home != other)
        {
            return new Partition(state, evidence, _ => true);
        }

        // A standby that still reaches etcd over a third site stays a synchronous one, until PostgreSQL gives it up.
        var reachesEtcd = state.Etcd.Healthy.Select(state.Node).Any(node => node.Site != site && node.Site != other);
        var near = WithoutSite(state, evidence, home == site ? other : site, reachesEtcd);
        var far = WithoutSite(state, evidence, home);
        return near.HasQuorum || !far.HasQuorum ? near : far;
    }

    private static Prediction Judge(
        DeploymentState state, ReadinessEvidence evidence, string id, string lost, Partition left)
    {
        var (database, zabbix) = (Outcome.Untouched, Outcome.Untouched);

        // While a primary still runs, standby_cluster is an obstacle to a promotion, and that can be predicted.
        if (UnsupportedLayout.OfCluster(state) is { } layout
            && (state.Primary is null || layout != UnsupportedLayout.StandbyCluster))
        {
            database = Outcome.Unknown($"Nothing can be predicted: {layout.Reason}.", layout.Remedy);
        }
        else if (WhyUnpredictable(state) is { } why)
        {
            database = Outcome.Unknown($"{why}, so nothing can be predicted", AskScenario);
        }
        else
        {
            database = left.Database();
            zabbix = left.Zabbix(database);
            if (database.Outage is not null && zabbix.Outage is not null)
            {
                zabbix = evidence.Doubt(state, left.Has) ?? zabbix;
            }
        }

        var quorum = left.HasQuorum || database.Status == CheckStatus.Error
            ? ""
            : $"etcd keeps {left.Voters} of {state.Etcd.Voters} members: no quorum.";
        var isKnown = database.Status != CheckStatus.Error;
        string[] sentences = [quorum, database.Text, zabbix.Text, isKnown ? left.Storage.Text : ""];
        var advice = database.Command ?? zabbix.Command;
        var survival = new DrSurvival
        {
            Id = id,
            Title = $"The service survives the loss of {lost}",
            Status = s_worstFirst.First(new[] { database.Status, zabbix.Status, left.Storage.Status }.Contains),
            Finding = string.Join(' ', sentences.Where(text => text.Length > 0)),
            Lost = lost,
            HasQuorum = left.HasQuorum,
            Primary = database.Primary?.Name,
            Outage = database.Outage is { } one && zabbix.Outage is { } other ? new[] { one, other }.Max() : null,
            LossBytes = database.LossBytes,
            Remediation = advice?.ToString(),
        };
        return new(survival, left, advice?.Recovery ?? AdvisedRecovery.None);
    }

    private static string? WhyUnpredictable(DeploymentState state) => state switch
    {
        { Primary: null } or { Etcd.HasQuorum: false } => "the service is not fully running",
        { Etcd.SecondCluster: [_, ..] } => "there are two etcd clusters",
        { Etcd.Alarmed: { } member } => $"etcd on {member.Name} has raised an alarm",
        { Etcd.HasQuorum: null } or { Etcd.Voters: null } => "etcd's members cannot be read",
        { Primary.Facts.Value: null } => $"PostgreSQL on {state.Primary} cannot be queried",
        { Patroni: null or { Ttl: null } or { LoopWait: null } } => "Patroni's configuration cannot be read",
        _ when state.MemberOf(state.Primary) is not { IsAnswering: true } =>
            $"Patroni on {state.Primary} does not answer",
        _ when NewerTimeline.In(state).Count > 0 || NewerTimeline.IsSuspected(state) =>
            "the archive has a divergent timeline",
        _ => null,
    };

    private sealed record Prediction(DrSurvival Survival, Partition Left, AdvisedRecovery Recovery);
}
