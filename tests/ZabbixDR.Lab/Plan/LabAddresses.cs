using System.Net;

namespace ZabbixDR.Lab;

/// <summary>The addresses of a lab: 10.NETWORK.SITE.HOST. The storage servers stay in 10.77.9.0/24.</summary>
/// <param name="Network">The second byte of each address.</param>
/// <param name="Moves">The name of a host for each time that it has moved within its subnet.</param>
public sealed record LabAddresses(int Network, IReadOnlyList<string> Moves)
{
    // The hosts begin between 11 and 32, so with this step none gets an address that another one has had.
    private const int Step = 40;

    /// <summary>Those of the saved state.</summary>
    public static LabAddresses Usual { get; } = new(77, []);

    /// <summary>Where the load balancer of a site leads to the primary.</summary>
    public string Virtual(string site) => At(site, 200);

    /// <summary>The site's subnet in CIDR notation.</summary>
    public string Subnet(string site) => At(site, 0) + "/24";

    /// <summary>The router's address at the site, which the operator's packets come from.</summary>
    public string Gateway(string site) => At(site, 1);

    internal LabHost Place(LabHost usual)
    {
        var number = IPAddress.Parse(usual.Address).GetAddressBytes()[3] + (Step * Moves.Count(usual.Name.Equals));
        if (number >= byte.MaxValue) throw new LabException($"no new address is left for {usual.Name}; reset the lab");
        return usual with { Address = At(usual.Site, number) };
    }

    private string At(string site, int host) => $"10.{Network}.{LabPlan.SiteNumber(site)}.{host}";
}
