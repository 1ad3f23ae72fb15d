using ZabbixDR.Engine.Etcd;

namespace ZabbixDR.Engine.Recovery.Steps.Etcd;

/// <summary>
/// A member whose minor version is below the cluster's does not start (etcdserver/cluster_util.go,
/// isCompatibleWithCluster). The cluster has the version of its oldest member.
/// </summary>
/// <param name="Node">The joining member's node.</param>
/// <param name="Installed">The output of <c>etcd --version</c> there; null if that failed.</param>
internal sealed record JoiningVersion(string Node, string? Installed)
{
    public static Task<JoiningVersion[]> ReadAsync(
        IEnumerable<MemberToRejoin> joining, CancellationToken cancellation) =>
        Task.WhenAll(joining.Select(async member =>
        {
            var command = new ObservingCommand(member.Config.Program, "--version");
            var said = await DrException.UnlessAbsentAsync(() => member.Node.RunAsync(command, cancellation))
                .ConfigureAwait(false);
            return new JoiningVersion(member.Node.Name, said?.Output);
        }));

    /// <summary>Throws if the etcd of a joining member is known to be too old.</summary>
    /// <exception cref="DrException"><c>EtcdTooOldToJoin</c>.</exception>
    public static void Require(IEnumerable<JoiningVersion> joining, IReadOnlyList<EtcdEndpoint> voters)
    {
        foreach (var (node, installed) in joining)
        {
            Require(node, installed, voters.Select(voter => voter.Version));
        }
    }

    /// <summary>Throws if the output of <c>etcd --version</c> shows a version below those that run.</summary>
    internal static void Require(string node, string? installed, IEnumerable<string?> running)
    {
        var own = EtcdVersions.Minor(installed?.Split('\n')[0].Split(' ')[^1]);
        if (own is not null && running.Select(EtcdVersions.Minor).Min() is { } cluster && own < cluster)
        {
            throw EtcdTooOldToJoin(node, own, cluster);
        }
    }

    /// <error>The node's version of etcd is too old to join the cluster.</error>
    private static DrException EtcdTooOldToJoin(string node, Version own, Version cluster) => DrException.Refusal(
        DrErrorKind.Precondition,
        node,
        "Preparing to join etcd",
        $"its etcd {own} cannot join a cluster of etcd {cluster}",
        $"Install etcd {cluster} there, and run the command again.");
}
