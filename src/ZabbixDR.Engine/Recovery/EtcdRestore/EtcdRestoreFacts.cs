using ZabbixDR.Engine.Etcd;
using ZabbixDR.Engine.Observation;
using ZabbixDR.Engine.Recovery.Steps.Etcd;

namespace ZabbixDR.Engine.Recovery.EtcdRestore;

/// <summary>What the restore of a snapshot needs to know beyond the state.</summary>
/// <param name="File">The snapshot.</param>
/// <param name="Members">The settings and tools of all members.</param>
/// <param name="Patronis">The units of all servers; none if the topology has no Patroni.</param>
internal sealed record EtcdRestoreFacts(
    SnapshotToRestore File, EtcdSnapshotCheck Content, MemberToRestore[] Members, PatroniUnit[] Patronis)
{
    private static readonly TimeSpan s_listing = TimeSpan.FromSeconds(3);

    /// <summary>Why our login may not delete the leader key; null if it may, or if that was not tried.</summary>
    public DrException? DeletionRefused { get; init; }

    /// <summary>The keys that etcd has now; none if it does not answer, as is usual before a restore.</summary>
    public IReadOnlyList<string> Keys { get; init; } = [];

    public PatroniAccess Access { get; init; } = new([]);

    /// <exception cref="DrException">Those of <see cref="EtcdRestorePlan"/>.</exception>
    public static async Task<EtcdRestoreFacts> ReadAsync(
        DeploymentSession deployment,
        DeploymentState state,
        (SnapshotToRestore File, EtcdSnapshotCheck Content) snapshot,
        string run,
        CancellationToken cancellation)
    {
        // The copy of the snapshot and the restored database.
        var size = 2 * snapshot.File.Size;
        var members = await MembersToRestore.ReadAsync(deployment, size, run, cancellation).ConfigureAwait(false);
        var patronis = await PatroniUnit.ReadAsync(deployment, state, cancellation).ConfigureAwait(false);
        var facts = new EtcdRestoreFacts(snapshot.File, snapshot.Content, members, patronis)
        {
            Access = await PatroniAccess.ReadAsync(deployment, patronis, snapshot.File, cancellation)
                .ConfigureAwait(false),
        };
        if (state.HealthyEtcdMember() is not { } healthy)
        {
            return facts;
        }

        var refusal = patronis.Length == 0
            ? null
            : await TryDeletionAsync(deployment, healthy, cancellation).ConfigureAwait(false);
        using var deadline = new Deadline(deployment.Limits().Scale(s_listing), cancellation);
        var keys = await deadline.AskAsync(
            null,
            "Listing etcd's keys",
            stop => deployment.Etcd.WithAsync(healthy, etcd => EtcdKeys.AllAsync(etcd, stop), stop))
            .ConfigureAwait(false);
        return facts with { DeletionRefused = refusal, Keys = [.. keys.Value ?? []] };
    }

    private static async Task<DrException?> TryDeletionAsync(
        DeploymentSession deployment, string member, CancellationToken cancellation)
    {
        var key = EtcdRestorePlan.LeaderKey(deployment);
        var trial = () => deployment.Etcd.WithAsync(
            member,
            async etcd =>
            {
                await EtcdKeys.RequireDeletableAsync(etcd, key, cancellation).ConfigureAwait(false);
                return key;
            },
            cancellation);
        return (await DrException.TryAsync(trial).ConfigureAwait(false)).Failure;
    }
}
