using ZabbixDR.Engine.Patroni;
using ZabbixDR.Engine.Recovery.Steps.Etcd;

namespace ZabbixDR.Engine.Recovery.Everything;

/// <summary>The users of a new etcd cluster: the topology's, and Patroni's own.</summary>
/// <param name="Root">The topology's user, which must be root.</param>
/// <param name="Patroni">Patroni's user; null if it is the same one, or if Patroni uses a certificate.</param>
/// <param name="PatroniNode">The node whose Patroni configuration has that user's password.</param>
/// <param name="Folder">The folder of Patroni's keys.</param>
internal sealed record EtcdUsersToCreate(string Root, string? Patroni, string PatroniNode, string Folder)
{
    private const string RootUser = "root";

    /// <summary>The roles of Patroni's user; null for one with its name, which may use Patroni's folder.</summary>
    public IReadOnlyList<EtcdRoleToCreate>? Roles { get; init; }

    /// <summary>The same with the roles that Patroni's user has in a snapshot.</summary>
    public EtcdUsersToCreate WithRolesIn(IReadOnlyList<string> grants) =>
        this with { Roles = Patroni is null ? null : EtcdRoleToCreate.Of(Patroni, grants) };

    /// <summary>Throws if the topology's user cannot create others.</summary>
    /// <exception cref="DrException"><c>FreshNeedsPassword</c>, <c>FreshNeedsRoot</c>.</exception>
    public static void RequireRoot(EtcdSettings etcd)
    {
        if (etcd is { User: { } user, Password: null })
        {
            throw EtcdFreshErrors.FreshNeedsPassword(user);
        }

        if (etcd.User is not (null or RootUser))
        {
            throw EtcdFreshErrors.FreshNeedsRoot(etcd.User);
        }
    }

    /// <summary>Finds them; null if the topology has no user, and etcd needs no authentication.</summary>
    /// <exception cref="DrException">Those of reading Patroni's configuration on the node.</exception>
    public static async Task<EtcdUsersToCreate?> FindAsync(
        DeploymentSession deployment, INode node, CancellationToken cancellation)
    {
        if (deployment.Topology.Etcd!.User is not { } user)
        {
            return null;
        }

        var patroni = await deployment.SettingsOf(node, cancellation).PatroniAsync().ConfigureAwait(false);
        var own = patroni?.File.EtcdUser == user ? null : patroni?.File.EtcdUser;
        return new EtcdUsersToCreate(user, own, node.Name, DcsKeys.Folder(deployment.Patroni.Settings));
    }
}
