using System.Net;

namespace ZabbixDR.Engine.Configuration.Addresses;

/// <summary>The IP addresses of a host. The topology may have only a name, or an address in front of NAT.</summary>
/// <param name="Main">The address at which SSH arrives; null if it is not known.</param>
/// <param name="Interfaces">The first address of each interface and family. A later one may be a virtual one.</param>
/// <param name="All">All addresses.</param>
internal sealed partial record HostAddresses(
    string? Main, IReadOnlyDictionary<string, string> Interfaces, IReadOnlyList<string> All)
{
    private const string Script =
        """
        PATH=$PATH:/usr/sbin:/sbin
        echo "ssh ${SSH_CONNECTION-}"
        ip -oneline address show scope global 2>/dev/null || echo "all $(hostname -I 2>/dev/null)"
        """;

    /// <exception cref="DrException">Those of <see cref="INode"/>.</exception>
    public static async Task<HostAddresses> ReadAsync(INode node, CancellationToken cancellation)
    {
        var command = new ObservingCommand("sh", "-c", Script)
        {
            Title = "a script that lists the host's addresses",
            IsQuick = true,
        };
        return Parse((await node.RunAsync(command, cancellation).ConfigureAwait(false)).Lines);
    }

    internal static HostAddresses Parse(IEnumerable<string> lines)
    {
        var (interfaces, all) = (new Dictionary<string, string>(), new List<string>());
        string? main = null;
        foreach (var words in lines.Select(line => line.Split([' ', '/'], StringSplitOptions.RemoveEmptyEntries)))
        {
            switch (words)
            {
                case ["ssh", _, _, var own, _] when IpOf(own) is { } address && !IPAddress.IsLoopback(address):
                    all.Add(main = own);
                    break;
                case ["all", .. var addresses]:
                    all.AddRange(addresses);
                    break;
                case [_, var name, "inet" or "inet6", var address, ..]:
                    all.Add(address);
                    _ = Virtual().IsMatch(name) || interfaces.TryAdd($"{name} {words[2]}", address);
                    break;
            }
        }

        return new HostAddresses(main ?? interfaces.Values.FirstOrDefault(), interfaces, [.. all.Distinct()]);
    }

    /// <summary>The address in its usual notation; null for other text. .NET alone would also read "17.2".</summary>
    public static IPAddress? IpOf(string? text) =>
        IPAddress.TryParse(text, out var address)
            && (text.Contains(':', StringComparison.Ordinal) || $"{address}" == text)
            ? address
            : null;

    /// <summary>The virtual addresses of the sites, each under a name such as "the database of site A".</summary>
    public static Dictionary<string, string> OfSites(DrTopology topology) => (
        from site in topology.Sites
        let frontend = site.Frontend?.IdnHost
        from one in new[] { (Use: "database", site.Database?.Address), (Use: "frontend", Address: frontend) }
        where IpOf(one.Address) is not null && topology.Nodes.All(node => node.Address != one.Address)
        select (NameOf(one.Use, site.Name), one.Address!)).ToDictionary();

    /// <summary>Archives store this name of a virtual address.</summary>
    public static string NameOf(string use, string site) => $"the {use} of site {site}";

    public bool Has(string address) => IpOf(address) is { } wanted && All.Any(one => wanted.Equals(IpOf(one)));

    /// <summary>Whether what was read from a manifest has all its parts.</summary>
    public bool IsWhole() => this is { Interfaces: not null, All: not null };

    [GeneratedRegex("^(lo$|dummy|docker|br-[0-9a-f]{12}|virbr|veth|cni|podman|flannel|vrrp)")]
    private static partial Regex Virtual();
}
