namespace ZabbixDR.Engine.Configuration.Addresses;

/// <summary>An address that has changed since an archive.</summary>
/// <param name="Owner">The name of its node, or that of a site's virtual address.</param>
/// <param name="Old">The IP address or DNS name in the archive.</param>
/// <param name="New">The one that takes its place.</param>
/// <param name="IsClient">Whether PostgreSQL must admit connections from it.</param>
internal sealed record AddressMove(string Owner, string Old, string New, bool IsClient)
{
    /// <summary>Pairs the addresses of a node's old host with those of its new one.</summary>
    /// <param name="node">The node in the topology.</param>
    /// <param name="stated">Its address in the topology at the time of the archive.</param>
    /// <param name="old">The old host; null if it is not known.</param>
    /// <param name="now">The new host; null if it was not asked.</param>
    public static IReadOnlyList<AddressMove> Of(
        DrTopologyNode node, string? stated, HostAddresses? old, HostAddresses? now)
    {
        List<(string? Old, string? New)> pairs = [(old?.Main, now?.Main), (stated, node.Address)];
        pairs.AddRange(old is null || now is null ? [] : OfOtherInterfaces(old, now));
        pairs.RemoveAll(pair => HostAddresses.IpOf(pair.Old) is not { } before
            || HostAddresses.IpOf(pair.New) is not { } after || before.Equals(after) || now?.Has(pair.Old!) is true);

        // A short name is usually that of a member too. And if no IP address has changed, the old name still works.
        if (pairs.Count > 0 && IsDnsName(stated) && IsDnsName(node.Address) && stated != node.Address)
        {
            pairs.Add((stated, node.Address));
        }

        var isClient = node.Roles.Any(role => role is NodeRole.Postgres or NodeRole.ZabbixServer or NodeRole.Frontend);
        return [.. pairs.DistinctBy(pair => pair.Old)
            .Select(pair => new AddressMove(node.Name, pair.Old!, pair.New!, isClient))];
    }

    /// <summary>
    /// Pairs the virtual addresses. One that another site still has, or a change to that of another site, is no move:
    /// the edit would take a working address away from that site.
    /// </summary>
    public static IEnumerable<AddressMove> OfSites(
        IReadOnlyDictionary<string, string> before, IReadOnlyDictionary<string, string> now) =>
        from old in before
        join current in now on old.Key equals current.Key
        where HostAddresses.IpOf(old.Value) is not null
        where !now.Values.Contains(old.Value) && !before.Values.Contains(current.Value)
        select new AddressMove(old.Key, old.Value, current.Value, IsClient: false);

    /// <summary>Whether a text is the old address, in any notation.</summary>
    public bool IsOld(string text) => string.Equals(text, Old, StringComparison.OrdinalIgnoreCase)
        || (IsV6(Old) && HostAddresses.IpOf(text)?.Equals(HostAddresses.IpOf(Old)) is true);

    /// <summary>Whether it goes from IPv4 to IPv6 or back. Each setting writes these in another way.</summary>
    public bool ChangesFamily() => IsV6(Old) != IsV6(New);

    public override string ToString() => $"{Owner} from {Old} to {New}";

    // Interfaces are paired by name, and else in their order. Without a second network, its services use the first.
    private static IEnumerable<(string? Old, string? New)> OfOtherInterfaces(HostAddresses old, HostAddresses now)
    {
        var free = now.Interfaces.Where(one => one.Value != now.Main && !old.Has(one.Value)).ToList();
        var lost = old.Interfaces.Where(one => one.Value != old.Main && !now.Has(one.Value));
        foreach (var (name, address) in lost.OrderByDescending(one => now.Interfaces.ContainsKey(one.Key)))
        {
            var partner = free.Where(one => IsV6(one.Value) == IsV6(address)).OrderByDescending(one => one.Key == name)
                .FirstOrDefault();
            free.Remove(partner);
            var main = now.Main != old.Main && IsV6(now.Main) == IsV6(address) ? now.Main : null;
            yield return (address, partner.Value ?? main);
        }
    }

    private static bool IsV6(string? address) => address?.Contains(':', StringComparison.Ordinal) is true;

    private static bool IsDnsName(string? address) =>
        Uri.CheckHostName(address) == UriHostNameType.Dns && address!.Contains('.', StringComparison.Ordinal);
}
