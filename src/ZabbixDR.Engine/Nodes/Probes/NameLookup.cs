using System.Net;

namespace ZabbixDR.Engine.Nodes.Probes;

/// <summary>Resolves a host name as the programs of a node do.</summary>
internal static class NameLookup
{
    public static ObservingCommand Command(string name) => new("getent", "ahosts", "--", name);

    /// <summary>The IP addresses; none if the name is unknown, or if the node does not answer in time.</summary>
    public static async Task<string[]> ReadAsync(INode node, string name, TimeSpan limit, CancellationToken stop)
    {
        if (IPAddress.TryParse(name, out var address))
        {
            return [address.ToString()];
        }

        var command = Command(name) with { TimeLimit = limit };
        var (found, _) = await DrException.TryAsync(() => node.RunAsync(command, stop)).ConfigureAwait(false);
        return [.. (found?.Lines ?? []).Select(line => line.Split(' ')[0])];
    }
}
