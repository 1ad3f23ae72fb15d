using ZabbixDR.Engine.Configuration.Addresses;

namespace ZabbixDR.Engine.Setup;

/// <summary>
/// Finds the hosts that hold a virtual address of the database, or take it over by keepalived. No setting of Patroni
/// or Zabbix names them. So it tries the hosts that connect to PostgreSQL or to Patroni's API, the address itself, and
/// the peers in keepalived's settings.
/// </summary>
internal sealed class DiscoverLoadBalancers(DiscoveredDeployment found, int restPort)
{
    private const string AddByHand = "Add each missing one to the file, with roles: [].";

    private static readonly string s_watch = NodeScript.Read("watch-clients.sh");
    private static readonly string s_describe = NodeScript.Read("virtual-address.sh");

    private readonly List<string> _failures = [];

    /// <summary>Adds those that SSH reaches, and that are no nodes yet.</summary>
    /// <returns>Their names.</returns>
    public async Task<IReadOnlyList<string>> RunAsync(IEnumerable<string> clients, CancellationToken cancellation)
    {
        var addresses = new List<string>();
        foreach (var name in found.Hosts.Select(host => host.Database?.Address).OfType<string>().Distinct())
        {
            addresses.Add(await found.Ssh.ResolveAsync(name, cancellation).ConfigureAwait(false));
        }

        if (addresses.Count == 0)
        {
            return [];
        }

        var checking = await WatchHealthChecksAsync(cancellation).ConfigureAwait(false);
        var known = found.Hosts.Select(host => host.Address).ToList();
        var others = clients.Concat(checking).Except(found.Hosts.Select(host => host.Ip)).Except(addresses);
        var holders = await SearchAsync([.. known, .. others], addresses, cancellation).ConfigureAwait(false);

        // The management host seldom knows a host key for the virtual address, so that comes last.
        var unheld = addresses.Where(address => !holders.Exists(one => one.Serves.Contains(address))).ToList();
        holders.AddRange(await SearchAsync(unheld, addresses, cancellation).ConfigureAwait(false));
        var added = holders.Where(one => !known.Contains(one.Address)).DistinctBy(one => one.Name).ToList();
        await found.AddAsync(added.Select(one => new DiscoveredHost(one.Name, one.Address, null)), cancellation)
            .ConfigureAwait(false);
        addresses.ForEach(address => Report(address, holders.FindAll(one => one.Serves.Contains(address))));
        return [.. added.Select(one => one.Name)];
    }

    private async Task<List<Holder>> SearchAsync(
        List<string> candidates, List<string> addresses, CancellationToken cancellation)
    {
        var (holders, asked) = (new List<Holder>(), new HashSet<string>(StringComparer.Ordinal));
        while (candidates.Where(DiscoveredHosts.IsRemote).Where(asked.Add).ToList() is [_, ..] next)
        {
            var answers = await Task.WhenAll(next.Select(one => DrException.TryAsync(() => AskAsync(one))))
                .ConfigureAwait(false);
            _failures.AddRange(next.Zip(answers).Where(one => one.Second.Failure is not null)
                .Select(one => $"{one.First} ({one.Second.Failure!.Finding})"));
            var serving = answers.Select(one => one.Value).OfType<Holder>().Where(one => one.Serves.Count > 0).ToList();

            // A node must keep its address when the virtual one moves.
            var moving = serving.FindAll(one => addresses.Contains(one.Address) && one.OwnAddress is not null);
            holders.AddRange(serving.Except(moving));
            candidates = [.. moving.Select(one => one.OwnAddress!), .. serving.SelectMany(one => one.Peers)];
            candidates.RemoveAll(address => found.Hosts.Exists(host => host.Ip == address));
        }

        return holders;

        async Task<Holder> AskAsync(string address)
        {
            var node = await found.Ssh.ReachAsync(address, cancellation).ConfigureAwait(false);
            var command = new ObservingCommand("sh", "-c", s_describe, "zabbixdr", "/etc/keepalived")
            {
                User = "root",
                Title = "a script that reads the addresses of keepalived",
            };
            var lines = (await node.RunAsync(command, cancellation).ConfigureAwait(false)).Lines;
            var own = await HostAddresses.ReadAsync(node, cancellation).ConfigureAwait(false);
            return Holder.Of(address, lines, own, addresses);
        }
    }

    // A load balancer that is a standby has no session in PostgreSQL, but it checks Patroni too.
    private async Task<IEnumerable<string>> WatchHealthChecksAsync(CancellationToken cancellation)
    {
        var port = restPort.ToString(CultureInfo.InvariantCulture);
        var command = new ObservingCommand("sh", "-c", s_watch, "zabbixdr", port)
        {
            Title = "a script that lists the clients of Patroni's API",
        };
        var (result, _) = await DrException.TryAsync(() => found.Ssh.First.RunAsync(command, cancellation))
            .ConfigureAwait(false);
        return (result?.Lines ?? []).Where(address => HostAddresses.IpOf(address) is not null);
    }

    private void Report(string address, List<Holder> holders)
    {
        var unreached = _failures.Count == 0 ? "" : $" Not checked: {string.Join("; ", _failures)}.";
        if (holders.Count == 0)
        {
            found.Warn("nodes", $"No host with the virtual address {address} was found, so its load balancers have "
                + $"no backup.{unreached} Unless they are appliances: {AddByHand}");
        }
        else if (holders is [{ HasKeepalived: true } only])
        {
            found.Warn("nodes", $"Of the hosts that share the virtual address {address}, only {only.Name} was found."
                + $"{unreached} {AddByHand}");
        }
    }

    /// <summary>A host that was asked for the virtual addresses.</summary>
    /// <param name="Name">Its host name.</param>
    /// <param name="Address">The address at which SSH has reached it.</param>
    /// <param name="Serves">The virtual addresses that it has now, or that its keepalived can take.</param>
    internal sealed record Holder(string Name, string Address, IReadOnlyList<string> Serves)
    {
        public bool HasKeepalived { get; init; }

        /// <summary>An address that is not virtual; null if it has none.</summary>
        public string? OwnAddress { get; init; }

        public IReadOnlyList<string> Peers { get; init; } = [];

        public static Holder Of(
            string address, IEnumerable<string> lines, HostAddresses own, IReadOnlyList<string> addresses)
        {
            var facts = lines.Select(line => line.Split(' ', 2)).ToLookup(words => words[0], words => words[^1]);
            var name = facts["host"].FirstOrDefault(address).Split('.')[0];
            return new(name, address, [.. addresses.Where(one => own.Has(one) || facts["virtual"].Contains(one))])
            {
                HasKeepalived = facts["virtual"].Any(),
                OwnAddress = own.Interfaces.Values.Except(addresses).FirstOrDefault(),
                Peers = [.. facts["peer"].Where(peer => HostAddresses.IpOf(peer) is not null)],
            };
        }
    }
}
