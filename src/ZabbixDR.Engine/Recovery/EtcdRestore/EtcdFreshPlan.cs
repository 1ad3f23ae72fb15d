using ZabbixDR.Engine.Observation;
using ZabbixDR.Engine.Patroni;
using ZabbixDR.Engine.Recovery.EtcdRestore.Steps;
using ZabbixDR.Engine.Recovery.Steps.Etcd;
using ZabbixDR.Engine.Recovery.Steps.Patroni;
using ZabbixDR.Engine.Recovery.Steps.Postgres;
using ZabbixDR.Engine.Recovery.Steps.Systemd;
using ZabbixDR.Engine.Runs.Plans;

namespace ZabbixDR.Engine.Recovery.EtcdRestore;

/// <summary>Plans a new, empty etcd cluster for Patroni. <see cref="Steps"/> has the procedure, in order.</summary>
public static class EtcdFreshPlan
{
    /// <summary>
    /// Reads the state of the deployment and makes the plan. Refuses a run that cannot succeed. Changes nothing.
    /// </summary>
    /// <param name="request">The user's request. Without a snapshot, the newest one is used.</param>
    /// <exception cref="DrException">
    /// <c>EtcdServesOthers</c>, <c>EtcdKeysUnknown</c>, <c>FreshNeedsSnapshot</c>, <c>SnapshotUsersOld</c>,
    /// <c>FreshNeedsPassword</c>, <c>FreshNeedsRoot</c>, <c>FreshNeedsPatroni</c>, <c>PatroniConfigurationUnknown</c>,
    /// and those of <see cref="EtcdRestorePlan"/>.
    /// </exception>
    public static Task<DrPlan> MakeAsync(
        DeploymentSession deployment, EtcdFreshRequest request, CancellationToken cancellation)
    {
        request = request with { Snapshot = request.Snapshot ?? FindNewestSnapshot(deployment) };
        return MakeAsync(deployment, request, RunIdentity.NewId(Clock.Now), cancellation);
    }

    /// <summary>Makes the plan for a given run id.</summary>
    internal static async Task<DrPlan> MakeAsync(
        DeploymentSession deployment, EtcdFreshRequest request, string run, CancellationToken cancellation)
    {
        if (deployment.Topology.Patroni is null)
        {
            throw EtcdFreshErrors.FreshNeedsPatroni(deployment.Topology.Path);
        }

        (SnapshotToRestore? File, EtcdSnapshotCheck? Content) snapshot = request.Snapshot is { } path
            ? await SnapshotToRestore.CheckAsync(path, request.Force, cancellation).ConfigureAwait(false)
            : default;
        var state = await EtcdRestorePlan.ReadStateAsync(deployment, cancellation).ConfigureAwait(false);
        RequireReplaceable(state, snapshot.Content, request.Accepted);
        var facts = await EtcdFreshFacts.ReadAsync(deployment, state, snapshot, request, run, cancellation)
            .ConfigureAwait(false);
        return Draft(deployment, state, facts, request, run).ToPlan(deployment, run, request);
    }

    /// <summary>Refuses a run that cannot succeed, or lists its steps.</summary>
    internal static PlanDraft Draft(
        DeploymentSession deployment, DeploymentState state, EtcdFreshFacts facts, EtcdFreshRequest request, string run)
    {
        var (content, members, accepted) = (facts.Content, facts.Members, request.Accepted);
        RequireReplaceable(state, content, accepted);
        if (facts is { AreUsersOutdated: true, IsPatroniLockedOut: false }
            && !accepted.HasFlag(EtcdRestoreRisks.OldUsers))
        {
            throw EtcdFreshErrors.SnapshotUsersOld(content!, state.HealthyEtcdMember()!);
        }

        var keys = RequireNoOtherKeys(DcsKeys.Folder(state.Topology.Patroni!), facts, request);
        var patronis = Array.ConvertAll(facts.Patronis, unit => unit.In(state));
        var seed = facts.Seed.Value;
        if (seed is { Source: { } file })
        {
            seed = seed with { PatroniUser = facts.Access.UserToRenew(seed) };
            facts.Access.Require(file, "Restore-EtcdSnapshot -Fresh", seed.PatroniUser);
        }

        if (content is not null)
        {
            SnapshotFit.Require(deployment, content, RestoreLeader.WithDatabases(state, patronis), accepted);
            SnapshotFit.RequireReadable(content, members[0].Node.Name, members[0].ToolVersion);
        }

        var leader = RestoreLeader.Choose(state, patronis, request.Leader)!;
        var first = leader.In(patronis);
        seed = seed ?? throw facts.Seed.Unknown!;
        var users = facts.AreUsersOutdated ? "changes of etcd's users, roles and passwords since the snapshot" : null;
        var losses = string.Join("; ", new[] { leader.Loses, users }.OfType<string>());
        var steps = Steps(deployment, run, seed, members, patronis, first, facts.Programs.Etcd, facts.Programs.Etcdctl);
        var draft = new PlanDraft("Create a fresh etcd cluster for Patroni", steps)
        {
            Loses = losses.Length > 0 ? losses : null,
            Observed =
            [
                new("etcd's keys", keys),
                new("users", seed.Origin),
                new("grants", string.Join("; ", seed.Grants.DefaultIfEmpty("none: authentication is off"))),
                new("Patroni's configuration", $"{seed.Configuration.Source}, SHA-256 {seed.Configuration.Digest}"),
                .. EtcdRestorePlan.ObserveNodes(state, members, patronis, first),
            ],
        };
        return draft with
        {
            Title = leader.AddTo(draft.Title),
            Steps = leader.AddTo(draft.Steps),
            Observed = [.. draft.Observed, .. leader.Observe(state.Leftovers)],
        };
    }

