using ZabbixDR.Engine.Etcd;

namespace ZabbixDR.Engine.Recovery.Steps.Etcd;

/// <summary>
/// Finds etcd's leader. Changes of the member list are sent to it, since a follower may only report a timeout (3.5.16).
/// </summary>
internal static class EtcdLeader
{
    /// <summary>Finds the leader's node.</summary>
    /// <exception cref="DrException"><c>EtcdHasNoLeader</c>.</exception>
    public static async Task<string> FindAsync(
        EtcdCluster etcd, IReadOnlyList<string> voters, CancellationToken cancellation)
    {
        var looking = voters.Select(voter => etcd.LookAsync(voter, cancellation));
        var found = await Task.WhenAll(looking).ConfigureAwait(false);
        var leader = Array.Find(found, one => one is { IsLeader: true, State: EtcdEndpointState.Healthy });
        return leader?.Name ?? throw EtcdHasNoLeader(found);
    }

    /// <error>No etcd member is a healthy leader.</error>
    private static DrException EtcdHasNoLeader(EtcdEndpoint[] found)
    {
        var states = found.Select(one => $"{one.Name} is {one.State}" + (one.Reason is null ? "" : $" ({one.Reason})"));
        return DrException.Of(
            DrErrorKind.Unreachable,
            null,
            "Finding etcd's leader",
            string.Join("; ", states),
            "Find out why they are not healthy: systemctl status etcd on their nodes.");
    }
}
