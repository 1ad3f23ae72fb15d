using System.Globalization;
using ZabbixDR.Engine.Deployment;
using ZabbixDR.Engine.Nodes;
using ZabbixDR.Engine.PgBackRest.Restore;
using ZabbixDR.Engine.Postgres;
using ZabbixDR.Engine.Recovery.PointInTime.Steps;
using ZabbixDR.Engine.Recovery.Steps.Files;
using ZabbixDR.Engine.Recovery.Steps.Hosts;
using ZabbixDR.Engine.Recovery.Steps.Ids;
using ZabbixDR.Engine.Recovery.Steps.Patroni;
using ZabbixDR.Engine.Recovery.Steps.Postgres;
using ZabbixDR.Engine.Recovery.Steps.Zabbix;
using ZabbixDR.Engine.Runs;
using ZabbixDR.Engine.Runs.Fences;
using ZabbixDR.Engine.Runs.Plans;

namespace ZabbixDR.Engine.Recovery.PointInTime;

/// <summary>
/// Plans a point-in-time recovery of the PostgreSQL cluster. <see cref="Steps"/> has the procedure, in order.
/// </summary>
public static class PointInTimePlan
{
    /// <summary>The observation that names the backup set.</summary>
    internal const string SetObserved = "set";

    private const string ZabbixWouldWrite =
        "Its database is about to be replaced. Zabbix would write into it, or at best buffer its values.";
    private const string PatroniWouldStart =
        "This stops Patroni and its PostgreSQL. The primary stops last, since a standby would promote itself. "
            + "Nobody may start PostgreSQL on the old data.";
    private const string IsRecovered = "Its data is recovered, and PostgreSQL was shut down cleanly.";
    private const string NoUndo = "Cannot be undone: new writes are in the new timeline only. The old data is kept.";
    private const string PrimaryIsUp = "The primary is up. Zabbix does not need to wait for the backup.";
    private const string ReplicaCanFollow =
        "The primary is up on the new timeline. This server follows it and cannot become the primary.";

    /// <summary>
    /// Reads the state of the deployment and makes the plan. Refuses a recovery that cannot succeed. Changes nothing.
    /// </summary>
    /// <param name="deployment">The deployment.</param>
    /// <param name="request">The user's request.</param>
    /// <param name="cancellation">Cancels the operation.</param>
    /// <exception cref="DrException">
    /// <c>RecoveryTargetUnreachable</c>, <c>RecoveryPathAmbiguous</c>, <c>TargetInFuture</c>, <c>OtherDatabase</c>,
    /// <c>PrimaryUnknown</c>, <c>SeveralServersWrite</c>, <c>ClusterPaused</c>, <c>NotAServer</c>,
    /// <c>ServerNotFenced</c>, <c>DataDirectoryUnfit</c>, <c>DataRoomMissing</c>, <c>EtcdHasNoHealthyMember</c>,
    /// <c>PatroniConfigurationUnknown</c>, <c>SectionMissing</c>, <c>LockHeld</c>, and the errors of nodes and servers
    /// that do not answer.
    /// </exception>
    public static Task<DrPlan> MakeAsync(
        DeploymentSession deployment, PointInTimeRequest request, CancellationToken cancellation) =>
        MakeAsync(deployment, request, RunIdentity.NewId(Clock.Now), cancellation);

    /// <summary>Makes the plan for a given run id.</summary>
    internal static async Task<DrPlan> MakeAsync(
        DeploymentSession deployment, PointInTimeRequest request, string run, CancellationToken cancellation)
    {
        var found = await PointInTimeFound.FindAsync(deployment, request, run, cancellation).ConfigureAwait(false);
        DrPlanStep[] steps = [.. Steps(deployment, run, found)];
        var along = request.Timeline is { } timeline ? $" on timeline {timeline}" : "";
        return NewPlan.Of(deployment, run, request, $"Recover PostgreSQL to {request.Target}{along}", steps) with
        {
            Loses = found.Loss,
            Observed = [.. Observe(found)],
        };
    }

