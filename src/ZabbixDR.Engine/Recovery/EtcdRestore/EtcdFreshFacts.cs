using ZabbixDR.Engine.Etcd;
using ZabbixDR.Engine.Etcd.Transport;
using ZabbixDR.Engine.Observation;
using ZabbixDR.Engine.Patroni;
using ZabbixDR.Engine.Recovery.Steps.Etcd;

namespace ZabbixDR.Engine.Recovery.EtcdRestore;

/// <summary>What a fresh etcd cluster needs to know beyond the state.</summary>
/// <param name="Content">The content of the snapshot; null if there is none.</param>
/// <param name="Members">The settings and tools of all members.</param>
/// <param name="Patronis">The units of all servers.</param>
/// <param name="Seed">The first data of the cluster, or why it cannot be made.</param>
/// <param name="Programs">The paths of etcd and etcdctl on the first member.</param>
internal sealed record EtcdFreshFacts(
    EtcdSnapshotCheck? Content,
    MemberToRestore[] Members,
    PatroniUnit[] Patronis,
    Fact<FreshSeed> Seed,
    (string Etcd, string Etcdctl) Programs)
{
    // The work files of the first data need space too. Without a snapshot, they start from an empty database.
    public const long LeastSize = 1024 * 1024;
    private const int Copies = 4;

    /// <summary>The keys outside Patroni's folder that etcd has now; null if no member is healthy.</summary>
    public IReadOnlyList<string>? OtherKeys { get; init; }

    /// <summary>Whether users, roles or passwords were changed after the snapshot was taken.</summary>
    public bool AreUsersOutdated { get; init; }

    /// <summary>Whether etcd lacks or refuses each Patroni's user. Its current users are then the damage.</summary>
    public bool IsPatroniLockedOut { get; init; }

    public PatroniAccess Access { get; init; } = new([]);

    /// <exception cref="DrException">Those of <see cref="EtcdFreshPlan"/>.</exception>
    public static async Task<EtcdFreshFacts> ReadAsync(
        DeploymentSession deployment,
        DeploymentState state,
        (SnapshotToRestore? File, EtcdSnapshotCheck? Content) snapshot,
        EtcdFreshRequest request,
        string run,
        CancellationToken cancellation)
    {
        var ((file, content), healthy) = (snapshot, state.HealthyEtcdMember());
        var size = Copies * Math.Max(LeastSize, file?.Size ?? 0);
        var members = await MembersToRestore.ReadAsync(deployment, size, run, cancellation).ConfigureAwait(false);
        var patronis = await PatroniUnit.ReadAsync(deployment, state, cancellation).ConfigureAwait(false);
        var servers = Array.ConvertAll(patronis, unit => unit.In(state));
        var first = RestoreLeader.Choose(state, servers, request.Leader)!
            .In(RestoreLeader.WithDatabases(state, servers));
        var seed = await DrException
            .TryAsync(() => FreshSeed.FindAsync(deployment, healthy, file, content, first, cancellation))
            .ConfigureAwait(false);
        var etcd = await FindAsync("etcd").ConfigureAwait(false);
        var etcdctl = await FindAsync("etcdctl").ConfigureAwait(false);
        var access = await PatroniAccess.ReadAsync(deployment, patronis, file, cancellation).ConfigureAwait(false);
        var facts = new EtcdFreshFacts(content, members, patronis, seed, (etcd, etcdctl)) { Access = access };
        if (healthy is null)
        {
            return facts;
        }

        var folder = DcsKeys.Folder(deployment.Patroni.Settings);
        var lost = await Task.WhenAll(access.Logins.Select(
            one => deployment.Etcd.WithAsync(healthy, member => IsLostAsync(member, one.Login), cancellation)))
            .ConfigureAwait(false);
        return facts with
        {
            IsPatroniLockedOut = lost.Length > 0 && !lost.Contains(false),
            AreUsersOutdated = content is not null
                && await CompareUsersAsync(deployment, healthy, content, cancellation).ConfigureAwait(false),
            OtherKeys = await deployment.Etcd
                .WithAsync(healthy, member => EtcdKeys.OutsideAsync(member, folder, cancellation), cancellation)
                .ConfigureAwait(false),
        };

        // An etcd that has started again without its data has no users, and so refuses nobody.
        async Task<bool> IsLostAsync(EtcdConnection member, EtcdLogin login) =>
            (await EtcdUsers.ReadAsync(member, cancellation).ConfigureAwait(false))?.Names.Contains(login.User) is false
            || await login.FindRefusalAsync(member, cancellation).ConfigureAwait(false) is not null;

        Task<string> FindAsync(string program) =>
            MembersToRestore.FindProgramAsync(members[0].Node, members[0].Config, cancellation, program);
    }

    private static async Task<bool> CompareUsersAsync(
        DeploymentSession deployment, string healthy, EtcdSnapshotCheck snapshot, CancellationToken cancellation)
    {
        var (revision, grants) = await deployment.Etcd
            .WithAsync(healthy, connection => EtcdUsers.ReadGrantsAsync(connection, cancellation), cancellation)
            .ConfigureAwait(false);
        var isOlder = revision > 0 && snapshot.AuthRevision is { } then && then != revision;
        return isOlder || !grants.SequenceEqual(snapshot.Grants, StringComparer.Ordinal);
    }
}
