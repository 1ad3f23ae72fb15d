using ZabbixDR.Engine.Observation.Storage;
using ZabbixDR.Engine.Patroni.Promotion;
using ZabbixDR.Engine.Recovery.EtcdQuorum;
using ZabbixDR.Engine.Recovery.Everything;
using ZabbixDR.Engine.Recovery.Failover;
using ZabbixDR.Engine.Recovery.PointInTime;
using ZabbixDR.Engine.Recovery.Steps.Etcd.Quorum;
using ZabbixDR.Engine.Recovery.Switchback;
using ZabbixDR.Engine.Runs.Journals;
using ZabbixDR.Engine.Runs.Plans;

namespace ZabbixDR.Engine.Evidence.Objectives;

/// <summary>
/// Compares the recovery objectives of the topology with live settings and measured runs. It never fills a gap with a
/// usual value.
/// </summary>
public static class ReadObjectives
{
    private const string Unwritten = "The data that a failed Zabbix server had not yet written was not measured.";
    private const string NoPrimary = "No primary answers now.";
    private const string FailoverCommands = "Invoke-DrFailover or Repair-EtcdQuorum";
    private const string NoRun = "A recovery does more, and no run was measured.";
    private const string NoSite = "No single site can be lost in this way: ";

    private static readonly FailureScenario[] s_ofCluster = Enum.GetValues<FailureScenario>();

    private static readonly FailureScenario[] s_ofSingleServer =
        [FailureScenario.ServerFailure, FailureScenario.DatabaseCorruption, FailureScenario.FullRebuild];

    /// <summary>The runs that measure a recovery, by a test of the outline and one of the whole run.</summary>
    internal static IEnumerable<(Func<RunHistory, bool> MayBe, Func<RunHistory, bool> IsOne)> Measures =>
    [
        (Is<SwitchbackRequest>, run => OutageOf(run) is not null),
        (run => Is<FailoverRequest>(run) || Is<EtcdRepairRequest>(run), IsWithoutQuorum),
        (Is<PointInTimeRequest>, _ => true),
        (Is<ClusterRestoreRequest>, _ => true),
    ];

    /// <summary>Gives one result for each failure. Changes nothing.</summary>
    public static async Task<IReadOnlyList<DrRecoveryObjective>> RunAsync(
        DeploymentSession deployment, CancellationToken cancellation)
    {
        ArgumentNullException.ThrowIfNull(deployment);
        var facts = await ObjectiveFacts.ReadAsync(deployment, cancellation).ConfigureAwait(false);
        return Judge(facts);
    }

    /// <summary>The results, from facts that were read.</summary>
    internal static IReadOnlyList<DrRecoveryObjective> Judge(ObjectiveFacts facts) =>
    [
        .. from scenario in facts.State.Topology.Layout().Choose(s_ofCluster, s_ofSingleServer)
           let objective = facts.State.Topology.Objectives.FirstOrDefault(one => one.Scenario == scenario)
           let expected = Expect(facts, scenario)
           select new DrRecoveryObjective
           {
               Scenario = scenario,
               Rpo = objective?.Rpo,
               ExpectedRpo = expected.Rpo.Value,
               RpoStatus = expected.Rpo.Against(objective?.Rpo),
               Rto = objective?.Rto,
               ExpectedRto = expected.Rto.IsMeasured ? expected.Rto.Value : null,
               RtoStatus = expected.Rto.Against(objective?.Rto),
               Evidence = [.. new[] { expected.Rpo.Evidence, expected.Rto.Evidence }.Distinct()],
           },
    ];

    private static (Estimate Rpo, Estimate Rto) Expect(ObjectiveFacts facts, FailureScenario scenario)
    {
        var state = facts.State;
        var sites = state.Topology.Sites.Select(site => site.Name).ToLookup(TakesQuorum);
        switch (scenario)
        {
            case FailureScenario.ServerFailure:
                return (Estimate.Unknown(Unwritten), Zabbix(facts));
            case FailureScenario.DatabaseFailoverSync:
                return (SyncLoss(state, _ => true), Failover(facts));
            case FailureScenario.DatabaseFailoverAsync:
                return (AsyncLoss(facts), Failover(facts));
            case FailureScenario.SiteLoss when !sites[false].Any():
                return Same($"{NoSite}etcd loses its quorum with each site.");
            case FailureScenario.SiteLoss:
                return (SyncLoss(state, IsElsewhere), Later(Failover(facts), Zabbix(facts)));
            case FailureScenario.SiteLossWithoutQuorum when !sites[true].Any():
                return Same($"{NoSite}etcd keeps its quorum without any of them.");
            case FailureScenario.SiteLossWithoutQuorum:
                return (SyncLoss(state, IsElsewhere), Run(facts, FailoverCommands, IsWithoutQuorum));
            case FailureScenario.DatabaseCorruption:
                return (
                    LossByDamage(facts),
                    Run(facts, "Restore-PgPointInTime", Is<PointInTimeRequest>) is { Value: not null } run
                        ? run
                        : Drill(facts));
            default:
                return (
                    WithHost(state) ?? SinceKeptSet(facts.State) ?? Unarchived(facts),
                    Run(facts, "Restore-DrCluster", Is<ClusterRestoreRequest>) is { Value: not null } rebuild
                        ? rebuild
                        : Drill(facts));
        }

        bool IsElsewhere(ServerReading standby) => standby.Node.Site != state.Primary?.Node.Site;

        bool TakesQuorum(string site) => !state.Etcd.KeepsQuorum(node => state.Node(node).Site != site)
            ?? SiteLossPlan.TakesQuorum(state.Topology, site);
    }