    /// <summary>The procedure: all steps, in order.</summary>
    internal static IEnumerable<DrPlanStep> Steps(DeploymentSession deployment, string run, PointInTimeFound found)
    {
        var (request, path, set) = (found.Request, found.Path, found.Path.Set);
        var (primary, target, zabbix) = (found.Primary, found.Target, found.Zabbix);
        var replicas = found.Servers.Where(server => server != target).ToList();
        var postgres = deployment.Topology.Postgres!;
        var server = Standalone(deployment, found);
        var configurationKey = ConfigurationToKeep.Key(deployment);
        var backupNode = RepositoryHost.Of(deployment, set.Repository) ?? target.Node;
        var chosen = request with { Set = set.Label, Repository = set.Repository, Timeline = path.Timeline };
        var waitForZabbix = zabbix.Count == 0 || request.LeaveZabbixStopped ? null : WaitForZabbix.Plan();
        var savePasswords = primary is null ? null : SavePasswords.Plan(target.Node, primary.Node, postgres, run);
        var saveInUse = primary is null ? null : SaveDataInUse.Plan(target, primary.Node, postgres);
        var serving = found.StopsFirst ? null : primary!.Node;
        var advanceIds = AdvanceIds.Plan(target, server, serving);
        IEnumerable<DrPlanStep?> steps =
        [
            // 1. Prepare, while everything runs.
            primary is null ? null : ArchiveCurrentWal.Plan(primary.Node, postgres, run) with { For = chosen },
            VerifyTargetReachable.Plan(request, path),
            SavePatroniConfiguration.Plan(target.Node, found.Member, configurationKey, found.Configuration, run),
            .. found.StopsFirst ? [savePasswords, .. Stop(found, postgres, saveInUse)] : Array.Empty<DrPlanStep?>(),

            // 2. Restore the backup beside the data in use, and recover it to the target. PostgreSQL runs there without
            //    Patroni and archiving. The user looks at the result.
            Restore(deployment, found, server),
            RecoverToTarget.Plan(target, server, request.Target),
            CheckRecoveredData.Plan(target, server, request.Target, set, postgres),
            found.StopsFirst
                ? ExamineRecoveredData.Plan(target, server, chosen)
                : ConfirmExchange.Plan(target, server, primary!.Node, chosen),
            found.StopsFirst ? null : VerifyPrimary(found, "verify-primary", SwitchBack(primary!.Node.Name)),
            found.StopsFirst ? null : savePasswords,
            EndRecovery.Plan(target, server),
            primary is null ? null : CarryPasswordsOver.Plan(target, server),
            PrepareRecoveredData.Plan(target, server, request, stopsZabbix: zabbix.Count > 0, primary: serving),
            advanceIds,
            StopStandaloneServer.Plan(target, server),

            // 3. Stop the service, and exchange the data.
            .. found.StopsFirst ? [] : Stop(found, postgres, advanceIds.Again()),
            request.InPlace ? null : MoveOldData(target, postgres),
            request.InPlace ? null : PutCopyInPlace.Plan(target),

            // 4. Start Patroni on the recovered server, which becomes the primary. From here on, there is no undo.
            replicas.Count == 0 ? null : VerifyServersStopped.Plan(target, replicas),
            found.Off.Count == 0 ? null : VerifyFenced(deployment, found.Off),
            UnfenceUnit.Plan(target.Node, target.Unit, IsRecovered) with { PointOfNoReturn = true },
            WaitForPrimary.Plan(target.Node, "its new timeline", path.Timeline, NoUndo),
            VerifyPatroniConfiguration.Plan(found.Member, configurationKey, found.Configuration),

            // 5. Start Zabbix, and Patroni on the replicas.
            .. zabbix.Select(DrPlanStep (server) => request.LeaveZabbixStopped
                ? LiftFence.Plan(server.Node, server.Unit)
                : UnfenceUnit.Plan(server.Node, server.Unit, PrimaryIsUp)),
            .. replicas.Select(
                server => UnfenceUnit.Plan(server.Node, server.Unit, ReplicaCanFollow) with { MayWait = true }),
            found.CommitsNeedStandby ? null : waitForZabbix,

            // 6. Back up the new timeline. Then wait for the replicas: one that must be rebuilt needs this backup.
            FinalSteps.BackUp(deployment, backupNode, set.Repository, set.DatabaseSize, run) with
            {
                MayFail = found.IsArchivingBroken,
            },
            .. replicas.Select(
                server => WaitForReplica.Plan(server.Node, target.Node, set.DatabaseSize) with { MayWait = true }),
            found.CommitsNeedStandby ? waitForZabbix : null,
            VerifyRecoveredData.Plan(target, postgres),
            CommitTestMessage.Plan([target.Node, .. replicas.Select(server => server.Node)], postgres, run),

            // 7. Carry the history over, while the service runs.
            request.KeepHistory ? KeepHistory.Plan(target, postgres.User, set, request.ExcludedItems) : null,
            .. FinalSteps.DeleteWorkFiles(target, backupNode),
        ];
        return steps.OfType<DrPlanStep>();
    }

    // Zabbix stops before its database, and its last ids are read in between. Patroni's primary stops last, or a
    // standby would promote itself.
    private static IEnumerable<DrPlanStep?> Stop(PointInTimeFound found, PostgresSettings postgres, DrPlanStep? readIds)
    {
        var (primary, run) = (found.Primary, found.Target.Run);
        return
        [
            .. PlanSteps.InParallel(
                found.Zabbix.Select(server => Fence(server.Node, server.Unit, run, ZabbixWouldWrite))),
            readIds,
            VerifyPrimary(found, "verify-primary-last", advice: null),
            .. found.Servers.OrderBy(server => server == primary)
                .Select(server => Fence(server.Node, server.Unit, run, PatroniWouldStart)),
            .. PlanSteps.InParallel(found.Servers.Select(server => StopLeftover(server, postgres))),
        ];
    }

