using System.Collections.Concurrent;
using System.Net;
using ZabbixDR.Engine.Nodes.Probes;

namespace ZabbixDR.Engine.Setup;

/// <summary>The SSH connections of a discovery, to hosts that no topology names yet.</summary>
internal sealed class DiscoveredHosts(DiscoveryRequest request, SessionAccess session) : IAsyncDisposable
{
    private readonly ConcurrentDictionary<(string Address, int? Port), NodeSet> _sets = new();
    private readonly ConcurrentDictionary<string, Task<INode>> _reached = new(StringComparer.Ordinal);

    /// <summary>The node that the user named.</summary>
    public INode First => At(request.Address, request.SshPort);

    /// <summary>Whether a text can be the address of another host.</summary>
    public static bool IsRemote(string address) => IPAddress.TryParse(address, out var parsed)
        ? !IPAddress.IsLoopback(parsed) && !parsed.Equals(IPAddress.Any) && !parsed.Equals(IPAddress.IPv6Any)
        : SafeName.Is(address) && address.Split('.')[0] is not ("localhost" or "local");

    /// <summary>The first part of a host's own name; null if it has none, and calls itself localhost.</summary>
    /// <exception cref="DrException">Those of <see cref="INode"/>.</exception>
    public static async Task<string?> ReadNameAsync(INode node, CancellationToken cancellation)
    {
        var name = (await node.RunAsync(new("uname", "-n"), cancellation).ConfigureAwait(false)).Output.Trim();
        return IsRemote(name) ? name.Split('.')[0] : null;
    }

    /// <summary>Tries sudo on the first node. Without it, each later question would fail, or find nothing.</summary>
    /// <exception cref="DrException">Those of <see cref="INode"/>.</exception>
    public async Task RequireSudoAsync(string user, CancellationToken cancellation)
    {
        try
        {
            await First.RunAsync(new ObservingCommand("true") { User = user }, cancellation).ConfigureAwait(false);
        }
        catch (DrException failure) when (NodeErrors.IsBecomeRefused(failure))
        {
            throw NodeErrors.AsBeforeTopology(failure, request.Access);
        }
    }

    /// <summary>Logs in to a host: at the first node's SSH port, or else at the default one.</summary>
    /// <exception cref="DrException">Those of <see cref="INode"/>.</exception>
    public Task<INode> ReachAsync(string address, CancellationToken cancellation) =>
        _reached.GetOrAdd(address, _ => LogInAsync(address, cancellation));

    /// <summary>The IP address of a name, as the first node resolves it; the name itself if it does not.</summary>
    /// <exception cref="DrException">Those of <see cref="INode"/>.</exception>
    public async Task<string> ResolveAsync(string address, CancellationToken cancellation) =>
        (await NameLookup.ReadAsync(First, address, TimeSpan.FromSeconds(30), cancellation).ConfigureAwait(false))
            .FirstOrDefault(IsRemote, address);

    /// <summary>Finds the first host that SSH reaches, by name or by IP address, and that is the wanted one.</summary>
    /// <returns>The host; or else the first failure, if there was one.</returns>
    public async Task<(INode? Node, DrException? Failure)> FindAsync(
        IEnumerable<string> addresses, Func<INode, Task<bool>> isWanted, CancellationToken cancellation)
    {
        DrException? first = null;
        foreach (var name in addresses.Where(IsRemote).Distinct())
        {
            string[] forms = [name, await ResolveAsync(name, cancellation).ConfigureAwait(false)];
            foreach (var address in forms.Distinct())
            {
                try
                {
                    var node = await ReachAsync(address, cancellation).ConfigureAwait(false);
                    if (await isWanted(node).ConfigureAwait(false))
                    {
                        return (node, null);
                    }
                }
                catch (DrException failure)
                {
                    first ??= failure;
                }
            }
        }

        return (null, first);
    }

    public async ValueTask DisposeAsync()
    {
        foreach (var set in _sets.Values)
        {
            await set.DisposeAsync().ConfigureAwait(false);
        }
    }

    private async Task<INode> LogInAsync(string address, CancellationToken cancellation)
    {
        DrException? first = null;
        foreach (var node in new[] { request.SshPort, null }.Distinct().Select(port => At(address, port)))
        {
            var (_, failure) = await DrException
                .TryAsync(() => node.RunAsync(new ObservingCommand("true"), cancellation)).ConfigureAwait(false);
            if (failure is null)
            {
                return node;
            }

            first ??= failure;
        }

        throw first!;
    }

    private INode At(string address, int? port)
    {
        var topology = new DrTopology
        {
            Name = address,
            Path = request.Path,
            Access = request.Access,
            Sites = [new DrSite("A", null)],
            Nodes = [new DrTopologyNode(address, "A", address, port, [NodeRole.Postgres])],
        };
        return _sets.GetOrAdd((address, port), _ => new NodeSet(topology, session)).All[0];
    }
}