    private static (Estimate Rpo, Estimate Rto) Same(string evidence) =>
        (Estimate.Unknown(evidence), Estimate.Unknown(evidence));

    private static Estimate SyncLoss(DeploymentState state, Func<ServerReading, bool> isLeft) =>
        Successor(state, isLeft)?.Loss switch
        {
            _ when state.Primary is null => Estimate.Unknown(NoPrimary),
            null => Estimate.Unknown("No standby would be left now, so commits can be lost.") with { IsSome = true },
            { IsPossible: false } loss => Estimate.Measured(TimeSpan.Zero, $"{loss.Why} now."),
            var loss => Estimate.Unknown($"Commits can be lost: {loss.Why}.") with { IsSome = loss.IsPossible is true },
        };

    private static FailoverCandidate? Successor(DeploymentState state, Func<ServerReading, bool> isLeft) =>
        FailoverCandidate.Among(
            state,
            [.. state.Servers.Except(state.Writers).Where(server => state.Answers(server.Name) && isLeft(server))]);

    private static Estimate AsyncLoss(ObjectiveFacts facts)
    {
        if (facts.Standbys.Value is not { } standbys)
        {
            return Estimate.Unknown(facts.Standbys.Unknown!.Message);
        }

        var standby = standbys.FirstOrDefault(one => one.SyncState is PgSyncState.Async or PgSyncState.Potential);
        return standby switch
        {
            null => Estimate.Unknown("No standby is asynchronous now."),
            { FlushLag: { } lag } => Estimate.AtLeast(lag, $"{standby.Name} is {lag.TotalSeconds:0.000} s behind now."),
            _ => Estimate.Unknown($"{standby.Name} reports no lag now: nothing was written."),
        };
    }

    private static Estimate Failover(ObjectiveFacts facts)
    {
        if (facts.State.Patroni is not { Ttl: { } ttl, LoopWait: { } loop })
        {
            return Estimate.Unknown("No member returned Patroni's timeouts.");
        }

        if (Successor(facts.State, _ => true) is { Obstacle: { } obstacle } candidate)
        {
            return Estimate.Unknown($"Patroni would not promote {candidate.Next} now: {obstacle.Reason}.");
        }

        var race = PromotionRules.TimeToRace(ttl, loop, facts.State.Keys);
        var wait = $"Patroni may wait for ttl + {(race > ttl + loop ? "2 * " : "")}loop_wait, {Ages.Text(race)}.";
        var last = facts.Runs.FirstOrDefault(run => run.HasSucceeded && OutageOf(run) is not null);
        return last is not null && OutageOf(last) is { } promotion
            ? Estimate.Measured(
                race + promotion,
                $"{wait} Changing the primary took {promotion.TotalSeconds:0.0} s in run {last.Plan.Id}.")
            : Estimate.AtLeast(
                race, $"{wait} The promotion comes after that. Invoke-DrSwitchback would measure it.");
    }

    // A switchback stops the old primary too, so the promotion alone takes no longer.
    private static TimeSpan? OutageOf(RunHistory run)
    {
        var facts = run.Plan.Steps.OfType<SwitchPrimary>().Select(step => run.Last(step)?.Facts).FirstOrDefault();
        return facts?.GetValueOrDefault(SwitchPrimary.Outage) is { } outage
            ? TimeSpan.Parse(outage, CultureInfo.InvariantCulture)
            : null;
    }

    private static Estimate Zabbix(ObjectiveFacts facts)
    {
        if (facts.State.Zabbix is not { Source: not null, Reports: var servers })
        {
            return Estimate.Unknown("Zabbix's table of servers cannot be read.");
        }

        if (!servers.Any(node => node.Status == ZabbixHaStatus.Standby && !ZabbixRules.IsDown(node)))
        {
            return Estimate.Unknown("No Zabbix server is a standby now.");
        }

        return servers[0].FailoverDelay is { } delay
            ? Estimate.AtLeast(
                delay, $"Zabbix's failover delay is {Ages.Text(delay)}. The start of the server was not measured.")
            : Estimate.Unknown("The database role may not read Zabbix's failover delay.");
    }

