using System.Data.Common;
using ZabbixDR.Engine.Observation;
using ZabbixDR.Engine.Observation.Drift;
using ZabbixDR.Engine.Recovery.Steps.Examination;
using ZabbixDR.Engine.Recovery.Steps.Hosts;
using ZabbixDR.Engine.Recovery.Steps.Postgres;
using ZabbixDR.Engine.Runs.Plans;
using ZabbixDR.Engine.Zabbix;

namespace ZabbixDR.Engine.Recovery.PointInTime;

/// <summary>
/// Plans a point-in-time recovery of PostgreSQL. There are three procedures: <see cref="SideBySide"/>,
/// <see cref="StopFirst"/> and <see cref="InPlace"/>.
/// </summary>
public static class PointInTimePlan
{
    /// <summary>The observation that names the backup set.</summary>
    internal const string SetObserved = "set";

    internal const string SchemaObserved = "unknown schema";

    // What a recovery loses if no database takes Zabbix's cache.
    private const string CachedValues =
        "the values that Zabbix has kept in memory during the outage, because the recovery stops it";

    private const string DatabaseMissing = "3D000";

    internal const StateParts Parts = StateParts.Etcd | StateParts.ServerProcesses;

    /// <summary>
    /// Reads the state of the deployment and makes the plan. Refuses a recovery that cannot succeed. Changes nothing.
    /// </summary>
    /// <param name="request">The user's request.</param>
    /// <exception cref="DrException">
    /// <c>RecoveryTargetUnreachable</c>, <c>RecoveryPathAmbiguous</c>, <c>TargetInFuture</c>, <c>OtherDatabase</c>,
    /// <c>PrimaryUnknown</c>, <c>SeveralServersWrite</c>, <c>ClusterPaused</c>, <c>NotAServer</c>,
    /// <c>ServerNotFenced</c>, <c>DataDirectoryUnfit</c>, <c>DataRoomMissing</c>, <c>EtcdHasNoHealthyMember</c>,
    /// <c>EtcdSplit</c>, <c>SectionMissing</c>, <c>LockHeld</c>, <c>WalVolumeNotMounted</c>, <c>WalFolderUnusable</c>,
    /// <c>StandbyAttached</c>, <c>TopologyDiffers</c>, <c>HistoryTablesMissing</c>, and the errors of nodes and servers
    /// that do not answer.
    /// </exception>
    public static Task<DrPlan> MakeAsync(
        DeploymentSession deployment, PointInTimeRequest request, CancellationToken cancellation) =>
        MakeAsync(deployment, request, RunIdentity.NewId(Clock.Now), cancellation);

    /// <summary>Makes the plan for a given run id.</summary>
    internal static async Task<DrPlan> MakeAsync(
        DeploymentSession deployment, PointInTimeRequest request, string run, CancellationToken cancellation)
    {
        RequireValid(deployment, request);

        // At the same time, since both wait for the nodes that are off.
        var fencing = FencedNodes.RequireOffAsync(deployment, request.Fenced, cancellation);
        var reading = ReadNodeSettings.WithStateAsync(deployment, Parts, cancellation);
        await Task.WhenAll(fencing, reading).ConfigureAwait(false);
        var (off, state) = (await fencing.ConfigureAwait(false), await reading.ConfigureAwait(false));
        var hosts = state.Descriptions.Hosts.ExceptBy(off.Select(node => node.Name), host => host.Name);
        state = state.With(new() { Hosts = [.. hosts] });
        var schema = FindUnknownSchemaAsync(deployment, state, request, cancellation);
        var lacksTables = LacksTablesAsync(deployment, state, cancellation);
        var finding = RecoveryFacts.ReadAsync(deployment, state, off, request, run, cancellation);
        await Task.WhenAll(schema, lacksTables, finding).ConfigureAwait(false);
        var facts = await finding.ConfigureAwait(false);
        facts = facts with
        {
            OtherDatabases = await OtherDatabases.ReadAsync(deployment, facts, cancellation).ConfigureAwait(false),
            UnknownSchema = await schema.ConfigureAwait(false),
            LacksTables = await lacksTables.ConfigureAwait(false),
        };
        return Draft(deployment, state, facts, request).ToPlan(deployment, run, request);
    }

