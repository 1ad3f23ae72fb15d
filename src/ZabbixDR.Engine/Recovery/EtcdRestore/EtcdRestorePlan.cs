using ZabbixDR.Engine.Observation;
using ZabbixDR.Engine.Observation.Drift;
using ZabbixDR.Engine.Patroni;
using ZabbixDR.Engine.Recovery.EtcdRestore.Steps;
using ZabbixDR.Engine.Recovery.Steps.Etcd;
using ZabbixDR.Engine.Recovery.Steps.Patroni;
using ZabbixDR.Engine.Recovery.Steps.Postgres;
using ZabbixDR.Engine.Recovery.Steps.Systemd;
using ZabbixDR.Engine.Runs.Plans;

namespace ZabbixDR.Engine.Recovery.EtcdRestore;

/// <summary>
/// Plans the restore of the etcd cluster from a snapshot. <see cref="Steps"/> has the procedure, in order.
/// </summary>
public static class EtcdRestorePlan
{
    /// <summary>The reason that plans show for stopping all members.</summary>
    internal const string StopTogether =
        "All members stop before any is restarted: the old and the restored cluster must not communicate.";

    /// <summary>The reason that plans show for starting each member without waiting for it.</summary>
    internal const string StartTogether =
        "The members start without waiting for each other: none is ready until a majority is running.";

    /// <summary>
    /// Reads the state of the deployment and makes the plan. Refuses a restore that cannot succeed. Changes nothing.
    /// </summary>
    /// <param name="request">The user's request.</param>
    /// <exception cref="DrException">
    /// <c>SnapshotNotRestorable</c>, <c>SnapshotOfAnotherCluster</c>, <c>SnapshotWithoutAuth</c>,
    /// <c>SnapshotOfNewerEtcd</c>, <c>SnapshotWithoutUser</c>, <c>EtcdRefusesUs</c>, <c>EtcdPermissionDenied</c>,
    /// <c>EtcdMembersDiffer</c>, <c>EtcdToolMissing</c>, <c>EtcdRoomMissing</c>, <c>EtcdDataIsMountPoint</c>,
    /// <c>WatchdogArmed</c>, <c>SeveralServersWrite</c>, <c>PostgresUnknown</c>, <c>NewestDataUnclear</c>,
    /// <c>ServerCannotLead</c>, <c>EtcdSplit</c>, and the errors of nodes and servers that do not answer.
    /// </exception>
    public static Task<DrPlan> MakeAsync(
        DeploymentSession deployment, EtcdRestoreRequest request, CancellationToken cancellation) =>
        MakeAsync(deployment, request, RunIdentity.NewId(Clock.Now), cancellation);

    /// <summary>Makes the plan for a given run id.</summary>
    internal static async Task<DrPlan> MakeAsync(
        DeploymentSession deployment, EtcdRestoreRequest request, string run, CancellationToken cancellation)
    {
        var snapshot = await SnapshotToRestore.CheckAsync(request.Snapshot, request.Force, cancellation)
            .ConfigureAwait(false);
        var state = await ReadStateAsync(deployment, cancellation).ConfigureAwait(false);
        var facts = await EtcdRestoreFacts.ReadAsync(deployment, state, snapshot, run, cancellation)
            .ConfigureAwait(false);
        return Draft(deployment, state, facts, request, run).ToPlan(deployment, run, request);
    }

    /// <summary>Makes the plan from a state with etcd and the servers' roles that was read already.</summary>
    internal static async Task<DrPlan> MakeAsync(
        DeploymentSession deployment, DeploymentState state, EtcdRestoreRequest request, CancellationToken cancellation)
    {
        var run = RunIdentity.NewId(Clock.Now);
        state = await RestoreLeader.MeasureAsync(deployment, state, cancellation).ConfigureAwait(false);
        var snapshot = await SnapshotToRestore.CheckAsync(request.Snapshot, request.Force, cancellation)
            .ConfigureAwait(false);
        var facts = await EtcdRestoreFacts.ReadAsync(deployment, state, snapshot, run, cancellation)
            .ConfigureAwait(false);
        return Draft(deployment, state, facts, request, run).ToPlan(deployment, run, request);
    }