    // Both wait at the same time.
    private static Estimate Later(Estimate one, Estimate other)
    {
        var evidence = $"{one.Evidence} {other.Evidence}";
        return one.Value is { } first && other.Value is { } second
            ? Estimate.AtLeast(first > second ? first : second, evidence)
            : Estimate.Unknown(evidence);
    }

    private static Estimate Run(ObjectiveFacts facts, string command, Func<RunHistory, bool> isWanted)
    {
        var last = facts.Runs.FirstOrDefault(run => run.HasSucceeded && isWanted(run))?.Describe();
        var outage = last?.Outage is { } measured ? $" PostgreSQL accepted no writes for {Ages.Text(measured)}." : "";
        return last?.RecoveryTime is { } time
            ? Estimate.Measured(
                time,
                $"{command} had the service back after {Ages.Text(time)} in run {last.Id}, "
                    + $"excluding time spent at prompts.{outage}")
            : Estimate.Unknown($"No run of {command} has succeeded yet.");
    }

    // One incident can show that the objective was missed, but not that the next one meets it.
    private static Estimate LossByDamage(ObjectiveFacts facts)
    {
        const string Depends = "What was committed after the damage is lost, so it depends on when you notice.";
        var last = facts.Runs.FirstOrDefault(run => run.HasSucceeded && Is<PointInTimeRequest>(run))?.Describe();
        return last?.Lost is { } lost
            ? Estimate.AtLeast(lost, $"{Depends} Run {last.Id} lost {Ages.Text(lost)} of commits.")
            : Estimate.Unknown(Depends);
    }

    private static bool Is<TRequest>(RunHistory run)
        where TRequest : RecoveryRequest => run.Plan.Request is TRequest;

    // Both commands make one member the whole cluster, but a failover needs that only without a quorum.
    private static bool IsWithoutQuorum(RunHistory run) => run.Plan.Steps.OfType<ForceNewCluster>().Any();

    private static Estimate Drill(ObjectiveFacts facts) => facts.Drill switch
    {
        null => Estimate.Unknown("No restore was measured yet. Run Invoke-PgRestoreDrill."),
        { FailedChecks: not null } =>
            Estimate.Unknown("The newest restore drill failed. See Test-DrReadiness recovery.drill."),
        { Estimated: { } estimated } => Estimate.AtLeast(
            estimated,
            $"The newest backup takes {Ages.Text(estimated)} at the pace of the last restore drill. {NoRun}"),
        { Elapsed: var elapsed } => Estimate.AtLeast(
            elapsed, $"The last restore drill took {Ages.Text(elapsed)}. {NoRun}"),
    };

    private static Estimate? WithHost(DeploymentState state) => state.Readings.Storage switch
    {
        { Unknown: { } failure } => Estimate.Unknown(failure.Message),
        { Value: { IsLostWithHost: true } storage } =>
            Estimate.Unknown($"The loss of {storage.Host} loses {storage.Loss(null)}.") with
            {
                IsTotal = storage.OfRepositories == StoragePlace.DatabaseDisk,
            },
        _ => null,
    };

    private static Estimate? SinceKeptSet(DeploymentState state) => state.Backups.Value?.LastResortOf(null) is { } kept
        ? Estimate.AtLeast(
            state.At - kept.StoppedAt,
            $"No usable backup is within the retention, and {kept.Label} restores only to its own end.")
        : null;

    private static Estimate Unarchived(ObjectiveFacts facts) => facts.State.Primary?.Facts.Value?.Archiver switch
    {
        null => Estimate.Unknown(NoPrimary),
        { IsFailing: true } or { ArchiveMode: PgArchiveMode.Off } =>
            Estimate.Unknown("WAL is not archived now, so the loss grows."),
        { ArchiveTimeout: { } timeout } archiver when timeout > TimeSpan.Zero => Estimate.AtLeast(
            timeout,
            $"WAL is archived after archive_timeout, {Ages.Text(timeout)}, at the latest. {LastArchived(archiver)}"
                + "The transfer was not measured."),
        _ => Estimate.Unknown("archive_timeout is off, so WAL may wait indefinitely before it is archived."),
    };

    private static string LastArchived(PgArchiver archiver) => archiver.LastArchivedTime is { } last
        ? $"The newest is {Ages.Text(archiver.ObservedAt - last)} old. "
        : "";
}
