using System.Text.RegularExpressions;
using ZabbixDR.Engine.Nodes;
using ZabbixDR.Engine.Recovery.EtcdQuorum;

namespace ZabbixDR.Engine.Recovery.Site;

/// <summary>
/// A member whose minor version is below the cluster's does not start (etcdserver/cluster_util.go,
/// isCompatibleWithCluster). The cluster has the version of its oldest member.
/// </summary>
internal static partial class JoiningVersion
{
    /// <summary>Throws if a host's etcd is known to be too old.</summary>
    /// <exception cref="DrException"><c>HostsNotPrepared</c>.</exception>
    public static async Task RequireAsync(
        MemberToRejoin member, IEnumerable<EtcdEndpoint> voters, CancellationToken cancellation)
    {
        var command = new ObservingCommand(member.Config.Program, "--version");
        var (said, _) = await DrException.TryAsync(() => member.Node.RunAsync(command, cancellation))
            .ConfigureAwait(false);
        if (Lacking(said?.Output, voters.Select(voter => voter.Version)) is { } lacking)
        {
            throw SiteErrors.HostsNotPrepared(member.Node.Name, lacking);
        }
    }

    /// <summary>What the host lacks, in words; null if nothing is known against it.</summary>
    internal static string? Lacking(string? installed, IEnumerable<string?> running) =>
        (Minor(installed), running.Select(Minor).Min()) is ({ } own, { } cluster) && own < cluster
            ? $"etcd {cluster}: its etcd {own} cannot join the cluster"
            : null;

    private static Version? Minor(string? text) =>
        Number().Match(text ?? "") is { Success: true } found ? Version.Parse(found.Groups[1].Value) : null;

    [GeneratedRegex(@"^(?:etcd Version: )?([0-9]{1,3}\.[0-9]{1,3})\.")]
    private static partial Regex Number();
}