    /// <summary>Reads the parts of the state that a plan needs to replace etcd's data.</summary>
    /// <exception cref="DrException"><c>SectionMissing</c>.</exception>
    internal static async Task<DeploymentState> ReadStateAsync(
        DeploymentSession deployment, CancellationToken cancellation)
    {
        _ = deployment.Etcd;
        var parts = StateParts.Etcd | PatroniUnit.PartsFor(deployment);
        var state = await ReadNodeSettings.WithStateAsync(deployment, parts, cancellation).ConfigureAwait(false);
        return await RestoreLeader.MeasureAsync(deployment, state, cancellation).ConfigureAwait(false);
    }

    /// <summary>Refuses a restore that cannot succeed, or lists its steps.</summary>
    internal static PlanDraft Draft(
        DeploymentSession deployment,
        DeploymentState state,
        EtcdRestoreFacts facts,
        EtcdRestoreRequest request,
        string run)
    {
        var (file, content, members, units) = facts;
        state.RequireEtcdCredentials();
        state.RequireOneUsedEtcdCluster("Planning the restore of etcd");
        RequireAgreements(state, content, request.Accepted);
        var patronis = Array.ConvertAll(units, unit => unit.In(state));
        SnapshotFit.Require(deployment, content, RestoreLeader.WithDatabases(state, patronis), request.Accepted);
        Array.ForEach(members, member => SnapshotFit.RequireReadable(content, member.Node.Name, member.ToolVersion));
        var needsLogin = !request.Accepted.HasFlag(EtcdRestoreRisks.LoginRefused);
        if (needsLogin)
        {
            EtcdAccess.RequireLogin(state);
        }

        // A mistyped password fits no snapshot either. So the running etcd is heard before the snapshot is blamed.
        facts.Access.Require(file, "Restore-EtcdSnapshot");
        var leader = needsLogin && facts.DeletionRefused is { } refusal
            ? throw refusal
            : RestoreLeader.Choose(state, patronis, request.Leader);
        var first = leader?.In(patronis);
        var own = state.Topology.Patroni is { } settings ? DcsKeys.Folder(settings) : null;
        var others = OtherClusters.Loss(own, content.Patroni.Select(scope => scope.Path), facts.Keys);
        var losses = string.Join("; ", new[] { leader?.Loses, others }.OfType<string>());
        var steps = Steps(deployment, run, file, content, members, patronis, first)
            .Where(step => !request.RestoresConfiguration || step is not KeepPatroniConfiguration);
        var draft = new PlanDraft($"Restore etcd from {Path.GetFileName(file.Path)}", [.. steps])
        {
            Loses = losses.Length > 0 ? losses : null,
            Observed = [.. ObserveSnapshot(own, file, content), .. ObserveNodes(state, members, patronis, first)],
        };
        return leader is null ? draft : draft with
        {
            Title = leader.AddTo(draft.Title),
            Steps = leader.AddTo(draft.Steps),
            Observed = [.. draft.Observed, .. leader.Observe(state.Leftovers)],
        };
    }

    /// <summary>The procedure: all steps, in order.</summary>
    /// <param name="file">The snapshot.</param>
    /// <param name="content">The content of the snapshot.</param>
    /// <param name="members">The members of etcd.</param>
    /// <param name="patronis">All PostgreSQL servers; none if the topology has no Patroni.</param>
    /// <param name="first">The server that will be the primary; null if the topology has no Patroni.</param>
    internal static IEnumerable<DrPlanStep> Steps(
        DeploymentSession deployment,
        string run,
        SnapshotToRestore file,
        EtcdSnapshotCheck content,
        MemberToRestore[] members,
        PatroniToReplace[] patronis,
        PatroniToReplace? first)
    {
        var nodes = members.Select(member => member.Node.Name).ToList();
        var bumps = Array.TrueForAll(members, member => member.CanBump);
        var primaryFirst = patronis.OrderByDescending(patroni => patroni == first).ToList();
        var primaryLast = patronis.OrderBy(patroni => patroni == first);
        var servers = primaryFirst.Select(patroni => patroni.Node);
        IEnumerable<DrPlanStep?> steps =
        [
            // 1. Restore the snapshot on each member, beside the data in use. etcd still runs.
            .. members.Select(member => CopySnapshot.Plan(member, file)),
            .. members.Select(member => RestoreBeside.Plan(member, file, run, bumps)),

            // 2. Freeze Patroni: the primary last, so that no standby can take over from it. PostgreSQL continues.
            .. primaryLast.Select(patroni => FreezePatroni.Plan(patroni, first, run)),
            first is null ? null : VerifyPrimaryUnchanged.Plan("primary-frozen", first, patronis),

            // 3. Stop etcd on all members, swap the data, and start etcd.
            .. members.Select(member => StopUnit.Plan(member.Node, member.Unit, StopTogether)),
            .. members.Select(SwapMember.Plan),
            .. members.Select(member => StartUnit.Plan(member.Node, member.Unit, StartTogether)),
            WaitForEtcd.Plan(nodes, content.AuthEnabled is true, content.Users),
            first is null ? null : KeepPatroniConfiguration.Plan(first.Node, nodes[0]),

            // 4. Replace the frozen Patroni processes: the primary first. It becomes the leader again.
            first is null ? null : VerifyPrimaryUnchanged.Plan("primary-unmoved", first, patronis),
            first is null ? null : DeleteLeaderKey.Plan(nodes[0], LeaderKey(deployment), first.Node.Name),
            .. primaryFirst.Select(patroni => ReplacePatroni.Plan(patroni, leads: patroni == first, nodes[0])),
            first is null ? null : CommitTestMessage.Plan(servers, deployment.Topology.Postgres!, run),

            // 5. Clean up. The old data stays.
            .. members.Select(DeleteWorkFiles.Plan),
        ];
        return steps.OfType<DrPlanStep>();
    }

