using ZabbixDR.Engine.Patroni;

namespace ZabbixDR.Engine.Cluster;

/// <summary>A member of the Patroni cluster with the node that it runs on.</summary>
/// <param name="Member">The member, as last read.</param>
public sealed record PatroniTarget(PatroniMember Member, INode Node)
{
    private static readonly TimeSpan s_pause = TimeSpan.FromMilliseconds(500);

    /// <summary>True where the DCS or the member itself says that it is the leader.</summary>
    public bool Leads => Member.IsPrimary || Member.Role is PatroniRole.Leader or PatroniRole.StandbyLeader;

    /// <summary>Finds the member with that name, and its node.</summary>
    /// <exception cref="DrException"><c>PatroniMemberUnknown</c>.</exception>
    public static PatroniTarget Of(DeploymentSession deployment, PatroniCluster cluster, string name)
    {
        var found = cluster.Members.FirstOrDefault(
            member => string.Equals(member.Name, name, StringComparison.OrdinalIgnoreCase));
        return found is not null && deployment.Patroni.Nodes.FirstOrDefault(
            node => node.Name == found.Name || node.Definition.Address == found.Host) is { } node
            ? new PatroniTarget(found, node)
            : throw PatroniMemberUnknown(cluster, name);
    }

    /// <summary>Polls the member's status until it is sufficient. A failed request is reported and repeated.</summary>
    /// <returns>That status; null where the time limit has passed.</returns>
    public static async Task<PatroniStatus?> UntilAsync(
        PatroniClient patroni,
        INode node,
        Func<PatroniStatus, Task<bool>> isEnough,
        TimeSpan limit,
        Action<string> report,
        CancellationToken cancellation)
    {
        return await Poll.UpTo(s_pause).For(limit).UntilAsync(ReadAsync, status => status is not null, cancellation)
            .ConfigureAwait(false);

        async Task<PatroniStatus?> ReadAsync()
        {
            var (status, failure) = await DrException.TryAsync(() => patroni.GetStatusAsync(node, cancellation))
                .ConfigureAwait(false);
            if (status is not null && await isEnough(status).ConfigureAwait(false))
            {
                return status;
            }

            report(status is null ? failure!.Message : $"{node.Name}: {status.RoleWord}, {status.StateWord}");
            return null;
        }
    }

    /// <summary>True where PostgreSQL on the node itself reports that it receives a stream.</summary>
    public static async Task<bool> IsStreamingAsync(
        DeploymentSession deployment, INode node, CancellationToken cancellation)
    {
        try
        {
            var receiver = await deployment.Postgres.GetReceiverAsync(node, cancellation).ConfigureAwait(false);
            return receiver is { Status: "streaming" };
        }
        catch (DrException)
        {
            return false;
        }
    }

    /// <summary>The error for a name that no member has.</summary>
    /// <error>No member with this name is in both the Patroni cluster and the topology.</error>
    public static DrException PatroniMemberUnknown(PatroniCluster cluster, string name) => DrException.Of(
        DrErrorKind.NotFound,
        null,
        $"Looking for the member {name} of {cluster.Scope}",
        "no member with that name is in the cluster and in the topology",
        $"The cluster's members are: {string.Join(", ", cluster.Members.Select(member => member.Name))}.");
}