    private static FenceUnit Fence(INode node, string unit, string run, string why) => FenceUnit.Plan(
        node,
        unit,
        run,
        why,
        "a point-in-time recovery is running. Resume-DrRun or Undo-DrRun removes this file.",
        "start it only after the old data is back in place");

    private static VerifyMembersFenced VerifyFenced(DeploymentSession deployment, IReadOnlyList<INode> off) =>
        VerifyMembersFenced.Plan(FencedNodes.Members(deployment, off)) with
        {
            Why = "A server there has the data that must be undone. It must not become the primary.",
        };

    // The run holds the lock, which keeps Invoke-PatroniSwitchover out.
    private static string SwitchBack(string primary) =>
        $"Nothing was stopped. Make {primary} the primary again (patronictl switchover --candidate {primary}), "
            + "and resume the run with Resume-DrRun. Or roll back with Undo-DrRun.";

    // The copy gets its new timeline at the end of its recovery. After a later failover, the cluster has the same one.
    private static VerifyPrimaryUnchanged? VerifyPrimary(PointInTimeFound found, string id, string? advice) =>
        found.Primary is { } first
            ? VerifyPrimaryUnchanged.Plan(
                id,
                first.ToReplace(),
                found.Servers.Select(server => server.ToReplace()),
                "After a failover since the plan was made, the run would stop the wrong server last, and recover it. "
                    + "Once all are stopped, none can fail over.") with
            {
                Advice = advice,
                NeedsPatroni = true,
            }
            : null;

    private static StopLeftoverServer StopLeftover(ServerToRecover server, PostgresSettings postgres) =>
        StopLeftoverServer.Plan(
            server.Node,
            server.DataDirectory,
            server.BinDirectory,
            postgres.User,
            "Patroni leaves PostgreSQL running if it is paused, or if its own stop was interrupted.");

    private static MoveDataAside MoveOldData(ServerToRecover target, PostgresSettings postgres) => MoveDataAside.Plan(
        target.Node,
        target.Unit,
        postgres.User,
        target.DataDirectory,
        target.AsidePath,
        target.AsideMark,
        "An undo needs the old data. Its WAL may also hold commits that are not archived. Nothing is deleted.");

    private static RestoreBackupSet Restore(
        DeploymentSession deployment, PointInTimeFound found, StandaloneServer server)
    {
        var (target, path, data) = (found.Target, found.Path, server.DataDirectory);
        var restore = deployment.PgBackRest.RestoreOn(target.Node).RestoreSet(
            path.Set, found.Request.Target, path.Timeline, data, withLinks: found.Request.InPlace);
        var command = found.Request.InPlace ? restore : RestoreCommands.AsCopy(restore, data);
        var step = RestoreBackupSet.Plan(target, data, server.Settings.User, command, path.Set);
        return (found.Request.InPlace ? step : step.SeededFrom(target.DataDirectory)) with
        {
            IsBackground = !found.StopsFirst,
            Leaves = found.Leaves,
            Destructive = found.Request.InPlace,
        };
    }

    private static StandaloneServer Standalone(DeploymentSession deployment, PointInTimeFound found)
    {
        var (target, request) = (found.Target, found.Request);
        var data = request.InPlace ? target.DataDirectory : target.CopyPath;

        // Without a target, it recovers to the end of the archive.
        var pause = request.Target.Kind == RecoveryTargetKind.Latest ? [] : StandaloneSettings.Pausing;
        var beside = found.StopsFirst ? [] : StandaloneSettings.Beside;
        return target.Standalone(deployment, found.Path.Set, data, !found.StopsFirst, [.. pause, .. beside]) with
        {
            IsBackground = !found.StopsFirst,
            Leaves = found.Leaves,
        };
    }

    private static IEnumerable<DrObservation> Observe(PointInTimeFound found)
    {
        var (set, target) = (found.Path.Set, found.Target);
        var origin = $"repository {set.Repository}, of database {set.SystemIdentifier}, stopped at {set.LsnStop}";
        return
        [
            new(SetObserved, $"{set.Label} in {origin}"),
            new("timeline", found.Path.Timeline.ToString(CultureInfo.InvariantCulture)),
            .. found.Servers.Select(server => new DrObservation($"{server.Node.Name} PostgreSQL", server.Found)),
            .. found.Off.Select(node => new DrObservation(node.Name, "fenced by the operator; left out")),
            new("recovered on", $"{target.Node.Name}, {target.DataDirectory}"),
            new("Patroni's configuration", $"{found.Configuration.Source}, SHA-256 {found.Configuration.Digest}"),
        ];
    }
}