    /// <summary>
    /// A Patroni that the run does not freeze could take the leader lock in the new etcd, and a member of etcd that it
    /// does not stop would keep the old data. Without a quorum, neither can be removed, and their records may be old.
    /// </summary>
    /// <exception cref="DrException"><c>TopologyDiffers</c>.</exception>
    internal static void RequireAgreements(
        DeploymentState state, EtcdSnapshotCheck? snapshot, EtcdRestoreRisks accepted)
    {
        var recorded = accepted.HasFlag(EtcdRestoreRisks.OtherDeployment) ? Agreement.None : Agreement.PatroniMembers;
        var running = state.Etcd.HasQuorum is true ? Agreement.PatroniMembers | Agreement.EtcdMembers : recorded;
        state.With(state.Descriptions with { Snapshot = snapshot }).Drift.Require(new(running, Backup: recorded));
    }

    /// <summary>The key in etcd that names Patroni's leader.</summary>
    internal static string LeaderKey(DeploymentSession deployment) =>
        $"{DcsKeys.Folder(deployment.Patroni.Settings)}/leader";

    /// <summary>The state of the nodes, as the plan shows it.</summary>
    internal static IEnumerable<DrObservation> ObserveNodes(
        DeploymentState state, MemberToRestore[] members, PatroniToReplace[] patronis, PatroniToReplace? first)
    {
        foreach (var member in members)
        {
            var (config, tool) = (member.Config, $"{member.Tool} {member.ToolVersion}");
            var running = Describe(state.Etcd.All.First(one => one.Name == member.Node.Name).Endpoint);
            var found = $"{config.Name}, {config.DataDirectory}, user {config.User}, {tool}, {running}";
            yield return new($"{member.Node.Name} etcd", found);
        }

        foreach (var patroni in patronis)
        {
            yield return new($"{patroni.Node.Name} PostgreSQL", patroni.Found);
        }

        if (first is not null)
        {
            yield return new("first", first.Node.Name);
        }
    }

    private static string Describe(EtcdEndpoint endpoint) => endpoint switch
    {
        { Version: null } => "etcd does not answer",
        { ClusterId: null } => $"etcd {endpoint.Version}, which does not name its cluster without a login",
        _ => $"etcd {endpoint.Version} of cluster {endpoint.ClusterId}",
    };

    private static IEnumerable<DrObservation> ObserveSnapshot(
        string? folder, SnapshotToRestore file, EtcdSnapshotCheck content)
    {
        var size = $"revision {content.Revision}, {content.TotalKeys} keys";
        yield return new("snapshot", $"{file.Path}, SHA-256 {file.Sha256}, {size}");
        foreach (var scope in content.Patroni.Where(scope => scope.Path == folder))
        {
            var standbys = string.Join(", ", scope.SyncStandbys.DefaultIfEmpty("none"));
            var state = $"database {scope.SystemIdentifier}, leader {scope.Leader ?? "none"}, sync standby {standbys}";
            yield return new("Patroni in the snapshot", state);
        }
    }
}