    /// <summary>Makes the plan from a state with etcd and the servers' roles that was read already.</summary>
    internal static async Task<DrPlan> MakeAsync(
        DeploymentSession deployment, DeploymentState state, PointInTimeRequest request, CancellationToken cancellation)
    {
        RequireValid(deployment, request);
        var run = RunIdentity.NewId(Clock.Now);
        var off = await FencedNodes.RequireOffAsync(deployment, request.Fenced, cancellation).ConfigureAwait(false);
        var facts = await RecoveryFacts.ReadAsync(deployment, state, off, request, run, cancellation)
            .ConfigureAwait(false);
        return Draft(deployment, state, facts, request).ToPlan(deployment, run, request);
    }

    /// <summary>Refuses a recovery that cannot succeed, or lists its steps.</summary>
    internal static PlanDraft Draft(
        DeploymentSession deployment, DeploymentState state, RecoveryFacts facts, PointInTimeRequest request)
    {
        var recovery = PointInTimeRecovery.Of(state, facts, request);
        var phases = PointInTimePhases.Of(deployment, recovery);
        var along = request.Timeline is { } timeline ? $" on timeline {timeline}" : "";
        along += facts.Path.Gap is null ? "" : ", up to the gap in the WAL";
        var commits = recovery is { KeepsHistory: true, LacksTables: false } && facts.Loss.Since is not null
            ? $"except history and trends, {facts.Loss.Text}"
            : phases.Loses(facts.Loss);
        var cached = recovery is { Primary: null, Zabbix.Count: > 0 } ? $"; and {CachedValues}" : "";
        var left = recovery.Primary?.Status?.Timeline ?? facts.Path.Timeline;
        var others = recovery.Undoes ? facts.OtherDatabases.ToDo(left) : [];
        return new PlanDraft($"Recover PostgreSQL to {request.Target}{along}", [.. Steps(deployment, recovery)])
        {
            Loses = commits + facts.OtherDatabases.Describe() + cached,
            Reverts = facts.Reverts,
            ToDo = [.. phases.ToDo, .. LinkByHand(recovery.Target), .. others],
            Observed = [.. Observe(recovery), .. phases.Observed],
        };
    }

    /// <summary>All steps of the procedure that fits, in order.</summary>
    internal static IEnumerable<DrPlanStep> Steps(DeploymentSession deployment, PointInTimeRecovery recovery)
    {
        var phases = PointInTimePhases.Of(deployment, recovery);
        var steps = recovery switch
        {
            { Request.InPlace: true } => InPlace(phases),
            { StopsFirst: true } => StopFirst(phases),
            _ => SideBySide(phases),
        };
        return steps.OfType<DrPlanStep>();
    }

    /// <summary>The copy is recovered while the service runs. The service stops only for the cutover.</summary>
    private static IEnumerable<DrPlanStep?> SideBySide(PointInTimePhases phases) =>
    [
        .. phases.Prepare(),
        phases.RestoreBeside(),
        .. phases.Recover(),
        .. phases.ConfirmCutover(),
        phases.SaveCurrentPasswords(),
        .. phases.FinishRecovery(),
        .. PlanSteps.SideBySide([phases.StopCopy(), phases.CopyWalEarly()], [phases.Checkpoint()]),
        .. phases.StopForCutover(),
        .. phases.SwapData(),
        .. phases.StartService(),
        .. phases.BackUpAndVerify(),
        .. phases.Complete(),
    ];

    /// <summary>The service stops, and then the copy is recovered beside the old data.</summary>
    private static IEnumerable<DrPlanStep?> StopFirst(PointInTimePhases phases) =>
    [
        .. phases.Prepare(),
        phases.SaveCurrentPasswords(),
        .. phases.StopBeforeRestore(),
        phases.RestoreBeside(),
        .. phases.Recover(),
        phases.Examine(),
        .. phases.FinishRecovery(),
        phases.StopCopy(),
        .. phases.SwapData(),
        .. phases.StartService(),
        .. phases.BackUpAndVerify(),
        .. phases.Complete(),
    ];

    /// <summary>The service stops, and the backup overwrites the old data. No second copy needs disk space.</summary>
    private static IEnumerable<DrPlanStep?> InPlace(PointInTimePhases phases) =>
    [
        .. phases.Prepare(),
        phases.SaveCurrentPasswords(),
        .. phases.StopBeforeRestore(),
        phases.RestoreInPlace(),
        phases.LinkWalOfTarget(),
        .. phases.Recover(),
        phases.Examine(),
        .. phases.FinishRecovery(),
        phases.StopCopy(),
        .. phases.StartService(),
        .. phases.BackUpAndVerify(),
        .. phases.Complete(),
    ];