    /// <summary>The procedure: all steps, in order.</summary>
    /// <param name="seed">The first data of the cluster.</param>
    /// <param name="members">The members. The first data is made on the first of them.</param>
    /// <param name="patronis">All servers.</param>
    /// <param name="first">The server that will be the primary.</param>
    /// <param name="etcd">The path of etcd on the first member.</param>
    /// <param name="etcdctl">The path of etcdctl on the first member.</param>
    internal static DrPlanStep[] Steps(
        DeploymentSession deployment,
        string run,
        FreshSeed seed,
        MemberToRestore[] members,
        PatroniToReplace[] patronis,
        PatroniToReplace first,
        string etcd,
        string etcdctl)
    {
        var nodes = members.Select(member => member.Node.Name).ToList();
        var snapshot = new SnapshotToRestore(members[0].CopyPath, EtcdFreshFacts.LeastSize, "", HasChecksum: true);
        var bumps = Array.TrueForAll(members, member => member.CanBump);
        var standbys = patronis.Where(patroni => patroni != first).ToList();
        var servers = standbys.Prepend(first).Select(patroni => patroni.Node);
        IEnumerable<DrPlanStep?> steps =
        [
            // 1. Make the first data of the new cluster, beside the data in use. etcd still runs.
            seed.Source is null ? null : CopySnapshot.Plan(members[0], seed.Source),
            MakeSeed.Plan(members[0], seed, first.Node, etcd, etcdctl),
            .. members.Skip(1).Select(member => CopySeed.Plan(members[0], member)),
            .. members.Select(member => RestoreBeside.Plan(member, snapshot, run, bumps)),

            // 2. Freeze Patroni: the primary last, so that no standby can take over from it. PostgreSQL continues.
            .. standbys.Append(first).Select(patroni => FreezePatroni.Plan(patroni, first, run)),
            VerifyPrimaryUnchanged.Plan("primary-frozen", first, patronis),

            // 3. Stop etcd on all members, swap the data, and start etcd.
            .. members.Select(member => StopUnit.Plan(member.Node, member.Unit, EtcdRestorePlan.StopTogether)),
            .. members.Select(SwapMember.Plan),
            .. members.Select(member => StartUnit.Plan(member.Node, member.Unit, EtcdRestorePlan.StartTogether)),
            WaitForEtcd.Plan(nodes, seed.User is not null, seed.Users),
            seed.User is null ? null : VerifyEtcdGrants.Plan(nodes[0], seed.Grants),

            // 4. Replace the frozen Patroni processes: the primary first.
            VerifyPrimaryUnchanged.Plan("primary-unmoved", first, patronis),
            ReplacePatroni.Plan(first, leads: true, nodes[0]),
            .. standbys.Select(patroni => ReplacePatroni.Plan(patroni, leads: false)),
            CommitTestMessage.Plan(servers, deployment.Topology.Postgres!, run),
            VerifyPatroniConfiguration.Plan(nodes[0], ConfigurationToKeep.Key(deployment), seed.Configuration),

            // 5. Clean up. The old data stays.
            .. members.Select(DeleteWorkFiles.Plan),
        ];
        return [.. steps.OfType<DrPlanStep>()];
    }

    // While etcd answers, its users must be kept, and only a snapshot has their passwords.
    private static void RequireReplaceable(DeploymentState state, EtcdSnapshotCheck? content, EtcdRestoreRisks accepted)
    {
        state.RequireEtcdCredentials();
        state.RequireOneUsedEtcdCluster("Planning a fresh etcd cluster");
        EtcdRestorePlan.RequireAgreements(state, content, accepted);
        if (content is null && state.HealthyEtcdMember() is { } healthy)
        {
            throw EtcdFreshErrors.FreshNeedsSnapshot(healthy);
        }

        if (!accepted.HasFlag(EtcdRestoreRisks.LoginRefused))
        {
            EtcdAccess.RequireLogin(state);
        }
    }

    // A fresh cluster would lack the keys of other applications. Returns what was found, as the plan shows it.
    private static string RequireNoOtherKeys(string folder, EtcdFreshFacts facts, EtcdFreshRequest request)
    {
        var others = facts.OtherKeys ?? facts.Content?.Folders.Where(one => !IsIn($"{folder}/", one)).ToList();
        var place = facts.OtherKeys is null ? "the snapshot" : "etcd";
        return others switch
        {
            [] => $"in {place} all under {folder}",
            null when request.Force => "unknown: no member answers, and there is no snapshot",
            null => throw EtcdFreshErrors.EtcdKeysUnknown(folder),
            _ when request.Accepted.HasFlag(EtcdRestoreRisks.OtherKeysLost) =>
                $"in {place} others too, which the new cluster will not have: {Some(others)}",
            _ => throw EtcdFreshErrors.EtcdServesOthers(place, folder, Some(others)),
        };
    }

    private static bool IsIn(string prefix, string folder) => $"{folder}/".StartsWith(prefix, StringComparison.Ordinal);

    private static string Some(IReadOnlyList<string> names)
    {
        const int Enough = 3;
        return string.Join(", ", names.Take(Enough)) + (names.Count > Enough ? " and more" : "");
    }

    internal static string? FindNewestSnapshot(DeploymentSession deployment) =>
        deployment.Topology.Etcd?.SnapshotDirectory is { } folder && Directory.Exists(folder)
            ? deployment.Etcd.NewestSnapshotIn(folder)?.Path
            : null;
}
