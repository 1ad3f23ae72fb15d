using System.Net;
using ZabbixDR.Engine.Nodes.Probes;

namespace ZabbixDR.Engine.Backups;

/// <summary>
/// Finds the node that a pgN-host or repoN-host means. With TLS, that is the name in a certificate, while the topology
/// often has an IP address.
/// </summary>
internal static class HostNames
{
    private static readonly TimeSpan s_limit = TimeSpan.FromSeconds(10);

    /// <summary>The node, as the one with that option resolves it; null if it is none of the candidates.</summary>
    public static async Task<INode?> FindAsync(
        INode user, string host, IReadOnlyList<INode> candidates, CancellationToken cancellation)
    {
        if (candidates.FirstOrDefault(node => Is(node.Definition.Address, host)) is { } same)
        {
            return same;
        }

        var names = candidates.Select(node => node.SshEndpoint?.Address ?? node.Definition.Address).Append(host);
        var resolved = await Task.WhenAll(names.Select(name => NameLookup.ReadAsync(user, name, s_limit, cancellation)))
            .ConfigureAwait(false);
        var label = IPAddress.TryParse(host, out _) ? host : host.Split('.')[0];
        return Sharing(resolved)
            ?? candidates.FirstOrDefault(node => Is(node.Name, host) || Is(node.Name, label))
            ?? Sharing(await Task.WhenAll(candidates.Select(ReadAddressesAsync)).ConfigureAwait(false));

        INode? Sharing(string[][] addresses) =>
            candidates.Where((_, index) => addresses[index].Intersect(resolved[^1]).Any()).FirstOrDefault();

        // Backups may have a network of their own. A node that cannot tell is not taken for the one that is meant.
        async Task<string[]> ReadAddressesAsync(INode node)
        {
            var list = new ObservingCommand("hostname", "-I") { IsSteady = true, TimeLimit = s_limit };
            var (own, _) = await DrException.TryAsync(() => node.RunAsync(list, cancellation)).ConfigureAwait(false);
            return own?.Output.Split() ?? [];
        }
    }

    private static bool Is(string one, string other) => one.Equals(other, StringComparison.OrdinalIgnoreCase);
}