    // The run writes only to the recovered data, and checks its version once it has it. The rollback of an upgrade
    // changes the version. Otherwise it is that of the data in use, so a demand can be refused before anything stops.
    private static async Task<string?> FindUnknownSchemaAsync(
        DeploymentSession deployment, DeploymentState state, PointInTimeRequest request, CancellationToken cancellation)
    {
        if (state.Primary is not { } primary || request.LeaveZabbixStopped)
        {
            return null;
        }

        var node = deployment.Nodes.Get(primary.Name);
        var (version, _) = await DrException
            .TryAsync(() => ZabbixVersion.ReadAsync(deployment.Postgres, node, cancellation)).ConfigureAwait(false);
        if (version is null || version.Minor % 2 == 1 || ZabbixVersion.IsKnown(version))
        {
            return null;
        }

        const string Instead = "Or recover without -KeepHistory, -SuspendRetention and -HoldAlerts.";
        return request.KeepHistory || request.SuspendRetention || request.HoldAlerts
            ? throw ZabbixVersion.ZabbixVersionUnknown(node, version, Instead)
            : ZabbixVersion.WhyUnknown(version);
    }

    // ExaminedData.Note asks the same of the old data during the run. Without an answer, the run finds it out.
    private static async Task<bool> LacksTablesAsync(
        DeploymentSession deployment, DeploymentState state, CancellationToken cancellation)
    {
        const string Query = "SELECT oid::text FROM pg_class WHERE relname = 'items' AND relkind IN ('r', 'p')";
        if (state.Primary is not { } primary)
        {
            return false;
        }

        var (tables, failure) = await DrException.TryAsync(() => deployment.Postgres.ReadInAsync(
            deployment.Nodes.Get(primary.Name),
            null,
            (session, stop) => session.QueryAsync("Finding Zabbix's items", Query, row => row.GetString(0), stop),
            cancellation)).ConfigureAwait(false);
        return tables is [] || failure?.InnerException is DbException { SqlState: DatabaseMissing };
    }

    private static string[] LinkByHand(ServerToRecover target) => target.FormerWal is { } path
        ? [SafeText.Of($"In the last backup, pg_wal was a link to {path}. That folder is missing or unusable, so ")
            + "pg_wal is a folder on the volume of the data. To move it, stop PostgreSQL first."]
        : [];

    private static void RequireValid(DeploymentSession deployment, PointInTimeRequest request)
    {
        request.RequireFittingHistory();
        request.RequireConsistent();
        _ = (deployment.Postgres, deployment.PgBackRest);
        if (request.Target.AsTime > Clock.Now)
        {
            throw PointInTimeErrors.TargetInFuture(request.Target);
        }

        FencedNodes.RequireKnown(deployment.Topology, request.Fenced);
    }

    private static IEnumerable<DrObservation> Observe(PointInTimeRecovery recovery)
    {
        var (set, target) = (recovery.Path.Set, recovery.Target);
        var origin = $"repository {set.Repository}, of database {set.SystemIdentifier}, stopped at {set.LsnStop}";
        return
        [
            new(SetObserved, $"{set.Label} in {origin}"),
            new("timeline", recovery.Path.Timeline.ToString(CultureInfo.InvariantCulture)),
            .. recovery.Servers.Select(server => new DrObservation($"{server.Node.Name} PostgreSQL", server.Found)),
            .. recovery.UnknownSchema is { } why ? new DrObservation[] { new(SchemaObserved, why) } : [],
            .. recovery.Off.Select(node => new DrObservation(node.Name, "fenced by the operator; left out")),
            .. recovery.Path.Gap is { Hole: { } hole } ? new DrObservation[] { new("WAL gap", hole) } : [],
            new("recovered on", $"{target.Node.Name}, {target.DataDirectory}"),
            .. recovery.Servers.Where(server => server.Wal is not null)
                .Select(server => new DrObservation($"{server.Node.Name} pg_wal", SafeText.Of(server.Wal!.Path))),
        ];
    }
}
