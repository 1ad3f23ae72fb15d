using ZabbixDR.Engine.Deployment;
using ZabbixDR.Engine.Recovery.EtcdRestore.Steps;
using ZabbixDR.Engine.Recovery.Steps.Etcd;
using ZabbixDR.Engine.Recovery.Steps.Patroni;
using ZabbixDR.Engine.Recovery.Steps.Postgres;
using ZabbixDR.Engine.Recovery.Steps.Systemd;
using ZabbixDR.Engine.Runs;
using ZabbixDR.Engine.Runs.Plans;

namespace ZabbixDR.Engine.Recovery.EtcdRestore;

/// <summary>Plans a new, empty etcd cluster for Patroni. <see cref="Steps"/> has the procedure, in order.</summary>
public static class EtcdFreshPlan
{
    // The work files of the first data need space too. Without a snapshot, they start from an empty database.
    private const int Copies = 4;
    private const long LeastSize = 1024 * 1024;

    /// <summary>
    /// Reads the state of the deployment and makes the plan. Refuses a run that cannot succeed. Changes nothing.
    /// </summary>
    /// <param name="deployment">The deployment.</param>
    /// <param name="snapshot">
    /// The absolute path of the snapshot with the users, roles and passwords, on this machine; null for the newest one
    /// that is kept here, if any.
    /// </param>
    /// <param name="force">
    /// True to lose the keys of other applications than Patroni, to accept outdated users from the snapshot, or to
    /// continue without a snapshot.
    /// </param>
    /// <param name="cancellation">Cancels the operation.</param>
    /// <exception cref="DrException">
    /// <c>EtcdServesOthers</c>, <c>EtcdKeysUnknown</c>, <c>FreshNeedsSnapshot</c>, <c>SnapshotUsersOld</c>,
    /// <c>FreshNeedsPassword</c>, <c>FreshNeedsRoot</c>, <c>FreshNeedsPatroni</c>, <c>PatroniConfigurationUnknown</c>,
    /// and those of <see cref="EtcdRestorePlan"/>.
    /// </exception>
    public static Task<DrPlan> MakeAsync(
        DeploymentSession deployment, string? snapshot, bool force, CancellationToken cancellation)
    {
        var request = new EtcdFreshRequest(snapshot ?? FindNewestSnapshot(deployment), force);
        return MakeAsync(deployment, request, RunIdentity.NewId(Clock.Now), cancellation);
    }

    /// <summary>Makes the plan for a given run id.</summary>
    internal static async Task<DrPlan> MakeAsync(
        DeploymentSession deployment, EtcdFreshRequest request, string run, CancellationToken cancellation)
    {
        var (snapshot, force) = request;
        if (deployment.Topology.Patroni is null)
        {
            throw EtcdFreshErrors.FreshNeedsPatroni(deployment.Topology.Path);
        }

        var (file, content) = ((SnapshotToRestore?)null, (EtcdSnapshotCheck?)null);
        if (snapshot is not null)
        {
            (file, content) = await SnapshotToRestore.CheckAsync(snapshot, force, cancellation).ConfigureAwait(false);
        }

        var healthy = await FreshState.HealthyAsync(deployment, cancellation).ConfigureAwait(false);
        await RequireUsersAsync(deployment, healthy, content, force, cancellation).ConfigureAwait(false);
        var keys = await FreshState.RequireAloneAsync(deployment, healthy, content, force, cancellation)
            .ConfigureAwait(false);
        var size = Copies * Math.Max(LeastSize, file?.Size ?? 0);
        var members = await MembersToRestore.LookAsync(deployment, size, run, cancellation).ConfigureAwait(false);
        var patronis = await PatroniToReplace.LookAsync(deployment, cancellation).ConfigureAwait(false);
        if (content is not null)
        {
            SnapshotFit.Require(deployment, content, patronis, force);
            SnapshotFit.RequireReadable(content, members[0].Node.Name, members[0].ToolVersion);
        }

        var first = EtcdRestorePlan.First(patronis)!;
        var seed = await FreshSeed.FindAsync(deployment, healthy, file, content, first, cancellation)
            .ConfigureAwait(false);
        var (node, config) = (members[0].Node, members[0].Config);
        var etcd = await MembersToRestore.FindProgramAsync(node, config, cancellation, "etcd").ConfigureAwait(false);
        var etcdctl = await MembersToRestore.FindProgramAsync(node, config, cancellation, "etcdctl")
            .ConfigureAwait(false);
        var steps = Steps(deployment, run, seed, members, patronis, first, etcd, etcdctl);
        return NewPlan.Of(deployment, run, request, "Make etcd a fresh cluster for Patroni", steps) with
        {
            Loses = EtcdRestorePlan.Loss(patronis, first),
            Observed =
            [
                new("etcd's keys", keys),
                new("users", seed.Origin),
                new("grants", string.Join("; ", seed.Grants.DefaultIfEmpty("none: authentication is off"))),
                new("Patroni's configuration", $"{seed.Configuration.Source}, SHA-256 {seed.Configuration.Digest}"),
                .. EtcdRestorePlan.ObserveNodes(members, patronis, first),
            ],
        };
    }

    /// <summary>The procedure: all steps, in order.</summary>
    /// <param name="deployment">The deployment.</param>
    /// <param name="run">The run.</param>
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
        var snapshot = new SnapshotToRestore(members[0].CopyPath, LeastSize, "", HasChecksum: true);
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
            ReplacePatroni.Plan(first, leads: true),
            .. standbys.Select(patroni => ReplacePatroni.Plan(patroni, leads: false)),
            CommitTestMessage.Plan(servers, deployment.Topology.Postgres!, run),
            VerifyPatroniConfiguration.Plan(nodes[0], ConfigurationToKeep.Key(deployment), seed.Configuration),

            // 5. Clean up. The old data stays.
            .. members.Select(DeleteWorkFiles.Plan),
        ];
        return [.. steps.OfType<DrPlanStep>()];
    }

    // While etcd answers, the snapshot must have its current users.
    private static async Task RequireUsersAsync(
        DeploymentSession deployment,
        string? healthy,
        EtcdSnapshotCheck? content,
        bool force,
        CancellationToken cancellation)
    {
        if (content is null && healthy is not null)
        {
            throw EtcdFreshErrors.FreshNeedsSnapshot(healthy);
        }

        if (!force)
        {
            await EtcdAccess.RequireAsync(deployment, key: null, cancellation).ConfigureAwait(false);
        }

        if (!force && content is not null && healthy is not null)
        {
            await FreshState.RequireSameUsersAsync(deployment, healthy, content, cancellation).ConfigureAwait(false);
        }
    }

    private static string? FindNewestSnapshot(DeploymentSession deployment) =>
        deployment.Topology.Etcd?.SnapshotDirectory is { } folder && Directory.Exists(folder)
            ? deployment.Etcd.NewestSnapshotIn(folder)?.Path
            : null;
}
