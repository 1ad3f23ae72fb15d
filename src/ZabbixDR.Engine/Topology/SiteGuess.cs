using System.Net;
using System.Net.Sockets;

namespace ZabbixDR.Engine.Topology;

/// <summary>
/// Guesses the sites of hosts: hosts in the same network are usually at the same site. The user must check the result.
/// </summary>
internal static class SiteGuess
{
    /// <summary>
    /// The part of an address that is the same for a whole site: 24 bits of IPv4, 64 bits of IPv6. Null for a host
    /// name.
    /// </summary>
    public static string? Network(string address)
    {
        if (!IPAddress.TryParse(address, out var parsed))
        {
            return null;
        }

        var length = parsed.AddressFamily == AddressFamily.InterNetwork ? 3 : 8;
        return Convert.ToHexString(parsed.GetAddressBytes().AsSpan(0, length));
    }

    /// <summary>The name of a site by its number, from 0.</summary>
    public static string Name(int number) =>
        number < 26 ? $"{(char)('A' + number)}" : string.Create(CultureInfo.InvariantCulture, $"site{number + 1}");
}
